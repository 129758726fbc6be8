// Tells results from dead letters by where good and damaged records have gone. Pure.
//
//   good  damaged
//   yes   no       a result
//   no    yes      dead letters, unless the record comes back from there
//   yes   yes      a result of a program that passes anything on, or the "good" record is bad too
//
// The last row counts as a result unless something speaks against the record. Then `init` asks.
#pragma once

#include "app/init/observation.h"

namespace faultline::harness {

/// What a program has done with the two forms of damaged input.
struct DamagedRuns {
  Observation other_members;
  Observation malformed;
};

struct ComparedRuns {
  const Observation& idle;
  const Observation& good;
  const DamagedRuns& damaged;
  bool is_users_record = false;
  bool decodes_json = false;  // The project's code calls a parser.
};

/// Returns whether the output is a topic or a queue.
bool is_message_output(const std::string& output);

/// Returns whether damaged input reaches each of the outputs.
bool take_anything(const std::set<std::string>& outputs, const DamagedRuns& damaged);

/// Returns a sentence that says why these outputs of the good run may have dead letters, or an
/// empty text. Requires: there is an output.
std::string doubt_about(const std::set<std::string>& outputs, const ComparedRuns& runs);

/// In an outage a program misses servers that the test has, and may send alerts, which are no dead
/// letters. Returns the observation without those.
Observation without_effects_of_outage(Observation seen);

/// Returns the outputs that only the records of `failed` have reached, without those for retries.
std::set<std::string> outputs_of_failure(const Observation& failed, const Observation& good);

}  // namespace faultline::harness
