#include "app/plan/server_errors.h"

#include <algorithm>

namespace faultline::harness {
namespace {

/// Returns the moments of the servers that require each error, the most important first.
std::vector<Moment> moments_for_errors(const WireTrace& baseline) {
  std::set<std::string> servers;
  for (const ServerCall& call : baseline.calls) {
    if (call.server_kind != nullptr && call.server_kind->requires_each_error)
      servers.insert(call.server);
  }

  std::vector<Moment> moments;
  for (const RequestKind* request : all_request_kinds()) {
    for (const std::string& server : servers)
      moments.insert(moments.end(), {{request, false, server}, {request, true, server}});
  }
  std::erase_if(moments, [&](const Moment& one) { return one.times_in(baseline) == nullptr; });
  return moments;
}

}  // namespace

bool can_get_error(const ServerKind& kind, std::string_view error, const Moment& moment,
                   const AppTrace& baseline) {
  if (kind.make_injector == nullptr) return true;
  if (moment.row != nullptr && moment.row->server_kind != nullptr)
    return std::ranges::count(moment.row->errors, error) > 0;

  const auto is_its_row = [&](const std::string& name) {
    const auto row = baseline.rows.find(name);
    return name.empty() || (row != baseline.rows.end() && &row->second == moment.row);
  };
  const auto is_possible_at = [&](std::string_view probe) {
    const auto found = baseline.possible_errors.find({moment.server, error, probe});
    if (found == baseline.possible_errors.end()) return false;
    const auto& [last, rows] = found->second;
    if (moment.row != nullptr && std::ranges::none_of(rows, is_its_row)) return false;
    if (moment.row != nullptr && !rows.contains("")) return true;
    return moment.times_in(baseline) == nullptr ||
           last >= baseline.began + time_of(Occurrence::busiest, moment, baseline).reached;
  };
  return is_possible_at(moment.request->before.name) || is_possible_at("");
}

std::vector<PlannedRun> runs_for_other_errors(std::span<const PlannedRun> planned,
                                              std::span<const FaultCategory> categories,
                                              const FaultSetting& setting) {
  // Clients hide a single error by a retry. So it does not replace a lasting one.
  std::set<std::pair<std::string, std::string>> met;  // Each is a server and an error.
  std::vector<PlannedRun> runs;
  const std::vector<Moment> moments = moments_for_errors(setting.baseline);
  for (const auto category : {FaultCategory::lasting_error, FaultCategory::error_response}) {
    if (std::ranges::count(categories, category) == 0) continue;
    for (const PlannedRun& run : planned) {
      if (run.category == category && run.target)
        met.emplace(run.target->server, run.faults.front().error);
    }

    for (const Moment& moment : moments) {
      // The loop that asks for input has its own error handling.
      bool is_required =
          category == FaultCategory::lasting_error && moment.request->purpose == Purpose::fetch;
      for (const FaultForm& form : forms_of(category, moment, setting)) {
        const bool is_new = met.emplace(moment.server, form.front().error).second;
        if (std::exchange(is_required, false) || is_new)
          runs.push_back(
              run_at(category, form, time_of(Occurrence::busiest, moment, setting.baseline)));
      }
    }
  }
  return runs;
}

}  // namespace faultline::harness
