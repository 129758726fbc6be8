// Maps the keys of a scenario file to the members of KafkaSpec, and names the values of its
// enumerations.
#include <array>
#include <utility>

#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

// A thousand nodes is far more than is worth simulating for one seed.
constexpr Limits node_count{.min = 1, .max = 1000, .fixed = true};

// Kafka's protocol has such a time in whole milliseconds, in 32 bits.
constexpr Limits wire_time{.min = 1'000'000, .max = INT32_MAX * 1'000'000LL};

static EnumNames<Acks> names_of(Acks) {
  using enum Acks;
  static constexpr auto names =
      std::to_array<std::pair<Acks, std::string_view>>({{none, "0"}, {leader, "1"}, {all, "all"}});
  return names;
}

static std::span<const Alias<Acks>> aliases_of(Acks) {
  static constexpr auto aliases = std::to_array<Alias<Acks>>({{"-1", Acks::all}});
  return aliases;
}

EnumNames<Like> names_of(Like) {
  using enum Like;
  static constexpr auto names = std::to_array<std::pair<Like, std::string_view>>(
      {{faultline, "faultline"}, {kafka_3, "kafka-3"}, {kafka_4, "kafka-4"}});
  return names;
}

static std::span<const Alias<Like>> aliases_of(Like) {
  static constexpr auto aliases = std::to_array<Alias<Like>>(
      {{"kafka", Like::kafka_4, "'kafka' is read as 'kafka-4', the newest release"}});
  return aliases;
}

static EnumNames<ClientLibrary> names_of(ClientLibrary) {
  static constexpr auto names = std::to_array<std::pair<ClientLibrary, std::string_view>>(
      {{ClientLibrary::java, "java"}, {ClientLibrary::librdkafka, "librdkafka"}});
  return names;
}

static EnumNames<SubscriptionChange> names_of(SubscriptionChange) {
  using enum SubscriptionChange;
  static constexpr auto names = std::to_array<std::pair<SubscriptionChange, std::string_view>>(
      {{topics, "topics"}, {pattern, "pattern"}, {assignor, "assignor"}});
  return names;
}

static EnumNames<CommitMode> names_of(CommitMode) {
  using enum CommitMode;
  static constexpr auto names = std::to_array<std::pair<CommitMode, std::string_view>>(
      {{after, "after"}, {before, "before"}, {automatic, "auto"}, {background, "background"}});
  return names;
}

EnumNames<Codec> names_of(Codec) {
  using enum Codec;
  static constexpr auto names = std::to_array<std::pair<Codec, std::string_view>>(
      {{none, "none"}, {gzip, "gzip"}, {snappy, "snappy"}, {lz4, "lz4"}, {zstd, "zstd"}});
  return names;
}

static EnumNames<GroupProtocol> names_of(GroupProtocol) {
  using enum GroupProtocol;
  static constexpr auto names = std::to_array<std::pair<GroupProtocol, std::string_view>>(
      {{classic, "classic"}, {cooperative, "cooperative"}, {consumer, "consumer"}});
  return names;
}

EnumNames<Assignor> names_of(Assignor) {
  using enum Assignor;
  static constexpr auto names = std::to_array<std::pair<Assignor, std::string_view>>(
      {{uniform, "uniform"}, {range, "range"}});
  return names;
}

EnumNames<StartAt> names_of(StartAt) {
  using enum StartAt;
  static constexpr auto names = std::to_array<std::pair<StartAt, std::string_view>>(
      {{earliest, "earliest"}, {latest, "latest"}});
  return names;
}

EnumNames<Isolation> names_of(Isolation) {
  using enum Isolation;
  static constexpr auto names = std::to_array<std::pair<Isolation, std::string_view>>(
      {{read_uncommitted, "read_uncommitted"}, {read_committed, "read_committed"}});
  return names;
}

