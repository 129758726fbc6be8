// Observation holds everything that one run shows about a program. Times use the world's clock.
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
          "the program writes more than 500,000 records in a run; give it less to do, or let it "
          "sleep between them"};
}

struct FedRecord {
  std::string partition;  // Empty for a request.
  std::int64_t offset = 0;
  std::string value;
  Time written{};
  std::vector<std::size_t> inputs{};  // The scenario's inputs whose ids the record contains.
};

/// A request from the program to a server other than a broker, or a request that is part of the
/// program's input.
struct ServerCall {
  std::size_t start = 0;              // An index into Observation::starts.
  std::string server{};               // The server's node. Empty for input over HTTP.
  const RequestKind* kind = nullptr;  // Null for an input request.
  std::string text{};
  /// The inputs whose ids the call contains. A commit has the inputs of its transaction.
  std::vector<std::size_t> inputs{};
  Time sent{};
  std::optional<Time> responded{};  // When the program received the response.
  std::string error{};
  bool has_left = false;
  /// The call succeeded and needs no commit, whether or not the program knows that.
  bool has_taken_effect = false;
  bool is_idle = false;  // The call changed nothing and contains no id.
};

/// One occurrence of a probe, at time `at`. It triggers the faults that were armed between
/// `previous` and `at`.
struct Reached {
  Time at{};
  Time previous{};
};

/// Describes the output that may be missing from a run (findings/expected_output.h).
struct Excuses {
  std::set<std::size_t> inputs;
  /// The number of requests that did not succeed and reached no output.
  std::size_t unconfirmed = 0;
  std::size_t dead_letters = 0;  // The number of dead letters that the baseline does not have.
  std::size_t dead_letters_without_id = 0;

  bool operator==(const Excuses&) const = default;
};

/// A period in which the program had work but made no progress, although the cluster was available.
struct Standstill {
  Time began{};
  Duration length{};
};

struct Observation {
  explicit Observation(const Identity& of_records) : identity(of_records), wire(of_records) {}

  void add_written(WrittenRecord record);
  /// Stores a new result of a query. Returns: whether it differs from the previous result.
  bool replace_written(const std::string& of_output, std::vector<WrittenRecord> records);
  /// Rebuilds `output` from `written`.
  void identify_anew(const Identity& other);

  /// Records that `probe` was reached. An empty `server` means any broker.
  void add_moment(const Probe& probe, const std::string& server, Reached reached) {
    moments[{probe.name, server}].push_back(reached);
  }

  void add_output(checkers::OutputRecord record, Time now) {
    output.push_back(std::move(record));
    output_times.push_back(now);
  }
  Time last_output() const { return output_times.empty() ? Time{} : output_times.back(); }
  /// Returns the longest time for which the program has delayed its work.
  Duration longest_wait() const {
    // A producer that is started again repeats all its work before it makes progress.
    const Duration after_input = last_output() - (input.empty() ? began : input.back().written);
    return std::max(longest_standstill.length, after_input);
  }

  Identity identity;
  WireLog wire;
  std::deque<ProgramStart> starts;
  /// The time of each SIGTERM after which some server could not serve.
  std::set<Time> disrupted_stops;
  /// The occurrences of each probe, keyed by probe name and server.
  std::map<std::pair<std::string_view, std::string>, std::vector<Reached>> moments;
  std::deque<ServerCall> calls;
  std::string last_server_error;
  /// Each HOST or HOST:PORT that the program tried and failed to reach.
  std::set<std::string> missing_addresses;
  Assertions assertions;

  /// Whether an input request is in progress, or the last input request has failed.
  bool is_request_waiting = false;
  std::size_t requests_failed_in_row = 0;
  std::string request_failure;  // What happened to the last request, if it did not succeed.
  /// The inputs that received a non-success status below 500.
  std::set<std::size_t> refused_requests;

  std::vector<WrittenRecord> written;
  /// The records that the first fault-free run read before the program started.
  std::vector<WrittenRecord> written_before;
  std::optional<Error> unreadable_output;  // The last read of a query or a command has failed.
  std::size_t output_revision = 0;         // Increases whenever `output` is rebuilt.
  /// In a baseline, the outputs that are alternatives to the other outputs.
  std::set<std::string> dead_letter;
  Excuses excuses;

  InputTiming timing;  // The timing with which the input was written.
  std::vector<FedRecord> input;
  /// The offset after the last input record of each partition.
  std::map<std::string, std::int64_t> input_ends;
  std::vector<checkers::OutputRecord> output;
  std::vector<Time> output_times;  // The time of each output record, in ascending order.
  /// The records that the program has confirmed. Each entry holds an index into `starts` and the
  /// record's id.
  std::set<std::pair<std::size_t, std::string>> confirmed;
  Time began{};  // When the workload began.
  /// All input that must precede the program's start has been written.
  bool is_input_prepared = false;
  std::optional<Time> first_part_ended;  // When the first part of the default schedule ended.
  std::optional<Time> input_ended;
  Standstill longest_standstill;
  std::size_t records_sent = 0;
  bool has_finished = false;         // Whether every instance has exited by itself with status 0.
  bool has_committed_input = false;  // The program has committed all its input.
  bool has_fetched_input = false;    // The program has fetched all its input.
  /// Whether the harness ended the run while the program was still active.
  bool was_cut_short = false;
  /// The program is a producer that was still confirming records at the end.
  bool is_endless = false;
  bool was_cut_off = false;      // Whether the run had a network partition or a missing leader.
  bool is_removed = false;       // The harness has killed the program permanently.
  bool uses_security = false;    // The program has tried TLS or SASL.
  std::optional<Error> failure;  // This error is set if the program could not be run.
  // The following fields are set only in a baseline whose input has transactions or gaps. They
  // compare it with the baseline for plain input.
  std::vector<checkers::OutputRecord> output_from_aborted;
  /// Whether records are missing compared with plain input. If so, `output` holds the output for
  /// plain input, so that each run detects the loss.
  bool lacks_output = false;
  /// The output differs from the output for plain input, so the timing of a marker could change it.
  bool depends_on_offsets = false;
};

}  // namespace faultline::harness
