// Program: the table [[program]] of a scenario. It is an unmodified Kafka application, with what it reads, writes and promises.
// docs/applications/reference.md is the reference.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/output_guarantee.h"
#include "harness/scenario/fields.h"

namespace faultline::harness {

/// In `writes`: the lines that the program prints.
inline constexpr std::string_view standard_output = "-";

/// Whose mistake a finding is taken to be.
enum class Suspect : std::uint8_t { program, broker };
EnumNames<Suspect> names_of(Suspect);

/// A finding that breaks no guarantee. It fails a run only if Program::fail_on names it.
enum class Warning : std::uint8_t { crash, rewind, standstill, hang, stopped_commits, failed_sends, aborted_input };
EnumNames<Warning> names_of(Warning);

struct Program {
  std::string name = "app";
  std::int64_t count = 1;  // of instances
  std::vector<std::string> command;
  std::string directory;  // empty: the working directory
  Named<ConfigText> environment;
  std::vector<std::string> pass_environment;  // names of variables (harness/programs/passed_environment.h)
  std::vector<std::string> reads;
  std::vector<std::string> writes;
  checkers::Guarantee guarantee = checkers::Guarantee::at_least_once;
  bool ordered = false;
  std::vector<Warning> fail_on;
  std::string id;              // what identifies a record (programs/wire/identity.h); empty: its key and its value
  std::string confirms;        // a pattern of printed lines; only the records that they name are owed
  std::string input;           // a file; empty: generated records
  std::int64_t records = 120;  // generated for each topic
  /// The input arrives over this time; 0s: it is there before the program starts. None: it follows the program's timers and the
  /// faults (programs/input/input_schedule.h).
  std::optional<Duration> input_time;
  bool input_transactions = false;  // the input also has transactions that stay open for a while, and are then aborted
  bool input_gaps = false;          // compaction has left gaps between its first records
  bool real_time = false;
  Suspect suspect = Suspect::program;

  bool operator==(const Program&) const = default;
};

void describe(Fields& fields, Program& program);

}  // namespace faultline::harness

namespace faultline::checkers {
/// For the reader of scenarios, which looks for it in the namespace of the type.
harness::EnumNames<Guarantee> names_of(Guarantee);
}  // namespace faultline::checkers
