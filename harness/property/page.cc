#include "harness/property/page.h"

#include <algorithm>
#include <optional>

#include "harness/campaign/files.h"
#include "harness/campaign/own_process.h"
#include "harness/faults/words.h"
#include "harness/scenario/draw.h"
#include "harness/scenario/own_system.h"
#include "harness/why/investigate.h"
#include "reports/page/page.h"

namespace faultline::property {
namespace {

reports::Explanation faults_and_complaint(const CheckResult& failed, Duration end) {
  constexpr std::size_t faults_told = 8;
  using Kind = reports::Cause::Kind;
  reports::Explanation explanation{};
  explanation.rule = harness::failure::predicate;
  std::vector<reports::Cause>& chain = explanation.chain;
  for (const harness::FaultSpec& fault : failed.counterexample->scenario.faults) {
    const std::string who = harness::info_of(fault.kind).takes_node ? fault.node + " " : "";
    const std::string text = who + harness::suffered(fault, Duration::max());
    if (chain.size() < faults_told) chain.push_back({Kind::fault, fault.at.low, fault.node, "", text});
    end = std::max(end, fault.at.low);
  }
  std::ranges::sort(chain, {}, &reports::Cause::at);
  chain.push_back({Kind::violation, end, "", "", failed.complaint});
  return explanation;
}

Result<> capture_and_write(const CheckResult& failed, const WorldPredicate& predicate, const CheckOptions& options) {
  const harness::Shrunk& small = *failed.counterexample;
  const harness::Scenario drawn = harness::draw(small.scenario, small.seed).scenario;
  std::optional<reports::Capture> capture;
  Time zero;
  Faults faults(drawn, small.seed, [&](sim::World& world) {
    zero = world.now();
    capture.emplace(world, reports::CaptureOptions{options.decoder, zero});
  });
  predicate(harness::world_options_of(drawn, small.seed), faults);
  reports::Diagram diagram = capture.value().take();
  for (reports::Lane& lane : diagram.lanes) lane.client = lane.client && std::ranges::count(drawn.system.servers, lane.name) == 0;
  for (const harness::Nemesis::Interval& fault : faults.unlisted())
    diagram.faults.push_back(
        {std::string(harness::info_of(fault.kind).name), fault.node, Time(fault.begin - zero), Time(fault.end - zero)});
  diagram.end = std::max(diagram.end, Time(drawn.duration));  // the predicate judges at the end
  const reports::Summary summary{.name = drawn.name,
                                 .verdict = "property broken",
                                 .headline = failed.complaint,
                                 .explanation = faults_and_complaint(failed, diagram.end.time_since_epoch()),
                                 .details = failed.text,
                                 .seed = small.seed,
                                 .origin = "To repeat it, give your test the scenario and the seed under \"All findings\".",
                                 .needs = small.needs};
  return harness::save_text(options.out + "/report.html", page_html(summary, diagram));
}

}  // namespace

Result<> write_cluster_page(const CheckResult& failed, const CheckOptions& options) {
  const harness::Shrunk& small = *failed.counterexample;
  const harness::Failure failure{.scenario = small.scenario,
                                 .seed = small.seed,
                                 .rule = std::string(harness::failure::predicate),
                                 .needs = small.needs,
                                 .explanation = faults_and_complaint(failed, small.scenario.duration)};
  TRY(harness::investigate(failure, {.out = options.out}));
  return {};
}

Result<> write_world_page(const CheckResult& failed, const WorldPredicate& predicate, const CheckOptions& options) {
  return harness::in_own_process([&] { return capture_and_write(failed, predicate, options); });
}

}  // namespace faultline::property
