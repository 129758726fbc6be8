// Observation: all that one run shows of a program. Times are those of the world.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/probe.h"
#include "harness/systems/kafka/programs/input/input_schedule.h"
#include "harness/systems/kafka/programs/wire/wire_log.h"
#include "sim/process/machine.h"

namespace faultline::harness {

inline constexpr std::size_t output_records_max = 500'000;
inline Error too_much_output() {
  return {Errc::too_large,
          "the program writes more than 500,000 records in a run; give it less to do, or let it sleep between them"};
}

/// One process of an instance, from its start to its end.
struct ProgramStart {
  std::string node;
  Time began{};
  std::optional<Time> terminated{};  // when it got SIGTERM
  std::optional<Time> ended{};
  std::optional<sim::process::Exit> exit{};  // none after a fault has killed it
  bool has_hung = false;                     // it outlived the grace period after SIGTERM, although the cluster could serve
  std::deque<std::string> last_lines{};      // of both outputs
  std::set<std::string> refused_calls{};     // by the supervisor, up to the end of this start

  bool has_crashed() const { return exit && !exit->succeeded() && !terminated; }
};

struct FedRecord {
  std::string partition;
  std::int64_t offset = 0;
  std::string value;
  Time written{};
};

/// A time in which the program had work and made no progress, although the cluster could serve.
struct Standstill {
  Time began{};
  Duration length{};
};

struct Observation {
  explicit Observation(const Identity& of_records) : identity(of_records), wire(of_records) {}

  void add_output(checkers::OutputRecord record, Time now) {
    output.push_back(std::move(record));
    output_times.push_back(now);
  }
  Time last_output() const { return output_times.empty() ? Time{} : output_times.back(); }
  /// The longest time for which the program has held work back.
  Duration longest_wait() const {
    // A producer that is started again repeats all its work before it makes progress.
    const Duration after_input = last_output() - (input.empty() ? began : input.back().written);
    return std::max(longest_standstill.length, after_input);
  }

  Identity identity;
  WireLog wire;
  std::deque<ProgramStart> starts;
  std::map<const Probe*, std::vector<Time>> moments;  // when each probe of a request was reached
  InputTiming timing;                                 // that the input has followed
  std::vector<FedRecord> input;
  std::map<std::string, std::int64_t> input_ends;  // by partition: the offset after its last record
  std::vector<checkers::OutputRecord> output;
  std::vector<Time> output_times;                           // of each record of `output`
  std::set<std::pair<std::size_t, std::string>> confirmed;  // by which start, and the id
  Time began{};                                             // the workload
  bool is_input_prepared = false;                           // all that has to precede the program's start is written
  std::optional<Time> first_part_ended;                     // of the default schedule
  std::optional<Time> input_ended;
  Time last_disruption{};  // the last time at which the cluster could not serve the program
  Standstill longest_standstill;
  std::size_t records_sent = 0;
  bool has_finished = false;         // each instance has exited with status 0 by itself
  bool has_committed_input = false;  // to its end
  bool has_fetched_input = false;    // to its end
  bool was_cut_short = false;        // the harness has ended the run while the program was still active
  bool is_endless = false;           // a producer that was still confirming records at the end
  bool was_cut_off = false;          // a network partition or a missing leader has been in force
  bool is_removed = false;           // the harness has killed it for good
  bool uses_security = false;        // it has tried TLS or SASL
  std::optional<Error> failure;      // the program could not be run
  // Only a baseline whose input has transactions or gaps has the following. They compare it with the baseline of plain input.
  std::vector<checkers::OutputRecord> output_from_aborted;
  bool lacks_output = false;        // then `output` is that of plain input, so that each run shows the loss
  bool depends_on_offsets = false;  // its output is another one, so that the timing of a marker could change it
};

}  // namespace faultline::harness
