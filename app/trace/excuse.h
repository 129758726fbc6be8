// An Excuse is the reason why a difference from the baseline does not fail a run. Each one is
// counted in the result, and docs/concepts/app-verdict.md lists them all.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace faultline::harness {

enum class Excuse : std::uint8_t {
  at_least_once,  // The guarantee allows an extra record.
  failed_request,
  dead_letter,
  bad_record,
  same_key,   // The record has the key of the bad record, and may depend on it.
  truncated,  // The broker has lost the record's input.
  exhausted,  // See FedRecord::is_exhausted.
  delay,      // A control run changes the same members. So does one for the next excuse.
  redelivery,
  late,  // The program has stalled before the record, and a restart would deliver its input again.
  /// A Disturbance may explain the difference, although nothing shows that it does. The run counts
  /// as compared only in part.
  untraced,
  // The others are doubts, which leave the run without a verdict.
  failed_input,            // A value differs, and another input has failed or is a dead letter.
  untraced_records,        // Records without ids are missing, and so are some inputs.
  undeclared_dead_letter,  // The input is in an output that stays empty in the baseline.
  unset_time,              // A member has a time, and is null in the baseline.
  aborted_input,           // The program reads aborted records, whose number faults change.
  stopped_by_library,      // See ClientFacts.
};

inline constexpr std::string_view excuse_names[] = {"at-least-once",     "failed-request",
                                                    "dead-letter",       "bad-record",
                                                    "same-key",          "truncated",
                                                    "exhausted",         "delay",
                                                    "redelivery",        "late",
                                                    "untraced",          "failed-input",
                                                    "untraced-records",  "undeclared-dead-letter",
                                                    "unset-time",        "aborted-input",
                                                    "stopped-by-library"};

inline std::string_view name_of(Excuse excuse) {
  return excuse_names[static_cast<std::size_t>(excuse)];
}
inline bool is_doubt(Excuse excuse) { return excuse >= Excuse::failed_input; }

}  // namespace faultline::harness