EnumNames<AdminAction> names_of(AdminAction) {
  using enum AdminAction;
  static constexpr auto names = std::to_array<std::pair<AdminAction, std::string_view>>(
      {{create_topic, "create_topic"},
       {delete_topic, "delete_topic"},
       {create_partitions, "create_partitions"},
       {delete_records, "delete_records"},
       {list_offsets, "list_offsets"},
       {reassign, "reassign"},
       {alter_config, "alter_config"},
       {preferred_leader, "preferred_leader"},
       {move_coordinator, "move_coordinator"},
       {change_voters, "change_voters"},
       {recreate_topic, "recreate_topic"},
       {change_access, "change_access"},
       {try_access, "try_access"},
       {test_classic_group, "test_classic_group"},
       {test_consumer_group, "test_consumer_group"},
       {test_offsets, "test_offsets"},
       {test_transaction, "test_transaction"},
       {test_cleanup, "test_cleanup"},
       {test_topic, "test_topic"},
       {play_script, "play_script"},
       {odd_requests, "odd_requests"},
       {raise_feature, "raise_feature"},
       {change_settings, "change_settings"}});
  return names;
}

EnumNames<CoreKind> names_of(CoreKind) {
  using enum CoreKind;
  static constexpr auto names = std::to_array<std::pair<CoreKind, std::string_view>>(
      {{all, "all"}, {majority, "majority"}, {either, "either"}});
  return names;
}

static void read_value(const Source& source, Knob& knob) {
  if (source.node.kind == Node::Kind::array) {
    read_value({source.problems, source.node, source.path, any_sign}, knob.range);
  } else if (source.node.kind == Node::Kind::table) {
    Fields fields;
    fields.add("one_of", knob.one_of, required);
    fields.read(source);
    if (source.node.find("one_of") != nullptr && knob.one_of.empty())
      source.complain("'one_of' has nothing to choose from");
  } else {
    read_value(source, knob.one_of.emplace_back());
  }
}

static Node node_of(const Knob& knob) {
  if (knob.range) return array_of({node_of(knob.range->low), node_of(knob.range->high)});
  if (knob.one_of.size() == 1) return node_of(knob.one_of.front());
  return node_of(Named<std::vector<ConfigText>>{{"one_of", knob.one_of}});
}

static void describe(Fields& fields, Cluster& cluster) {
  fields.add("brokers", cluster.brokers, {.min = 0, .max = 100, .fixed = true});
  fields.add("first_brokers", cluster.first_brokers, {.max = 100});
  // Dedicated controllers are servers, which the shrinker removes one by one.
  fields.add("voters", cluster.voters, {.max = 9, .fixed = cluster.dedicated_controllers.high});
  fields.add("dedicated_controllers", cluster.dedicated_controllers);
  fields.add("racks", cluster.racks, {.min = 0, .max = 100});
  fields.add("secure", cluster.secure, fixed);
  fields.add("directories", cluster.directories, {.min = 1, .max = 2});
  fields.add("config", cluster.config);
  fields.add("first_config", cluster.first_config);
  fields.add("program", cluster.program, fixed);
}

static void describe(Fields& fields, Topic& topic) {
  fields.add("name", topic.name, required);
  fields.add("partitions", topic.partitions, {.min = 1, .max = 1000, .fixed = true});
  fields.add("replication", topic.replication, {.min = 0, .max = 100});
  fields.alias("replication_factor", "replication");
  fields.add("config", topic.config);
  fields.add("grows_at", topic.grows_at);
  fields.add("first_partitions", topic.first_partitions, {.max = 1000});
}

