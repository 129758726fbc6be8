#include "app/explain/code_leads.h"

#include <algorithm>

#include <re2/re2.h>
#include "app/explain/requests.h"
#include "app/explain/thread_dump.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

std::optional<TracedRequest> traced(TracedRequest::Role role, RequestId id, const AppTrace& trace) {
  const std::vector<LoggedRequest> all = traceable_requests_in(trace);
  const auto found = std::ranges::find(all, id, &LoggedRequest::id);
  if (found == all.end() || found->kind == nullptr) return std::nullopt;
  return TracedRequest{role, found->operation.lane, std::string(found->kind->before.name),
                       found->occurrence, found->name};
}

/// Adds the record to a write, if that request has its id.
void add_record(TracedRequest& write, const Step& step, std::size_t input,
                TraceView<const OutputTrace, const WireTrace> trace) {
  const auto take = [&](const auto& request) {
    if (std::ranges::count(request.inputs, input) == 0) return;
    write.id = trace.outputs().identity.input_ids().id_of(input);
    write.input = input;
    write.row = request.row;
  };
  // A call that has failed is no moment.
  for (const ServerCall& call : trace.wire().calls) {
    if (&call == step.request) take(call);
  }
  for (const auto& [moment, times] : trace.wire().moments) {
    const auto reached = std::ranges::find(times, write.occurrence, &Reached::occurrence);
    if (moment.first == write.probe && reached != times.end()) take(reached->context);
  }
}

}  // namespace

std::set<std::string> own_files_opened_in(const ProcessTrace& seen) {
  static const RE2 compiled(R"(__pycache__/([^/.]*)\..*\.pyc$)", RE2::Latin1);
  std::set<std::string> files;
  for (std::string file : seen.opened_files) {
    RE2::Replace(&file, compiled, R"(\1.py)");
    if (!is_installed(file)) files.insert(file);
  }
  return files;
}

CodeLeads leads_of(const Explanation& explanation, const AppTrace& seen,
                   const Expectation& expectation) {
  using enum TracedRequest::Role;
  CodeLeads leads{.application = expectation.program.name,
                  .libraries = seen.libraries,
                  .opened_files = own_files_opened_in(seen)};
  static const RE2 package(R"((?:-packages|node_modules)/([\w-]+)/)", RE2::Latin1);
  for (const std::string& file : seen.opened_files) {
    if (std::string name; RE2::PartialMatch(file, package, &name))
      leads.libraries.insert("package:" + name);
  }
  if (explanation.fix != nullptr) leads.mistake = explanation.fix->id;
  if (const auto request = traced(decisive, explanation.decisive, seen))
    leads.requests.push_back(*request);

  const bool is_usual = !explanation.last_write;
  const std::optional<Step>& step = is_usual ? explanation.usual_write : explanation.last_write;
  const AppTrace& trace = is_usual ? *expectation.baseline : seen;
  std::optional<TracedRequest> write =
      step ? traced(is_usual ? usual_write : last_write, step->request, trace) : std::nullopt;
  if (!write) return leads;
  write->is_one_way = step->traits.has(Trait::one_way);
  if (explanation.input) add_record(*write, *step, *explanation.input, trace);
  if (!write->id.empty() || !(is_usual || write->is_one_way)) leads.requests.push_back(*write);
  return leads;
}

}  // namespace faultline::harness
