// A consuming client of a run: reads its partitions, by assignment, and writes down what it was given.
#pragma once

#include <string>

#include "broker/client/consumer/consumer.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one consuming node. `starts` counts its starts. Returns when the workload stops.
void run_consumer(Env& env, RunState& state, const Consumer& spec, const std::string& node, std::uint64_t& starts);

/// The records of a poll as the history wants them: the number of each payload, or of its damage, and the producer that its batch
/// names.
struct HistoryRecords {
  std::vector<checkers::LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;

  void add(RunState& state, const std::vector<client::ConsumerRecord>& polled);
};

}  // namespace faultline::harness
