#include "harness/why/parts.h"

#include <set>
#include <string>
#include <utility>

#include "harness/scenario/scenario_file.h"
#include "harness/shrink/needs.h"
#include "harness/shrink/parts.h"
#include "harness/steps/step_reader.h"

namespace faultline::harness {
namespace {

constexpr double significance = 0.01;
constexpr std::uint32_t most_batches = 16;

class PartRemover {
 public:
  PartRemover(const Scenario& scenario, std::uint32_t batch, const MeasureOdds& measure)
      : scenario_(scenario), batch_(batch), measure_(measure) {
    const Topology topology = topology_of(scenario);
    for (const FaultSpec& fault : scenario.faults)
      add(fault_text(topology, fault)).fault_id = fault.id;
    for (const ScenarioStep& step : scenario.steps)
      add(item_path("step", parts_.size() - scenario.faults.size()) + ": " + step_text(step));
    first_setting_ = parts_.size();
    for (const Setting& setting : settings_of(scenario))
      add(setting_text(*scenario.system, setting));
    first_client_ = parts_.size();
    if (clients_ == nullptr) return;
    for (const std::string& client : topology.clients) add("client " + client);
  }

  PartExperiments run() && {
    measure_whole();
    Out spare;
    for (std::size_t part = 0; part < parts_.size(); ++part) {
      const reports::Odds without = parts_[part].without = odds_without({part});
      if (failure_is_gone(without)) parts_[part].need = Need::necessary;
      if (without.failed == 0) continue;
      parts_[part].need = Need::needless;
      spare.insert(part);
    }

    find_alternatives(spare);
    std::erase_if(parts_,
                  [](const reports::PartExperiment& part) { return part.without.runs == 0; });
    return {whole_, std::move(parts_)};
  }

 private:
  using Out = std::set<std::size_t>;
  using Need = reports::PartExperiment::Need;

  reports::PartExperiment& add(std::string text) {
    parts_.emplace_back().part = std::move(text);
    return parts_.back();
  }

  // Returns whether none of these runs failed, and there are enough of them to rule out chance.
  bool failure_is_gone(reports::Odds without) const {
    return without.failed == 0 && chance_of_none(whole_, without.runs) <= significance;
  }

  // Runs one more batch and adds its results to `odds`. Returns false if time has run out.
  bool add_batch(reports::Odds& odds, const Scenario& scenario, std::uint32_t first) const {
    const std::optional<reports::Odds> more = measure_(scenario, first + odds.runs, batch_);
    if (more) odds = {odds.failed + more->failed, odds.runs + more->runs};
    return more.has_value();
  }

  // Measures the failure rate of the unchanged scenario. Stops once it has failed so often that an
  // equal number of passing runs would be significant. The original run does not count, because it
  // was selected for its failure.
  void measure_whole() {
    while (whole_.runs < most_batches * batch_ && !failure_is_gone({0, whole_.runs}) &&
           add_batch(whole_, scenario_, 1)) {
    }
  }

  // Measures the failure rate without the parts in `out`, stopping after the first batch with a
  // failure. The result has no runs if that scenario is invalid or time has run out.
  reports::Odds odds_without(const Out& out) const {
    const auto marks = [&](std::size_t first, std::size_t end) {
      std::vector<bool> marked;
      for (std::size_t part = first; part < end; ++part) marked.push_back(out.contains(part));
      return marked;
    };

    harness::Scenario smaller = find_division(divisions_, "settings")
                                    ->without(scenario_, marks(first_setting_, first_client_));
    erase_steps(smaller.steps, marks(scenario_.faults.size(), first_setting_));
    smaller.faults.clear();
    for (std::size_t part = 0; part < scenario_.faults.size(); ++part) {
      if (!out.contains(part)) smaller.faults.push_back(scenario_.faults[part]);
    }
    if (clients_ != nullptr)
      smaller = clients_->without(std::move(smaller), marks(first_client_, parts_.size()));

    reports::Odds odds;
    if (!problems_of(smaller).empty()) return odds;
    const std::uint32_t wanted = failure_is_gone({0, whole_.runs}) ? whole_.runs : batch_;
    while (odds.failed == 0 && odds.runs < wanted && add_batch(odds, smaller, 0)) {
    }
    return odds;
  }

  // Finds parts that can substitute for each other. Each part in `spare` is unnecessary alone, so
  // they are removed cumulatively until the failure disappears.
  void find_alternatives(const Out& spare) {
    Out out;
    for (const std::size_t part : spare) {
      out.insert(part);
      if (out.size() == 1) continue;
      const reports::Odds odds = odds_without(out);
      if (odds.failed > 0) continue;
      if (failure_is_gone(odds)) mark_alternatives(part, out);
      out.erase(part);
    }
  }

  // Reduces `out` to a minimal group whose removal prevents the failure, and marks its members as
  // alternatives. The failure needs at least one of them.
  void mark_alternatives(std::size_t last, const Out& out) {
    Out group = out;
    for (const std::size_t part : out) {
      if (part == last) continue;
      group.erase(part);
      const reports::Odds odds = odds_without(group);
      if (odds.failed == 0 && !failure_is_gone(odds)) return;
      if (odds.failed > 0) group.insert(part);
    }

    for (const std::size_t part : group) {
      if (std::exchange(parts_[part].need, Need::either) == Need::either) continue;
      for (const std::size_t other : group) {
        if (other != part) parts_[part].others.push_back(parts_[other].part);
      }
    }
  }

  const Scenario& scenario_;
  const std::vector<Division> divisions_ = divisions_of(*scenario_.system);
  const Division* const clients_ = find_division(divisions_, "clients");
  const std::uint32_t batch_;
  const MeasureOdds& measure_;
  reports::Odds whole_;
  // The faults, followed by the steps, the settings and the clients.
  std::vector<reports::PartExperiment> parts_;
  std::size_t first_setting_ = 0;
  std::size_t first_client_ = 0;
};

}  // namespace

double chance_of_none(reports::Odds whole, std::uint32_t runs_without) {
  double chance = 1;
  for (std::uint32_t i = 0; i < whole.failed; ++i)
    chance *= static_cast<double>(whole.runs - i) / (whole.runs + runs_without - i);
  return chance;
}

PartExperiments try_parts(const Scenario& scenario, std::uint32_t batch,
                          const MeasureOdds& measure) {
  return PartRemover(scenario, batch, measure).run();
}

}  // namespace faultline::harness
