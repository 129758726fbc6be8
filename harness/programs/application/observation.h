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
#include "harness/programs/application/findings/assertions.h"
#include "harness/programs/application/kafka/wire_log.h"
#include "harness/programs/application/protocols/request_kind.h"
#include "harness/programs/application/records/input_schedule.h"
#include "harness/programs/service_manager.h"
#include "sim/process/machine.h"

namespace faultline::harness {

inline constexpr std::size_t output_records_max = 500'000;
inline Error too_much_output() {
  return {Errc::too_large,
          "the program writes more than 500,000 records in a run; give it less to do, or let it sleep between them"};
}

struct FedRecord {
  std::string partition;  // It is empty for a request.
  std::int64_t offset = 0;
  std::string value;
  Time written{};
  std::vector<std::size_t> inputs{};  // It has the ids of these inputs of the scenario.
};

/// A request of the program to a server that is no broker, or a request of its input.
struct ServerCall {
  std::size_t start = 0;              // This is an index into Observation::starts.
  std::string server{};               // This is the node. It is empty for input over HTTP.
  const RequestKind* kind = nullptr;  // Input has none.
  std::string text{};
  std::vector<std::size_t> inputs{};  // It has the ids of these inputs. A commit has those of its transaction.
  Time sent{};
  std::optional<Time> responded{};  // The program has got the response then.
  std::string error{};
  bool has_left = false;
  bool has_taken_effect = false;  // It has succeeded and needs no commit, whether the program has heard that or not.
  bool is_idle = false;           // It has changed nothing, and has no id.
};

/// A probe was reached `at` a time. A fault that begins to wait after `previous` gets that occurrence.
struct Reached {
  Time at{};
  Time previous{};
};

/// Says which output a run need not have (findings/expected_output.h).
struct Excuses {
  std::set<std::size_t> inputs;
  std::size_t unconfirmed = 0;   // This many requests have had no success, and have reached no output.
  std::size_t dead_letters = 0;  // The baseline does not have these.
  std::size_t dead_letters_without_id = 0;

  bool operator==(const Excuses&) const = default;
};

/// A time in which the program had work and made no progress, although the cluster could serve.
struct Standstill {
  Time began{};
  Duration length{};
};

struct Observation {
  explicit Observation(const Identity& of_records) : identity(of_records), wire(of_records) {}

  void add_written(WrittenRecord record);
  /// Takes a new read of a query. Returns: whether it differs from the last one.
  bool replace_written(const std::string& of_output, std::vector<WrittenRecord> records);
  /// Makes `output` anew from `written`.
  void identify_anew(const Identity& other);

  /// `server` is empty for any broker.
  void add_moment(const Probe& probe, const std::string& server, Reached reached) {
    moments[{probe.name, server}].push_back(reached);
  }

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
  std::set<Time> disrupted_stops;  // After the SIGTERM of these times, some server could not serve.
  std::map<std::pair<std::string_view, std::string>, std::vector<Reached>> moments;  // The key is a probe and a server.
  std::deque<ServerCall> calls;
  std::string last_server_error;
  std::set<std::string> missing_addresses;  // The program has tried each HOST or HOST:PORT in vain.
  Assertions assertions;

  bool is_request_waiting = false;  // A request of the input is under way, or the last one has failed.
  std::size_t requests_failed_in_row = 0;
  std::string request_failure;             // This says what has become of the last request, unless it has had a success.
  std::set<std::size_t> refused_requests;  // These inputs have got a status below 500 that is no success.

  std::vector<WrittenRecord> written;
  std::vector<WrittenRecord> written_before;  // The first run without faults has read these before the program's start.
  std::optional<Error> unreadable_output;     // The last read of a query or a command has failed.
  std::size_t output_revision = 0;            // It grows when `output` is made anew.
  std::set<std::string> dead_letter;          // A baseline has these outputs as alternatives to the others.
  Excuses excuses;

  InputTiming timing;  // that the input has followed
  std::vector<FedRecord> input;
  std::map<std::string, std::int64_t> input_ends;  // by partition: the offset after its last record
  std::vector<checkers::OutputRecord> output;
  std::vector<Time> output_times;                           // one for each record, in ascending order
  std::set<std::pair<std::size_t, std::string>> confirmed;  // by which start, and the id
  Time began{};                                             // the workload
  bool is_input_prepared = false;                           // all that has to precede the program's start is written
  std::optional<Time> first_part_ended;                     // of the default schedule
  std::optional<Time> input_ended;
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
