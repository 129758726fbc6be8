#include "app/cli/app/accepted.h"

#include <nlohmann/json.hpp>

namespace faultline::cli {
namespace {

struct AcceptedState {
  const harness::AcceptedFailure& table;
  std::string name;
  std::uint64_t runs = 0;
  bool is_gone = false;

  std::string text() const {
    return harness::accepted_text(name, table.reason, table.place, runs, is_gone);
  }
};

std::vector<AcceptedState> accepted_states(const AppResult& result) {
  const bool has_seen_all = is_search_complete(result) && result.options.shard.empty();
  std::vector<AcceptedState> states;
  for (const harness::AcceptedFailure& table : result.options.accepted) {
    const auto seen = result.search.accepted.find(states.size());
    const std::uint64_t runs = seen != result.search.accepted.end() ? seen->second : 0;
    states.push_back({table, failure_name(table.ids.front()), runs, has_seen_all && runs == 0});
  }
  return states;
}

}  // namespace

bool is_search_complete(const AppResult& result) {
  const harness::AppSearch& search = result.search;
  return result.exit_code() == ExitCode::ok && search.stop == harness::StopReason::plan_done &&
         !search.has_unconfirmed_failure && !result.options.is_narrowed;
}

std::vector<reports::Row> accepted_rows(const AppResult& result) {
  std::vector<reports::Row> rows;
  for (const AcceptedState& one : accepted_states(result)) rows.push_back({"accepted", one.text()});
  return rows;
}

nlohmann::ordered_json accepted_json(const AppResult& result) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const AcceptedState& one : accepted_states(result))
    all.push_back({{"name", one.name},
                   {"reason", one.table.reason},
                   {"place", one.table.place},
                   {"runs", one.runs},
                   {"no_longer_occurs", one.is_gone}});
  return all;
}

std::vector<reports::TestCase> accepted_cases(const AppResult& result) {
  using Status = reports::TestCase::Status;
  std::vector<reports::TestCase> cases;
  for (const AcceptedState& one : accepted_states(result))
    cases.push_back({.name = "accepted: " + one.name,
                     .status = one.is_gone ? Status::affected : Status::skipped,
                     .message = one.text()});
  return cases;
}

}  // namespace faultline::cli
