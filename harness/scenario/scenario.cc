#include "harness/scenario/scenario.h"

#include <algorithm>
#include <array>

#include "harness/system.h"

namespace faultline::harness {
namespace {

constexpr Limits rule_name{.names_rule = true, .fixed = true};
constexpr Limits a_millisecond{.min = 1'000'000, .fixed = true};

void describe_parameters(Fields& fields, FaultParameters& fault) {
  fields.add("node", fault.node, {.may_be_list = true});
  fields.add("peer", fault.peer, {.may_be_list = true});
  fields.add("when", fault.when);
  fields.add("delay", fault.delay);
  fields.add("for", fault.lasts);
  fields.add("restart_after", fault.restart_after);
  fields.add("latency", fault.latency);
  fields.add("by", fault.by, any_sign);
  fields.add("count", fault.count, at_least_one);
  fields.add("ppm", fault.ppm, {.min = -500'000, .max = 1'000'000});
  fields.add("factor", fault.factor, {.min = 2, .max = 1000});
  fields.add("share", fault.share);
  fields.add("path", fault.path);
  fields.add("request", fault.request);
  fields.add("release_when", fault.release_when);
  fields.add("error", fault.error);
  fields.add("topic", fault.topic);
  fields.add("form", fault.form);
}

}  // namespace

static void describe(Fields& fields, FaultSpec& fault) {
  fields.add("at", fault.at, required);
  fields.add("kind", fault.kind, required);
  fields.add("id", fault.id);
  describe_parameters(fields, fault);
}

static void describe(Fields& fields, FaultFamily& family) {
  fields.add("kind", family.kind);
  // Faults that are less than a millisecond apart would act as one long fault.
  fields.add("every", family.every, a_millisecond);
  describe_parameters(fields, family);
}

static void describe(Fields& fields, Branch& branch) {
  fields.add("at", branch.at, required);
  fields.add("seed", branch.seed);
  fields.add("fault_free", branch.fault_free);
}

void describe(Fields& fields, Scenario& scenario) {
  fields.add("system", scenario.system_name, fixed);
  fields.add("name", scenario.name, fixed);
  fields.add("duration", scenario.duration, a_millisecond);
  fields.add("retarget_from", scenario.retarget_from, fixed);
  fields.add("bug", scenario.bugs);
  fields.add("swarm", scenario.swarm);
  fields.add("buggify", scenario.buggify);
  fields.add("random_schedule", scenario.random_schedule);
  fields.table("network").add("latency", scenario.network.latency);

  Fields& disk = fields.table("disk");
  disk.add("write_latency", scenario.disk.write_latency);
  disk.add("sync_latency", scenario.disk.sync_latency);
  disk.add("write_back_after", scenario.disk.write_back_after);
  disk.add("capacity_bytes", scenario.disk.capacity_bytes);

  fields.table("checks").add("tolerate", scenario.tolerate, rule_name);
  fields.table("liveness").add("bound", scenario.liveness_bound, at_least_one);
  scenario.spec.add_to(fields);

  Fields& chaos = fields.table("chaos", fixed);
  chaos.add("from", scenario.chaos.from);
  chaos.add("until", scenario.chaos.until);
  chaos.add("intensity", scenario.chaos.intensity);
  chaos.add_rest(scenario.chaos.families);
  fields.add("fault", scenario.faults, fixed);
  fields.add("branch", scenario.branches, fixed);
  fields.put_last("checks");
  fields.put_last("liveness");

  Fields& expect = fields.table("expect", fixed);
  expect.add("finding", scenario.expect.finding, rule_name);
  expect.add("share", scenario.expect.share);
  expect.add("also", scenario.expect.also, rule_name);
}

bool Expect::names(std::string_view anomaly) const {
  return !finding.empty() && (anomaly == finding || std::ranges::count(also, anomaly) > 0);
}

Scenario::Scenario(const System& tested) : system(&tested), spec(tested.default_spec()) {}

EnumNames<SwarmGroup> names_of(SwarmGroup) {
  static constexpr auto names =
      std::to_array<std::pair<SwarmGroup, std::string_view>>({{SwarmGroup::chaos, "chaos"},
                                                              {SwarmGroup::knobs, "knobs"},
                                                              {SwarmGroup::clients, "clients"},
                                                              {SwarmGroup::code, "code"}});
  return names;
}

std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family) {
  if (family.kind) return family.kind;
  for (const FaultInfo& info : fault_infos()) {
    if (info.name == name) return info.kind;
  }
  return std::nullopt;
}

}  // namespace faultline::harness
