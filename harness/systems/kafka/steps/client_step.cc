#include "harness/systems/kafka/steps/client_step.h"

#include <array>
#include <utility>

#include "harness/systems/kafka/clients/record_key.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

static EnumNames<Acknowledging> names_of(Acknowledging) {
  using enum Acknowledging;
  static constexpr auto names = std::to_array<std::pair<Acknowledging, std::string_view>>(
      {{accept, "accept"}, {release, "release"}, {reject, "reject"}});
  return names;
}

static void read_value(const Source& source, StatedKey& key) {
  if (source.node.kind == Node::Kind::text) return read_value(source, key.bytes);
  if (source.node.kind != Node::Kind::integer) return source.expected("a text or an integer");
  std::int64_t number = 0;
  read_value(source, number);
  key.bytes = numbered_key(number);
}

static Node node_of(const StatedKey& key) { return node_of_key(key.bytes); }

void describe(Fields& fields, ClientStep& step) {
  using enum ClientOperation;
  constexpr Limits longest_time{.min = 1, .max = Duration(1h).count()};
  const ClientOperation operation = step.operation;
  if (operation != read && operation != fetch_offsets) fields.add("client", step.client, required);
  if (operation == send || operation == read || operation == seek) {
    fields.add("topic", step.topic, required);
    fields.add("partition", step.partition, {.max = INT32_MAX});
  }

  if (operation == send) {
    fields.add("count", step.count, {.min = 1, .max = 10'000});
    fields.add("key", step.key, {.max = numbered_keys - 1});
  }
  if (operation == send_offsets) fields.add("member", step.member, required);
  if (operation == poll) fields.add("wait", step.wait, longest_time);
  if (operation == read) fields.add("isolation", step.isolation);
  if (operation == seek) fields.add("offset", step.offset);
  if (operation == fetch_offsets) fields.add("group", step.group, required);
  if (operation == acknowledge) {
    fields.add("type", step.type);
    fields.add("values", step.values);
  }
  if (operation == subscribe) {
    fields.add("topics", step.topics, required);
    fields.add("regex", step.regex);
    fields.add("assignor", step.assignor);
  }
  fields.add("timeout", step.timeout, longest_time);
}

namespace {

template <ClientOperation operation>
constexpr StepKind client_kind(std::string_view name, std::string_view meaning) {
  return {name, meaning, [] { return Spec(ClientStep{.operation = operation}); },
          check_client_step};
}

}  // namespace

std::span<const StepKind> client_step_kinds() {
  using enum ClientOperation;
  static constexpr std::array kinds{
      client_kind<send>(
          "send",
          "A producer sends `count` records to `partition`, or else to that of their key, or else "
          "to partition 0. Returns `records`, each with a unique `value`, its `partition` and, if "
          "the step is done, its `offset`. With `acks = 0` the outcome is at best unknown."),
      client_kind<begin>("begin", "A transactional producer begins a transaction."),
      client_kind<commit>("commit",
                          "A producer commits its transaction, or aborts it if an earlier step in "
                          "it has gone wrong. The transaction is then over, whatever the outcome, "
                          "unless the step has timed out before its turn."),
      client_kind<abort>("abort", "A producer aborts its transaction."),
      client_kind<send_offsets>(
          "send_offsets",
          "A producer adds the positions of `member` to its transaction. Returns `offsets`."),
      client_kind<poll>(
          "poll",
          "A consumer or a member waits at most `wait` for records. A member of a share group "
          "joins it first. Returns `records`, each with `topic`, `partition`, `offset`, `value`, "
          "any `key`, and in a share group `deliveries`."),
      client_kind<read>("read",
                        "A new consumer reads a partition up to the end that its leader reports. "
                        "Returns `records`, as a poll does."),
      client_kind<seek>("seek", "A consumer moves to `offset` in a partition."),
      client_kind<join>("join",
                        "A member joins its group, unless it is in it. From then on it follows "
                        "rebalances, but it neither polls nor commits by itself."),
      client_kind<leave>("leave", "A member leaves its group, without a commit."),
      client_kind<subscribe>(
          "subscribe",
          "A member of a group with `changes` asks for other `topics`, by a pattern with `regex`, "
          "and for another `assignor`. It does not wait for the rebalance. A member that is not "
          "in its group does so when it joins."),
      client_kind<assignment>("assignment",
                              "Returns the `partitions` that a member believes it owns."),
      client_kind<commit_offsets>(
          "commit_offsets",
          "A member makes one attempt to commit its positions. Returns `offsets`."),
      client_kind<fetch_offsets>("fetch_offsets",
                                 "Returns the `offsets` that `group` has committed, as soon as no "
                                 "open transaction can change them."),
      client_kind<acknowledge>("acknowledge",
                               "A member of a share group acknowledges the polled records with "
                               "these `values`, or else all that it holds."),
  };
  return kinds;
}

}  // namespace faultline::harness
