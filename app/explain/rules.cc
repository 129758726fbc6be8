#include "app/explain/rules.h"

namespace faultline::harness {

std::span<const checkers::Rule> program_rules::all() {
  using enum checkers::Severity;
  constexpr std::string_view source = "docs/guides/applications/input-and-faults.md";
  static constexpr checkers::Rule rules[] = {
      {not_run, internal, "program",
       "the program can be started, and does only what can be simulated", source},
      {lost, safety, "program",
       "under faults the program writes every record that it writes without them", source},
      {wrong_value, safety, "program",
       "under faults each record, or the last one of each key, has the same values as without "
       "faults",
       source},
      {duplicated, safety, "program",
       "under faults the program writes no record more often than without them", source},
      {unexpected, safety, "program",
       "under faults the program writes no record that it does not write without them", source},
      {reordered, safety, "program",
       "under faults the records of a key come in the order that they have without them", source},
      {assertion_failed, safety, "program",
       "each assertion that the program makes with the Antithesis SDK holds", source},
      {check_failed, safety, "program", "each check of the test gives no violation",
       "docs/guides/applications/systems.md"},
      {from_aborted, safety, "program",
       "the program writes nothing for the records of an aborted transaction", source},
      {rewound, safety, "program",
       "the program neither fetches nor commits an offset below the committed one", source},
      {send_failed, safety, "program",
       "the program retries each send until the cluster has acknowledged it", source},
      {duplicated_at_stop, safety, "program",
       "the program writes no record twice if its only fault is SIGTERM", source},
      {crashed, safety, "program", "the program does not exit with an error", source},
      {stalled, liveness, "program",
       "while its servers are available, the program makes progress within its client's timeouts",
       source},
      {standstill, liveness, "program",
       "while its servers are available, the program makes progress within a session timeout plus "
       "a "
       "request timeout",
       source},
      {blocked, liveness, "program",
       "the program gets past a bad or refused record, and reads a new partition", source},
      {hung, liveness, "program", "the program exits within 30 s of SIGTERM", source},
      {commits_stopped, liveness, "program", "the program commits the input that it has processed",
       source}};
  return rules;
}

std::span<const WarningInfo> warning_infos() {
  static constexpr WarningInfo all[] = {
      {Warning::crash, program_rules::crashed,
       "the program exited with an error and was restarted"},
      {Warning::rewind, program_rules::rewound,
       "it re-read committed records, or its committed offset moved backwards"},
      {Warning::standstill, program_rules::standstill,
       "it made no progress for minutes, although its servers were available"},
      {Warning::hang, program_rules::hung, "it had not exited 30 s after SIGTERM"},
      {Warning::stopped_commits, program_rules::commits_stopped,
       "it wrote all its output, but did not commit its last input"},
      {Warning::failed_sends, program_rules::send_failed,
       "it stopped retrying sends that the cluster had not acknowledged"},
      {Warning::aborted_input, program_rules::from_aborted,
       "it processed records of aborted transactions"},
      {Warning::blocked, program_rules::blocked,
       "its input was stuck behind a bad or refused record, or after a change"},
      {Warning::stop_duplicates, program_rules::duplicated_at_stop,
       "it wrote records twice after a mere SIGTERM, as in each deployment"},
  };
  return all;
}

}  // namespace faultline::harness