static void describe(Fields& fields, Producer& producer) {
  fields.add("name", producer.name, required);
  fields.add("count", producer.count, node_count);
  fields.add("topics", producer.topics);
  fields.add("every", producer.every, fixed);
  fields.add("rate", producer.rate, {.max = 100'000});
  fields.add("batch", producer.batch, {.min = 1, .max = 10'000});
  fields.add("keys", producer.keys);
  fields.add("key_skew", producer.key_skew);
  fields.add("tombstones", producer.tombstones);
  // Each value must hold its 8-byte number.
  fields.add("value_bytes", producer.value_bytes, {.min = 8, .max = 16 << 20});
  fields.add("acks", producer.acks);
  fields.add("idempotent", producer.idempotent);
  fields.add("codecs", producer.codecs);
  fields.add("in_flight", producer.in_flight, {.min = 1, .max = 1000});
  fields.add("requests_in_flight", producer.requests_in_flight, {.min = 1, .max = 1'000'000});
  fields.add("retries", producer.retries, {.max = INT32_MAX});
  fields.add("linger", producer.linger);
  fields.add("request_timeout", producer.request_timeout, wire_time);
  fields.add("delivery_timeout", producer.delivery_timeout, wire_time);
  fields.add("metadata_max_age", producer.metadata_max_age, at_least_one);
  fields.add("from", producer.from);
  fields.add("sends", producer.sends);
  fields.add("transactional", producer.transactional);
  fields.add("abort", producer.abort);
  fields.add("work", producer.work);
  fields.add("transaction_timeout", producer.transaction_timeout, wire_time);
}

static void describe(Fields& fields, Consumer& consumer) {
  fields.add("name", consumer.name, required);
  fields.add("count", consumer.count, node_count);
  fields.add("topics", consumer.topics);
  fields.add("start", consumer.start);
  fields.add("every", consumer.every, fixed);
  fields.add("max_wait", consumer.max_wait);
  fields.add("min_bytes", consumer.min_bytes, {.min = 1, .max = INT32_MAX});
  fields.add("max_bytes", consumer.max_bytes, {.min = 1, .max = 1 << 30});
  fields.add("seek_every", consumer.seek_every);
  fields.add("isolation", consumer.isolation);
  fields.add("rack", consumer.rack);
}

static void describe(Fields& fields, Admin& admin) {
  fields.add("name", admin.name, required);
  fields.add("count", admin.count, node_count);
  fields.add("every", admin.every, fixed);
  fields.add("actions", admin.actions);
  fields.add("scripts", admin.scripts, fixed);
  fields.add("once", admin.once, fixed);
}

static void describe_members(Fields& fields, Members& members) {
  fields.add("name", members.name, required);
  fields.add("count", members.count, node_count);
  fields.add("topics", members.topics);
  fields.add("subsets", members.subsets);
  fields.add("protocols", members.protocols);
  fields.add("static", members.is_static);
  fields.add("assignor", members.assignor);
  fields.add("regex", members.regex);
  fields.add("every", members.every, {.min = 1, .fixed = true});
  fields.add("work", members.work);
  fields.add("batch", members.batch, {.min = 1, .max = 10'000});
  fields.add("stay", members.stay, at_least_one);
  fields.add("away", members.away, at_least_one);
  fields.add("session_timeout", members.session_timeout, wire_time);
  fields.add("heartbeat", members.heartbeat, wire_time);
  fields.add("max_poll_interval", members.max_poll_interval, wire_time);
  fields.add("reset", members.reset);
  fields.add("request_timeout", members.request_timeout, wire_time);
  fields.add("metadata_max_age", members.metadata_max_age, at_least_one);
  fields.add("library", members.library);
  fields.add("isolation", members.isolation);
  fields.add("rack", members.rack);
}

static void describe(Fields& fields, Group& group) {
  describe_members(fields, group);
  fields.add("changes", group.changes);
  fields.add("change_every", group.change_every, at_least_one);
  fields.add("commit", group.commit);
  fields.add("commit_every", group.commit_every);
}

static void describe(Fields& fields, Pipeline& pipeline) {
  describe_members(fields, pipeline);
  fields.add("to", pipeline.to, required);
  fields.add("keys", pipeline.keys);
  fields.add("versions", pipeline.versions, {.min = 1, .max = 2});
  fields.add("transactional_ids", pipeline.transactional_ids);
  fields.add("abort", pipeline.abort);
  fields.add("transaction_timeout", pipeline.transaction_timeout, wire_time);
  fields.add("delivery_timeout", pipeline.delivery_timeout, wire_time);
}

static void describe(Fields& fields, ShareGroup& group) {
  fields.add("name", group.name, required);
  fields.add("count", group.count, node_count);
  fields.add("topics", group.topics);
  fields.add("every", group.every, {.min = 1, .fixed = true});
  fields.add("work", group.work);
  fields.add("batch", group.batch, {.min = 1, .max = 10'000});
  fields.add("stay", group.stay, at_least_one);
  fields.add("away", group.away, at_least_one);
  fields.add("changes", group.changes);
  fields.add("change_every", group.change_every, at_least_one);
  fields.add("session_timeout", group.session_timeout, {.min = wire_time.min, .fixed = true});
  fields.add("heartbeat", group.heartbeat, {.min = wire_time.min, .fixed = true});
  fields.add("reset", group.reset);
  fields.add("request_timeout", group.request_timeout, wire_time);
  fields.add("metadata_max_age", group.metadata_max_age, at_least_one);
  fields.add("lock_duration", group.lock_duration, {.min = 1, .fixed = true});
  fields.add("delivery_limit", group.delivery_limit, {.min = 2, .max = 25});
  fields.add("max_locks", group.max_locks, {.min = 1, .max = 10'000});
  fields.add("max_bytes", group.max_bytes, {.min = 1, .max = 1 << 30});
  fields.add("byte_rate", group.byte_rate, fixed);
  fields.add("read_committed", group.read_committed);
  fields.add("dead_letters", group.dead_letters);
  fields.add("record_limit", group.record_limit);
  fields.add("piggyback", group.piggyback);
  fields.add("release", group.release);
  fields.add("reject", group.reject);
  fields.add("renew", group.renew);
  fields.add("late", group.late);
  fields.add("poison", group.poison);
  fields.add("rewind_every", group.rewind_every, at_least_one);
}

static void describe_requirements(Fields& fields, checkers::Requirements& require) {
  fields.add("min_acknowledged", require.min_acknowledged);
  fields.add("min_records_read", require.min_records_read);
  fields.add("min_read_share", require.min_read_share);
  fields.add("max_indefinite_share", require.max_indefinite_share);
  fields.add("min_faults_overlapping", require.min_faults_overlapping);
  fields.add("every_partition_polled", require.every_partition_polled);
  fields.add("every_partition_read_to_end", require.every_partition_read_to_end);
}

static void describe(Fields& fields, Checks& checks) {
  fields.add("log", checks.log, fixed);
  fields.add("linearizable", checks.linearizable, fixed);
  fields.add("invariants", checks.invariants, fixed);
  fields.add("produce_p99", checks.produce_p99, at_least_one);
  fields.add("forbid", checks.forbid, {.names_rule = true, .fixed = true});
  fields.add("min_deletions", checks.min_deletions);
  fields.add("min_started_over", checks.min_started_over);
  fields.add("min_recreated", checks.min_recreated);
  fields.add("min_compactions", checks.min_compactions);
  fields.add("min_disks_freed", checks.min_disks_freed);
  fields.add("min_assignments", checks.min_assignments);
  fields.add("min_commits", checks.min_commits);
  fields.add("min_transactions", checks.min_transactions);
  fields.add("min_accepted", checks.min_accepted);
  fields.add("min_access_attempts", checks.min_access_attempts);
  describe_requirements(fields.table("require"), checks.require);
}

static void describe(Fields& fields, Liveness& liveness) {
  fields.add("write_stall", liveness.write_stall, at_least_one);
  fields.add("ownership", liveness.ownership, at_least_one);
  fields.add("core", liveness.core);
  fields.add("min_demanded", liveness.min_demanded);
}

void describe(Fields& fields, KafkaSpec& spec) {
  fields.add("like", spec.like, fixed);
  fields.add("old_versions", spec.old_versions);
  fields.add("cluster", spec.cluster);
  fields.table("disk").add("spare_last_copy", spec.spare_last_copy);
  fields.add("knobs", spec.knobs);
  fields.add("topic", spec.topics);
  fields.add("producer", spec.producers);
  fields.add("consumer", spec.consumers);
  fields.add("admin", spec.admins);
  fields.add("action", spec.actions);
  fields.add("group", spec.groups);
  fields.add("pipeline", spec.pipelines);
  fields.add("share_group", spec.share_groups);
  fields.add("program", spec.programs);
  fields.add("checks", spec.checks);

  fields.add("liveness", spec.liveness);
}

}  // namespace faultline::harness
