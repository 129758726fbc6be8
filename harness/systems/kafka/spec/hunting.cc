// Defines how a hunt (an automated search for failures) may change a Kafka scenario.
#include <algorithm>

#include "base/check.h"
#include "harness/faults/fault_reach.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

// A correct broker survives these faults only in a cluster that was set up for them. Repairing
// damage needs other copies, and a clock step of several days makes retention delete records.
bool needs_precautions(FaultKind kind) {
  return destroys_data(kind) || kind == FaultKind::clock_step;
}

bool is_bound(const Property& property) { return property.measure != Measure::none; }

template <class Client>
const Client& original_of(const Client& client, const std::vector<Client>& of_profile) {
  const auto found = std::ranges::find(of_profile, client.name, &Client::name);
  return found == of_profile.end() ? client : *found;
}

// An admin with one or two actions repeats them often enough to meet a short state of the cluster.
void vary_admin(const Admin& original, Admin& admin, RandomStream& random) {
  admin.every = varied_pauses(original.every, 3, random);
  admin.actions = original.actions;
  if (!admin.scripts.empty() || random.chance({1, 2})) return;
  const std::int64_t kept = random.between(1, 2);
  while (std::ssize(admin.actions) > kept)
    admin.actions.erase(admin.actions.begin() + random.between(0, std::ssize(admin.actions) - 1));
}

// A member that changes only one thing repeats that change, with no other one in between.
void vary_changes(const Members& original, Members& members, RandomStream& random) {
  if (original.changes.empty()) return;
  members.change_every = varied_pauses(original.change_every, 2, random);
  members.changes = original.changes;
  while (members.changes.size() > 1 && random.chance({1, 3}))
    members.changes.erase(members.changes.begin() +
                          random.between(0, std::ssize(members.changes) - 1));
}

// Adapts a fault's target role to the first topic, group or pipeline of `scenario`. A coordinator
// role without a counterpart stays unchanged, so the fault has no target.
std::string same_role_in(const Scenario& scenario, const std::string& node) {
  using Kind = Target::Kind;
  const std::optional<Target> target = parse_target(node);
  if (!target) return node;
  const std::string role =
      node.substr(0, node.size() - target->partition.size() - target->key.size());
  if (!target->partition.empty())
    return spec_of(scenario).topics.empty() ? "brokers"
                                            : role + spec_of(scenario).topics.front().name + "-0";
  if (target->kind == Kind::group_coordinator && !groups_of(scenario).empty())
    return role + groups_of(scenario).front()->name;
  if (target->kind == Kind::transaction_coordinator && !spec_of(scenario).pipelines.empty())
    return role + transactional_id_of(spec_of(scenario).pipelines.front(), 0);
  return node;
}

}  // namespace

bool KafkaSystem::promises_timing(const Scenario& scenario) const {
  const KafkaSpec& spec = spec_of(scenario);
  return spec.liveness.write_stall || spec.checks.produce_p99 ||
         std::ranges::any_of(scenario.properties, is_bound);
}

// Events cost ten times as much in two cases. In a secure cluster, handshakes and logins take 90%
// of the run time. With a program, system calls take the same share.
std::uint64_t KafkaSystem::event_cost(const Scenario& scenario) const {
  return spec_of(scenario).cluster.secure || !spec_of(scenario).programs.empty() ? 10 : 1;
}

void KafkaSystem::vary_workload(const Scenario& profile, Scenario& sampled,
                                RandomStream& random) const {
  const KafkaSpec& original = spec_of(profile);
  KafkaSpec& spec = spec_of(sampled);
  if (has_applications(sampled)) return;
  for (Producer& client : spec.producers) {
    if (!follows_steps(profile, client.name))
      client.every = varied_pauses(original_of(client, original.producers).every, 1, random);
  }
  for (Consumer& client : spec.consumers) {
    if (!follows_steps(profile, client.name))
      client.every = varied_pauses(original_of(client, original.consumers).every, 2, random);
  }
  for (Admin& client : spec.admins)
    vary_admin(original_of(client, original.admins), client, random);
  for (Group& client : spec.groups) {
    if (const auto stay = original_of(client, original.groups).stay)
      client.stay = varied_pauses(*stay, 1, random);
    if (!follows_steps(profile, client.name))
      vary_changes(original_of(client, original.groups), client, random);
  }
  for (ShareGroup& client : spec.share_groups) {
    client.work = varied_pauses(original_of(client, original.share_groups).work, 2, random);
    vary_changes(original_of(client, original.share_groups), client, random);
  }

  // A uniform sample almost never has the ends of a range, where most guards are.
  for (const auto& [key, knob] : original.knobs) {
    if (!random.chance({1, 4})) continue;
    spec.cluster.config[key] =
        knob.range
            ? ConfigText{std::to_string(random.chance({2, 3}) ? knob.range->low : knob.range->high)}
            : random.pick(std::span<const ConfigText>(knob.one_of));
  }
}

// The usual faults are the families in scenarios/random.toml that suit any cluster. They target the
// scenario's first topic, group and pipeline.
void KafkaSystem::add_usual_faults(Scenario& scenario) const {
  const auto random = std::ranges::find(catalog().scenarios, "random.toml", &ScenarioFile::path);
  ENSURE(random != catalog().scenarios.end());
  const Chaos usual = read_scenario(*this, random->text, "random").scenario.chaos;

  scenario.chaos = {.from = std::min(usual.from, scenario.duration / 4)};
  const Topology topology = topology_of(scenario);
  for (auto [name, family] : usual.families) {
    const FaultKind kind = *family_kind(name, family);
    family.node = same_role_in(scenario, family.node);
    if (!needs_precautions(kind) && !miss_of(*this, topology, kind, family))
      scenario.chaos.families.emplace(name, family);
  }

  drop_bounds_on_times(scenario);
}

void drop_bounds_on_times(Scenario& scenario) {
  KafkaSpec& spec = spec_of(scenario);
  spec.liveness.write_stall.reset();
  spec.checks.produce_p99.reset();
  std::erase_if(scenario.properties, is_bound);
}

}  // namespace faultline::harness
