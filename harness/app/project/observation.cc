#include "harness/app/project/observation.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace faultline::harness {
namespace {

std::string server_on_node(const std::string& node) { return node.substr(0, node.rfind('-')); }

/// Returns the text after "SERVER:" that reads what the call writes, or an empty one.
std::string query_for_call(const ServerCall& call, const InputIds& ids) {
  const std::vector<std::string_view> words = list_items(call.text, " ");
  if (words.size() < 2 || call.server_kind->query_for == nullptr) return {};
  return call.server_kind->query_for(call, std::string(words[0]), std::string(words[1]), ids);
}

}  // namespace

Observation observe(const AppTrace& trace) {
  Observation seen;
  const InputIds& ids = trace.identity.input_ids();
  for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_use(trace, seen);
  seen.ranked_inputs.assign(seen.inputs.begin(), seen.inputs.end());
  std::ranges::sort(seen.ranked_inputs, {},
                    [](const std::string& name) { return std::pair(name.size(), name); });

  for (const ServerCall& call : trace.calls) {
    if (call.kind == nullptr) continue;
    seen.used_servers.insert(server_on_node(call.server));
    // What the program writes before its input, as a migration does, is no output.
    const bool is_at_work = trace.input.empty() || call.sent >= trace.input.front().written;
    if (!call.is_write() || !is_at_work || !call.responded || !call.error.empty()) continue;
    if (const std::string query = query_for_call(call, ids); !query.empty())
      (call.inputs.empty() ? seen.other_outputs : seen.outputs)
          .insert(server_on_node(call.server) + ":" + query);
  }
  std::erase_if(seen.other_outputs,
                [&](const std::string& one) { return seen.outputs.contains(one); });

  seen.has_acknowledged_input = trace.progress.is_acknowledged();
  seen.missing_addresses = trace.missing_addresses;
  seen.default_responses = trace.interference.default_responses;
  seen.server_error = trace.last_server_error;
  const auto crashed = std::ranges::find_if(trace.starts, &ProgramStart::has_crashed);
  if (crashed != trace.starts.end()) seen.crash = how_it_ended(*crashed);
  if (!trace.starts.empty()) {
    const auto& lines = (crashed != trace.starts.end() ? *crashed : trace.starts.back()).last_lines;
    seen.last_lines.assign(lines.begin(), lines.end());
  }
  return seen;
}

}  // namespace faultline::harness
