#include "property/page.h"

#include <algorithm>
#include <optional>

#include "campaign/artifact.h"
#include "campaign/files.h"
#include "campaign/own_process.h"
#include "reports/page/page.h"
#include "trial/chronicle/words.h"
#include "trial/draw.h"
#include "trial/own_system.h"

namespace faultline::property {
namespace {

reports::Explanation faults_and_complaint(const CheckResult& failed, Duration end) {
  constexpr std::size_t faults_told = 8;
  using Kind = reports::Cause::Kind;
  reports::Explanation explanation{};
  std::vector<reports::Cause>& chain = explanation.chain;
  for (const trial::FaultSpec& fault : failed.counterexample->scenario.faults) {
    const std::string who = trial::info_of(fault.kind).takes_node ? fault.node + " " : "";
    const std::string text = who + trial::suffered(fault, Duration::max());
    if (chain.size() < faults_told) chain.push_back({Kind::fault, fault.at.low, fault.node, "", text});
    end = std::max(end, fault.at.low);
  }
  std::ranges::sort(chain, {}, &reports::Cause::at);
  chain.push_back({Kind::violation, end, "", "", failed.complaint});
  return explanation;
}

Result<> capture_and_write(const CheckResult& failed, const WorldPredicate& predicate, const CheckOptions& options) {
  const campaign::Shrunk& small = *failed.counterexample;
  const trial::Scenario drawn = trial::draw(small.scenario, small.seed).scenario;
  std::optional<reports::Capture> capture;
  Time zero;
  Faults faults(drawn, small.seed, [&](sim::World& world) {
    zero = world.now();
    capture.emplace(world, reports::CaptureOptions{options.decoder, zero});
  });
  predicate(trial::world_options_of(drawn, small.seed), faults);
  reports::Diagram diagram = capture.value().take();
  for (reports::Lane& lane : diagram.lanes) lane.client = lane.client && std::ranges::count(drawn.system.servers, lane.name) == 0;
  for (const trial::Nemesis::Interval& fault : faults.unlisted())
    diagram.faults.push_back(
        {std::string(trial::info_of(fault.kind).name), fault.node, Time(fault.begin - zero), Time(fault.end - zero)});
  diagram.end = std::max(diagram.end, Time(drawn.duration));  // the predicate judges at the end
  const reports::Summary summary{.name = drawn.name,
                                 .verdict = "property broken",
                                 .headline = failed.complaint,
                                 .explanation = faults_and_complaint(failed, diagram.end.time_since_epoch()),
                                 .details = failed.text,
                                 .seed = small.seed,
                                 .origin = "To repeat it, give your test the scenario and the seed under \"All findings\".",
                                 .needs = small.needs};
  return campaign::save_text(options.out + "/report.html", page_html(summary, diagram));
}

}  // namespace

Result<> write_cluster_page(const CheckResult& failed, const CheckOptions& options) {
  const campaign::Shrunk& small = *failed.counterexample;
  return campaign::write_artifact(options.out, {.scenario = small.scenario,
                                                .seed = small.seed,
                                                .rule = std::string(campaign::failure::predicate),
                                                .needs = small.needs,
                                                .explanation = faults_and_complaint(failed, small.scenario.duration)});
}

Result<> write_world_page(const CheckResult& failed, const WorldPredicate& predicate, const CheckOptions& options) {
  return campaign::in_own_process([&] { return capture_and_write(failed, predicate, options); });
}

}  // namespace faultline::property
