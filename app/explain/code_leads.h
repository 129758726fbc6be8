// Chooses the requests at which a failure's stack trace may be taken. Pure.
#pragma once

#include "app/trace/server_log.h"
#include "harness/run/program_evidence.h"

namespace faultline::harness {

/// See CodeLeads::opened_files.
std::set<std::string> own_files_opened_in(const ProcessTrace& seen);

/// Requires: the expectation has its baseline.
CodeLeads leads_of(const Explanation& explanation, const AppTrace& seen,
                   const Expectation& expectation);

}  // namespace faultline::harness
