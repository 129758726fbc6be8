// A consuming client of a run. It reads its assigned partitions, and records what it receives.
#pragma once

#include <string>

#include "broker/client/consumer/consumer.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Runs one consumer node until the workload stops. `starts` counts the node's starts.
void run_consumer(Env& env, RunState& state, const Consumer& spec, const std::string& node, std::uint64_t& starts);

/// The records of a poll, in the history's format. Each has the number of its payload, or a garbage
/// number if it is damaged, and the producer that its batch names.
struct HistoryRecords {
  std::vector<checkers::LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;

  void add(RunState& state, const std::vector<client::ConsumerRecord>& polled);
};

}  // namespace faultline::harness
