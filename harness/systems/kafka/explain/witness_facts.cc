#include "harness/systems/kafka/explain/witness_facts.h"

#include <fmt/format.h>

#include <set>
#include <string>

#include "harness/systems/kafka/explain/words.h"

namespace faultline::harness {
namespace {

using checkers::LogOperation;
using checkers::OperationKind;

// What an operation of a member has of the finding's partition.
std::string share_text(const checkers::LogHistory& history, const LogOperation& operation, const std::string& partition) {
  const bool assigns = operation.kind == OperationKind::rebalance;
  for (const checkers::LogRecord& record : history.records_of(operation)) {
    if (history.partition_name(record.partition) != partition) continue;
    if (assigns) return partition;
    return (record.offset == checkers::no_offset ? "no offset" : fmt::format("offset {}", record.offset)) + " for " + partition;
  }
  return (assigns ? "" : "offsets for ") + harness::counted(operation.record_count, "partition");
}

std::string deed_of(const checkers::LogHistory& history, const LogOperation& operation, const std::string& partition) {
  const auto by_outcome = [&](const char* ok, const char* failed, const char* unknown) {
    return operation.told() == checkers::Outcome::ok ? ok : operation.outcome == checkers::Outcome::fail ? failed : unknown;
  };
  const char* outcome = by_outcome("", ", in vain", ", and did not learn the outcome");
  const std::string share = share_text(history, operation, partition);
  const std::int32_t number = history.details_of(operation).generation;
  const std::string generation = number < 0 ? "" : fmt::format(" in generation {}", number);
  switch (operation.kind) {
    case OperationKind::send: return "sent " + harness::counted(operation.record_count, "record") + outcome;
    case OperationKind::poll: return "read " + harness::counted(operation.record_count, "record");
    case OperationKind::rebalance: return "was given " + share + generation;
    case OperationKind::commit: return "committed " + share + generation + outcome;
    case OperationKind::offset_fetch: return "was told that its group had committed " + share;
    case OperationKind::txn:
      return fmt::format("{} the transaction that it had begun at {}", by_outcome("committed", "aborted", "left in doubt"),
                         harness::in_seconds(operation.invoked - Time{}));
    default: return "called " + std::string(to_string(operation.kind));
  }
}

void add_last_before(const checkers::LogHistory& history, std::uint32_t index, OperationKind kind,
                     std::set<std::uint32_t>& told) {
  const std::int32_t process = history.operations[index].process;
  while (index-- > 0) {
    const LogOperation& earlier = history.operations[index];
    if (earlier.process != process || earlier.kind != kind || earlier.outcome != checkers::Outcome::ok) continue;
    told.insert(index);
    return;
  }
}

}  // namespace

std::vector<harness::Fact> witness_facts(const checkers::Finding& finding, const checkers::LogHistory& history) {
  std::set<std::uint32_t> told(finding.witness.begin(), finding.witness.end());
  const std::string sentence = to_text(finding.sentence);
  for (const std::uint32_t index : finding.witness) {
    const LogOperation& operation = history.operations[index];
    if (!harness::mentions(sentence, "group " + history.groups[history.details_of(operation).group])) continue;
    if (operation.kind == OperationKind::commit) add_last_before(history, index, OperationKind::rebalance, told);
    if (has_values(operation.kind)) add_last_before(history, index, OperationKind::offset_fetch, told);
  }
  std::vector<harness::Fact> facts;
  for (const std::uint32_t index : told) {
    const LogOperation& operation = history.operations[index];
    if (operation.final_read || operation.completion_index == checkers::no_event) continue;
    facts.push_back({.scope = harness::Fact::Scope::witness,
                     .node = history.names.process(operation.process),
                     .subject = finding.anomaly,
                     .text = fmt::format("{} (op {})", deed_of(history, operation, finding.subject.name), index),
                     .at = operation.completed - Time{}});
  }
  return facts;
}

}  // namespace faultline::harness
