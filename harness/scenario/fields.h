// Which key of the file is which member of the scenario: said once, for the reader and the writer.
//
// describe(visitor, type_identity<S>) calls visitor(key, &S::member, limits) for each member of S. A key that is not here does
// not exist: the reader refuses it.
#pragma once

#include <cstdint>
#include <limits>
#include <type_traits>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// What a value must satisfy by itself. Of a duration: nanoseconds; of a range: both ends; of an array: each item.
struct Limits {
  std::int64_t min = 0;
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  bool required = false;
  bool names_rule = false;  // of a text: it is the name of a finding (checkers/rules.h)
};

inline constexpr Limits required{.required = true};
inline constexpr Limits at_least_one{.min = 1};
inline constexpr Limits finding_name{.names_rule = true};
inline constexpr Limits any_sign{.min = std::numeric_limits<std::int64_t>::min()};
/// A thousand nodes are far more than a seed is worth.
inline constexpr Limits node_count{.min = 1, .max = 1000};

/// Visits anything: for asking whether a type is described.
struct AnyVisitor {
  template <class... Arguments>
  void operator()(Arguments&&...) {}
  template <class Member>
  void rest(Member&&) {}
};

template <class V>
void describe(V& v, std::type_identity<Cluster>) {
  v("brokers", &Cluster::brokers, Limits{.min = 1, .max = 100});
  v("voters", &Cluster::voters, Limits{.min = 0, .max = 9});
  v("dedicated_controllers", &Cluster::dedicated_controllers);
  v("racks", &Cluster::racks, Limits{.min = 0, .max = 100});
  v("config", &Cluster::config);
  v("first_config", &Cluster::first_config);
}

template <class V>
void describe(V& v, std::type_identity<NetworkModel>) {
  v("latency", &NetworkModel::latency);
}

template <class V>
void describe(V& v, std::type_identity<DiskModel>) {
  v("read_latency", &DiskModel::read_latency);
  v("write_latency", &DiskModel::write_latency);
  v("sync_latency", &DiskModel::sync_latency);
  v("capacity_bytes", &DiskModel::capacity_bytes);
  v("spare_last_copy", &DiskModel::spare_last_copy);
}

template <class V>
void describe(V& v, std::type_identity<Topic>) {
  v("name", &Topic::name, required);
  v("partitions", &Topic::partitions, Limits{.min = 1, .max = 1000});
  v("replication", &Topic::replication, Limits{.min = 0, .max = 100});
  v("config", &Topic::config);
}

