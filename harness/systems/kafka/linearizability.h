// Decides which part of linearizability holds for each partition of a scenario, and reports what
// was checked. docs/concepts/consistency-models.md states the guarantee.
#pragma once

#include <span>
#include <vector>

#include "checkers/log/check_log.h"
#include "harness/systems/kafka/clients/end_reader.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

bool checks_linearizability(const Scenario& scenario);

/// Returns what the end reader of this run reads, and from whom.
EndReader::Options end_reader_options(RunState& state);

checkers::RealTimeRules real_time_rules(const RunState& state, const checkers::LogHistory& history);

/// Adds to each finding about a stale end which broker has answered, and whether it was deposed.
void name_answering_brokers(const RunState& state, std::span<const EndReader::Answer> answers,
                            checkers::Verdict& verdict);

/// Adds the number of checked operations to the run's result, and what was not checked.
void report_linearizability(const RunState& state);

}  // namespace faultline::harness
