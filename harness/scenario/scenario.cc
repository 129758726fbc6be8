#include "harness/scenario/scenario.h"

#include <algorithm>
#include <array>

#include "harness/system.h"

namespace faultline::harness {
namespace {

constexpr Limits rule_name{.names_rule = true, .fixed = true};
constexpr Limits occurrences{.min = 1, .max = 1'000'000, .fixed = true};
constexpr Limits a_millisecond{.min = 1'000'000, .fixed = true};
// The longest is a day more than the week for which Kafka keeps records and offsets by default.
constexpr Limits workload_time{.min = 1'000'000, .max = Duration(8 * 24h).count(), .fixed = true};

void describe_parameters(Fields& fields, FaultParameters& fault) {
  fields.add("node", fault.node, {.may_be_list = true});
  fields.add("peer", fault.peer, {.may_be_list = true});
  fields.add("groups", fault.groups, {.may_be_list = true});
  fields.add("when", fault.when);
  fields.add("delay", fault.delay);
  fields.add("for", fault.lasts, {.may_be_forever = true});
  fields.add("restart_after", fault.restart_after, {.may_be_forever = true});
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
  fields.add("thread", fault.thread, fixed);
  fields.add("action", fault.action, fixed);
  fields.add("form", fault.form);
}

}  // namespace

// An array of groups and a table of named groups are both accepted.
void read_value(const Source& source, NodeGroups& value) {
  value.groups.clear();
  if (source.node.kind == Node::Kind::table) {
    for (const Node::Entry& entry : source.node.entries)
      read_value(source.below(entry.key, entry.value, source.limits),
                 value.groups.emplace_back(NodeGroups::Group{entry.key, ""}).members);
  } else if (source.is_array()) {
    for (std::size_t i = 0; i < source.node.items.size(); ++i)
      read_value(source.item(i), value.groups.emplace_back().members);
  }
  if (source.problems.was_read(source.path) && value.groups.size() < 2)
    source.complain(
        R"(expected two groups or more, as in [["broker-0"], ["broker-1", "broker-2"]])");
}

Node node_of(const NodeGroups& value) {
  Node table;
  std::vector<Node> items;
  for (const auto& [name, members] : value.groups) {
    items.push_back(node_of(members));
    if (!name.empty()) table.entries.push_back({name, items.back()});
  }
  return table.entries.size() == items.size() ? table : array_of(std::move(items));
}

static void describe(Fields& fields, FaultSpec& fault) {
  fields.add("at", fault.at, required);
  fields.add("kind", fault.kind, required);
  fields.add("id", fault.id);
  fields.add("turn", fault.turn, {.min = 0, .max = turns_max, .fixed = true});
  fields.add("occurrence", fault.occurrence, occurrences);
  describe_parameters(fields, fault);
}

void describe_as_step(Fields& fields, FaultSpec& fault) {
  fields.add("occurrence", fault.occurrence, occurrences);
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
  fields.add("duration", scenario.duration, workload_time);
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
  fields.add("property", scenario.properties, fixed);

  Fields& episodes = fields.table("episodes", fixed);
  episodes.add("length", scenario.episodes.length);
  episodes.add("from", scenario.episodes.from);
  episodes.add("when", scenario.episodes.when);
  episodes.add("restarts", scenario.episodes.restarts);

  Fields& chaos = fields.table("chaos", fixed);
  chaos.add("from", scenario.chaos.from);
  chaos.add("until", scenario.chaos.until);
  chaos.add("intensity", scenario.chaos.intensity);
  chaos.add_rest(scenario.chaos.families);
  fields.add("fault", scenario.faults, fixed);
  // A system may have a table of this name, as `operations` has for its procedures.
  if (!fields.has("step")) fields.add("step", scenario.steps, fixed);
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

bool FaultParameters::operator==(const FaultParameters&) const = default;
bool Chaos::operator==(const Chaos&) const = default;

Scenario::Scenario() = default;
Scenario::Scenario(const Scenario&) = default;
Scenario::Scenario(Scenario&&) noexcept = default;
Scenario& Scenario::operator=(const Scenario&) = default;
Scenario& Scenario::operator=(Scenario&&) noexcept = default;
Scenario::~Scenario() = default;
bool Scenario::operator==(const Scenario&) const = default;

Scenario::Scenario(const System& tested) : system(&tested), spec(tested.default_spec()) {}

EnumNames<SwarmGroup> names_of(SwarmGroup) {
  static constexpr auto names =
      std::to_array<std::pair<SwarmGroup, std::string_view>>({{SwarmGroup::chaos, "chaos"},
                                                              {SwarmGroup::knobs, "knobs"},
                                                              {SwarmGroup::clients, "clients"},
                                                              {SwarmGroup::code, "code"},
                                                              {SwarmGroup::settings, "settings"}});
  return names;
}

std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family) {
  if (family.kind) return family.kind;
  for (const FaultInfo& info : fault_infos()) {
    if (info.name == name) return info.kind;
  }
  if (const Alias<FaultKind>* alias = find_alias<FaultKind>(name)) return alias->value;
  return std::nullopt;
}

}  // namespace faultline::harness