template <class V>
void describe(V& v, std::type_identity<Producer>) {
  v("name", &Producer::name, required);
  v("count", &Producer::count, node_count);
  v("topics", &Producer::topics);
  v("every", &Producer::every);
  v("batch", &Producer::batch, Limits{.min = 1, .max = 10'000});
  v("keys", &Producer::keys);
  v("tombstones", &Producer::tombstones);
  v("value_bytes", &Producer::value_bytes, Limits{.min = 8, .max = 16 << 20});  // the value's number takes 8
  v("acks", &Producer::acks);
  v("idempotent", &Producer::idempotent);
  v("codecs", &Producer::codecs);
  v("in_flight", &Producer::in_flight, Limits{.min = 1, .max = 1000});
  v("request_timeout", &Producer::request_timeout, at_least_one);
  v("delivery_timeout", &Producer::delivery_timeout, at_least_one);
  v("sends", &Producer::sends);
}

template <class V>
void describe(V& v, std::type_identity<Consumer>) {
  v("name", &Consumer::name, required);
  v("count", &Consumer::count, node_count);
  v("topics", &Consumer::topics);
  v("start", &Consumer::start);
  v("every", &Consumer::every);
  v("max_wait", &Consumer::max_wait);
  v("min_bytes", &Consumer::min_bytes);
  v("max_bytes", &Consumer::max_bytes, Limits{.min = 1, .max = 1 << 30});
  v("seek_every", &Consumer::seek_every);
}

template <class V>
void describe(V& v, std::type_identity<Admin>) {
  v("name", &Admin::name, required);
  v("count", &Admin::count, node_count);
  v("every", &Admin::every);
  v("actions", &Admin::actions);
}

template <class V>
void describe_members(V& v) {
  v("name", &Members::name, required);
  v("count", &Members::count, node_count);
  v("topics", &Members::topics);
  v("subsets", &Members::subsets);
  v("protocols", &Members::protocols);
  v("static", &Members::is_static);
  v("assignor", &Members::assignor);
  v("regex", &Members::regex);
  v("every", &Members::every, at_least_one);
  v("work", &Members::work);
  v("batch", &Members::batch, Limits{.min = 1, .max = 10'000});
  v("stay", &Members::stay, at_least_one);
  v("away", &Members::away, at_least_one);
  v("session_timeout", &Members::session_timeout, at_least_one);
  v("heartbeat", &Members::heartbeat, at_least_one);
  v("rebalance_timeout", &Members::rebalance_timeout, at_least_one);
  v("request_timeout", &Members::request_timeout, at_least_one);
}

template <class V>
void describe(V& v, std::type_identity<Group>) {
  describe_members(v);
  v("commit_every", &Group::commit_every);
}

template <class V>
void describe(V& v, std::type_identity<Pipeline>) {
  describe_members(v);
  v("to", &Pipeline::to, required);
  v("keys", &Pipeline::keys);
  v("versions", &Pipeline::versions, Limits{.min = 1, .max = 2});
  v("transactional_ids", &Pipeline::transactional_ids);
  v("abort", &Pipeline::abort);
  v("transaction_timeout", &Pipeline::transaction_timeout, at_least_one);
  v("delivery_timeout", &Pipeline::delivery_timeout, at_least_one);
}

template <class V>
void describe_parameters(V& v) {
  v("node", &FaultParameters::node);
  v("peer", &FaultParameters::peer);
  v("when", &FaultParameters::when);
  v("delay", &FaultParameters::delay);
  v("for", &FaultParameters::lasts);
  v("restart_after", &FaultParameters::restart_after);
  v("latency", &FaultParameters::latency);
  v("by", &FaultParameters::by, any_sign);
  v("count", &FaultParameters::count, at_least_one);
  v("ppm", &FaultParameters::ppm, Limits{.min = -500'000, .max = 1'000'000});
  v("factor", &FaultParameters::factor, Limits{.min = 2, .max = 1000});
  v("share", &FaultParameters::share);
  v("path", &FaultParameters::path);
}

template <class V>
void describe(V& v, std::type_identity<FaultSpec>) {
  v("at", &FaultSpec::at, required);
  v("kind", &FaultSpec::kind, required);
  v("id", &FaultSpec::id);
  describe_parameters(v);
}

template <class V>
void describe(V& v, std::type_identity<FaultFamily>) {
  v("kind", &FaultFamily::kind);
  v("every", &FaultFamily::every, Limits{.min = 1'000'000});  // a millisecond: more faults than that are one long fault
  describe_parameters(v);
}

template <class V>
void describe(V& v, std::type_identity<Chaos>) {
  v("from", &Chaos::from);
  v("until", &Chaos::until);
  v("intensity", &Chaos::intensity);
  v.rest(&Chaos::families);
}

template <class V>
void describe(V& v, std::type_identity<Branch>) {
  v("at", &Branch::at, required);
  v("seed", &Branch::seed);
  v("calm", &Branch::calm);
}

template <class V>
void describe(V& v, std::type_identity<Knob>) {
  v("one_of", &Knob::one_of, required);
}

template <class V>
void describe(V& v, std::type_identity<checkers::Requirements>) {
  using checkers::Requirements;
  v("min_acknowledged", &Requirements::min_acknowledged);
  v("min_records_read", &Requirements::min_records_read);
  v("min_read_share", &Requirements::min_read_share);
  v("max_indefinite_share", &Requirements::max_indefinite_share);
  v("min_faults_overlapping", &Requirements::min_faults_overlapping);
  v("every_partition_polled", &Requirements::every_partition_polled);
  v("every_partition_read_to_end", &Requirements::every_partition_read_to_end);
}

template <class V>
void describe(V& v, std::type_identity<Checks>) {
  v("log", &Checks::log);
  v("invariants", &Checks::invariants);
  v("produce_p99", &Checks::produce_p99, at_least_one);
  v("tolerate", &Checks::tolerate, finding_name);
  v("forbid", &Checks::forbid, finding_name);
  v("min_deletions", &Checks::min_deletions);
  v("min_started_over", &Checks::min_started_over);
  v("min_recreated", &Checks::min_recreated);
  v("min_compactions", &Checks::min_compactions);
  v("min_disks_freed", &Checks::min_disks_freed);
  v("min_assignments", &Checks::min_assignments);
  v("min_commits", &Checks::min_commits);
  v("min_transactions", &Checks::min_transactions);
  v("require", &Checks::require);
}

template <class V>
void describe(V& v, std::type_identity<Property>) {
  v("name", &Property::name);
  v("measure", &Property::measure, required);
  v("at_most", &Property::at_most);
  v("at_least", &Property::at_least);
  v("share", &Property::share);
  v("topics", &Property::topics);
  v("from", &Property::from);
  v("until", &Property::until);
}

template <class V>
void describe(V& v, std::type_identity<OwnSystem>) {
  v("servers", &OwnSystem::servers, required);
  v("clients", &OwnSystem::clients);
}

template <class V>
void describe(V& v, std::type_identity<Expect>) {
  v("finding", &Expect::finding, finding_name);
  v("share", &Expect::share);
  v("also", &Expect::also, finding_name);
}

template <class V>
void describe(V& v, std::type_identity<Liveness>) {
  v("bound", &Liveness::bound, at_least_one);
  v("write_stall", &Liveness::write_stall, at_least_one);
  v("ownership", &Liveness::ownership, at_least_one);
  v("core", &Liveness::core);
  v("min_demanded", &Liveness::min_demanded);
}

template <class V>
void describe(V& v, std::type_identity<Scenario>) {
  v("name", &Scenario::name);
  v("duration", &Scenario::duration, Limits{.min = 1'000'000});
  v("bug", &Scenario::bugs);
  v("swarm", &Scenario::swarm);
  v("buggify", &Scenario::buggify);
  v("random_schedule", &Scenario::random_schedule);
  v("cluster", &Scenario::cluster);
  v("system", &Scenario::system);
  v("network", &Scenario::network);
  v("disk", &Scenario::disk);
  v("topic", &Scenario::topics);
  v("producer", &Scenario::producers);
  v("consumer", &Scenario::consumers);
  v("admin", &Scenario::admins);
  v("group", &Scenario::groups);
  v("pipeline", &Scenario::pipelines);
  v("chaos", &Scenario::chaos);
  v("fault", &Scenario::faults);
  v("branch", &Scenario::branches);
  v("knobs", &Scenario::knobs);
  v("checks", &Scenario::checks);
  v("property", &Scenario::properties);
  v("expect", &Scenario::expect);
  v("liveness", &Scenario::liveness);
}

/// A type that is a table of the file.
template <class T>
concept Described = requires(AnyVisitor& visitor) { describe(visitor, std::type_identity<T>{}); };

}  // namespace faultline::harness
