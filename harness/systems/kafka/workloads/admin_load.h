// An admin client of a run. It creates, grows and deletes its own topics, changes those of the
// scenario, runs conformance tests, and sends odd requests.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/systems/kafka/odd/ledger.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/conformance.h"
#include "harness/systems/kafka/workloads/test_series.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The state of an admin's node that survives its restarts.
struct AdminLife {
  std::string node;
  std::uint64_t starts = 0;
  bool has_finished = false;  // It has `once`, and has done everything.
  ScriptSettings left_behind{};
};

/// What all admins of a run keep together.
struct AdminLedger {
  struct Tally {
    std::uint64_t done = 0;
    std::string last_error{};
  };

  const TestSeries& series;
  std::map<std::pair<std::string, AdminAction>, Tally> tallies{};  // By the name of the table.
  std::uint32_t tests_begun = 0;
  odd::Ledger odd_requests{};
};

/// Runs one admin node until the workload stops.
void run_admin(Env& env, RunState& state, const Admin& spec, AdminLife& life, AdminLedger& ledger);

}  // namespace faultline::harness
