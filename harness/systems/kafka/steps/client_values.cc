#include "harness/systems/kafka/steps/client_values.h"

#include <utility>

#include "harness/steps/step_values.h"
#include "harness/systems/kafka/clients/record_key.h"

namespace faultline::harness {

StepOutcome step_outcome(checkers::Outcome outcome, std::string error, Node value) {
  using enum StepOutcome::Kind;
  if (outcome == checkers::Outcome::ok) return {.value = std::move(value)};
  return {.kind = outcome == checkers::Outcome::fail ? failed : unknown, .error = std::move(error)};
}

StepOutcome step_outcome(const client::ClientResult<>& result, Node value) {
  return step_outcome(history_outcome(result), result ? "" : to_string(result.error()),
                      std::move(value));
}

Node record_value(WorkloadState& state, const client::ConsumerRecord& record) {
  Node table = table_of({{"topic", record.partition.topic},
                         {"partition", record.partition.partition},
                         {"offset", record.offset},
                         {"value", state.history_record(record).value}});
  if (record.key) table.entries.push_back({"key", node_of_key(client::text_of(record.key))});
  return table;
}

Node records_value(std::vector<Node> records) {
  return table_of({{"records", array_of(std::move(records))}});
}

Node records_value(WorkloadState& state, std::span<const client::ConsumerRecord> records) {
  std::vector<Node> tables;
  for (const client::ConsumerRecord& record : records)
    tables.push_back(record_value(state, record));
  return records_value(std::move(tables));
}

Node offsets_value(const client::Offsets& offsets) {
  Node table;
  for (const auto& [partition, offset] : offsets)
    table.entries.push_back({to_string(partition), node_of(offset)});
  return table_of({{"offsets", table}});
}

Node partitions_value(const client::PartitionSet& partitions) {
  std::vector<Node> names;
  for (const TopicPartition& partition : partitions) names.push_back(node_of(to_string(partition)));
  return table_of({{"partitions", array_of(std::move(names))}});
}

}  // namespace faultline::harness
