// What a kill at a state file adds to the explanation of a failure. Pure.
//
// The bytes of a write do not show whether it is committed, as in a database's journal. So calls on
// files are no steps for the table of causes, and only two mistakes are named here.
#pragma once

#include "app/trace/server_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

LoggedRequest logged(TraceView<const ProcessTrace, const OutputTrace> seen, const FileCall& call);

/// Returns the cause of a lost record, if the calls on files show it. `steps` is its history in
/// `run`, and `name` is what the sentence calls it.
std::optional<Explanation> loss_at_file(const AppTrace& run, const AppTrace& baseline,
                                        std::size_t input, const Steps& steps, bool is_traceable,
                                        const std::string& name);

/// If a process was killed at a file, adds its last calls to the witness. If no mistake is known,
/// the text and the stack trace show that place too.
Explanation with_kill_at_file(Explanation explanation, const AppTrace& run);

}  // namespace faultline::harness
