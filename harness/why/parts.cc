#include "harness/why/parts.h"

#include <set>
#include <string>
#include <utility>

#include "harness/scenario/scenario_file.h"
#include "harness/shrink/needs.h"
#include "harness/shrink/parts.h"

namespace faultline::harness {
namespace {

class PartTrials {
 public:
  PartTrials(const harness::Scenario& scenario, const MeasureOdds& measure) : scenario_(scenario), measure_(measure) {
    for (const harness::FaultSpec& fault : scenario.faults) add(fault_text(fault));
    for (const Setting& setting : settings_of(scenario)) add(setting_text(setting));
    first_client_ = parts_.size();
    for (const std::string& client : harness::client_names(scenario)) add("client " + client);
  }

  std::vector<reports::PartTrial> run() && {
    Out spare;
    for (std::size_t part = 0; part < parts_.size(); ++part) {
      parts_[part].without = odds_without({part}).value_or(reports::Odds{});
      if (parts_[part].without.failed == 0) continue;
      parts_[part].need = Need::needless;
      spare.insert(part);
    }
    find_stand_ins(spare);
    std::erase_if(parts_, [](const reports::PartTrial& part) { return part.without.runs == 0; });
    return std::move(parts_);
  }

 private:
  using Out = std::set<std::size_t>;
  using Need = reports::PartTrial::Need;

  void add(std::string text) { parts_.emplace_back().part = std::move(text); }

  std::optional<reports::Odds> odds_without(const Out& out) const {
    const auto marks = [&](std::size_t first, std::size_t end) {
      std::vector<bool> marked;
      for (std::size_t part = first; part < end; ++part) marked.push_back(out.contains(part));
      return marked;
    };
    harness::Scenario smaller = division_of("settings").without(scenario_, marks(scenario_.faults.size(), first_client_));
    smaller.faults.clear();
    for (std::size_t part = 0; part < scenario_.faults.size(); ++part) {
      if (!out.contains(part)) smaller.faults.push_back(scenario_.faults[part]);
    }
    smaller = division_of("clients").without(std::move(smaller), marks(first_client_, parts_.size()));
    return harness::problems_of(smaller).empty() ? measure_(smaller) : std::nullopt;
  }

  void find_stand_ins(const Out& spare) {
    Out out;
    for (const std::size_t part : spare) {
      out.insert(part);
      if (out.size() == 1) continue;
      const std::optional<reports::Odds> odds = odds_without(out);
      if (odds && odds->failed > 0) continue;
      if (odds) mark_stand_ins(part, out);
      out.erase(part);
    }
  }

  // Puts back all of `out` that does not bring the failure back: of the rest, one is needed.
  void mark_stand_ins(std::size_t last, const Out& out) {
    Out group = out;
    for (const std::size_t part : out) {
      if (part == last) continue;
      group.erase(part);
      const std::optional<reports::Odds> odds = odds_without(group);
      if (!odds) return;
      if (odds->failed > 0) group.insert(part);
    }
    for (const std::size_t part : group) {
      if (std::exchange(parts_[part].need, Need::either) == Need::either) continue;
      for (const std::size_t other : group) {
        if (other != part) parts_[part].others.push_back(parts_[other].part);
      }
    }
  }

  const harness::Scenario& scenario_;
  const MeasureOdds& measure_;
  std::vector<reports::PartTrial> parts_;  // faults, settings, clients
  std::size_t first_client_ = 0;
};

}  // namespace

std::vector<reports::PartTrial> try_parts(const harness::Scenario& scenario, const MeasureOdds& measure) {
  return PartTrials(scenario, measure).run();
}

}  // namespace faultline::harness
