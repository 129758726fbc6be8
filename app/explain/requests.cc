#include "app/explain/requests.h"

#include <fmt/format.h>
#include "app/explain/file_causes.h"
#include "app/records/text.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

std::string call_text(const OutputTrace& seen, const ServerCall& call) {
  std::string what = call.text.find(' ') == std::string::npos ? call.text : '"' + call.text + '"';
  if (!call.data.empty() && call.kind != &request_kinds::tcp) what += " with " + call.data;
  const std::string id =
      call.inputs.size() == 1 ? seen.identity.input_ids().id_of(call.inputs.front()) : "";
  if (what.find(id) == std::string::npos) what += " for " + id;

  if (call.kind == nullptr)
    return fmt::format("received the input {}, which {}", what,
                       call.error.empty() ? "succeeded" : call.error);
  if (call.kind == &request_kinds::delivery && !call.is_idle && call.error.empty())
    return fmt::format("{} {} from {}", call.responded ? "received" : "was about to receive", what,
                       call.server);
  if (!call.error.empty())
    return fmt::format("sent {} to {}, and received {}", what, call.server, call.error);
  if (!call.has_left) return fmt::format("was about to send {} to {}", what, call.server);
  return fmt::format("sent {} to {}{}", what, call.server,
                     call.responded ? "" : ", and received no response");
}

}  // namespace

LoggedRequest logged(TraceView<const ProcessTrace, const OutputTrace> seen,
                     const ServerCall& call) {
  const bool has_succeeded = call.responded && call.error.empty();
  return {&call,
          call.kind,
          call.occurrence,
          call.kind == &request_kinds::tcp ? "its request to " + call.server
                                           : "its " + quoted_bytes(call.text),
          call.responded,
          call.kind != nullptr ? call.error : "",
          {.lane = seen.processes().starts[call.start].node,
           .begin = call.sent,
           .end = call.responded.value_or(call.sent),
           .text = call_text(seen.outputs(), call),
           .outcome = has_succeeded ? checkers::Outcome::ok : checkers::Outcome::indefinite,
           .writes = call.kind != nullptr && call.kind->purpose == Purpose::write,
           .gist = call.text.substr(0, call.text.find(' '))}};
}

std::vector<LoggedRequest> requests_in(const AppTrace& seen) {
  std::vector<LoggedRequest> all;
  for (const std::shared_ptr<ServerLog>& log : seen.logs) {
    for (std::size_t index = 0; index < log->request_count(); ++index)
      all.push_back(log->request(seen, index));
  }
  for (const ServerCall& call : seen.calls) {
    if (!call.is_idle || !call.error.empty()) all.push_back(logged(seen, call));
  }
  for (const FileCall& call : seen.file_calls) all.push_back(logged(seen, call));
  return all;
}

std::vector<LoggedRequest> traceable_requests_in(const AppTrace& seen) {
  std::vector<LoggedRequest> all = requests_in(seen);
  for (const ServerCall& call : seen.calls) {
    if (call.kind == &request_kinds::subscribe && call.is_idle) all.push_back(logged(seen, call));
  }
  return all;
}

}  // namespace faultline::harness
