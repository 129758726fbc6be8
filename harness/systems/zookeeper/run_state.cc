#include "harness/systems/zookeeper/run_state.h"

#include <algorithm>
#include <array>

#include "checkers/coordination/check.h"
#include "harness/run/operation_service.h"
#include "harness/systems/zookeeper/program_servers.h"
#include "harness/systems/zookeeper/workloads/workload.h"
#include "zookeeper/catalog/counters.h"
#include "zookeeper/tree/transaction.h"

namespace faultline::harness::zk {

RunState::RunState(Run& its_run) : run(its_run), spec(zookeeper_spec_of(run.scenario)) {
  // A server that is a program has the usual first values.
  if (!any_workload(spec, &WorkloadType::expects_first_values) &&
      !has_program_servers(run.scenario))
    run.begin_counters_near_limits();
}

coordination::Zxid RunState::newest_zxid() const {
  return first_value<coordination::Zxid>(counters::zxid, 0) + std::ssize(history.transactions);
}

std::int32_t writes_of(std::int32_t version) {
  const std::int32_t first = zookeeper::first_version();
  if (version == zookeeper::any_version) return version;
  const std::uint32_t skipped = first < 0 && version >= 0 ? 1 : 0;
  return static_cast<std::int32_t>(static_cast<std::uint32_t>(version) -
                                   static_cast<std::uint32_t>(first) - skipped);
}

// A wait for a connection counts as a failed request of each kind that its client makes.
void RunState::report_service() {
  if (connection_waits.empty()) return;
  std::vector<reports::Operation> requests;
  std::set<std::pair<std::string_view, bool>> kinds;
  for (const reports::Operation& one : run.result.operations) {
    requests.push_back({.lane = {},
                        .begin = one.begin,
                        .end = one.end,
                        .outcome = one.outcome,
                        .writes = one.writes});
    if (one.end > one.begin) kinds.emplace(one.lane, one.writes);
  }
  for (const reports::Operation& wait : connection_waits) {
    for (const bool writes : {false, true}) {
      if (kinds.contains({wait.lane, writes})) requests.emplace_back(wait).writes = writes;
    }
  }
  run.result.service = service_of(requests, Time(run.workload_length()));
}

void RunState::report_sessions() {
  RunResult& result = run.result;
  coordination::History& saved = result.sessions.emplace(std::move(history));
  saved.sessions.assign(sessions.begin(), sessions.end());
  saved.has_requests = true;
  if (!run.is_beyond_fault_model()) result.examined = coordination::examined_in(saved);

  std::array<std::uint64_t, 3> steps{};  // The numbers of connections, events and responses.
  auto expiries = static_cast<std::uint64_t>(
      std::ranges::count(saved.transactions, true, &coordination::Transaction::is_expiry));
  for (const coordination::SessionHistory& session : sessions) {
    for (const coordination::Step& step : session.steps)
      ++steps[std::min<std::size_t>(static_cast<std::size_t>(step.kind), 2)];
    if (session.expired_at && !saved.has_transactions) ++expiries;
  }

  if (saved.has_transactions)
    result.metrics.push_back({"transactions", "transactions", saved.transactions.size()});
  result.metrics.insert(result.metrics.end(), {{"responses", "responses", steps[2]},
                                               {"watch_events", "watch events", steps[1]},
                                               {"connections", "connections", steps[0]},
                                               {"expiries", "sessions expired", expiries}});
}

}  // namespace faultline::harness::zk
