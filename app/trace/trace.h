// AppTrace records what one application did in one run. The run fills it in, and all later steps
// only read it. It has a part for each of its writers.
//
// Times use the world's clock. The program's own clock is ahead of that by the skipped time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <functional>
#include "app/records/comparison.h"
#include "app/trace/file_trace.h"
#include "app/trace/input_schedule.h"
#include "app/trace/skipped_time.h"
#include "app/trace/system_trace.h"
#include "app/trace/turn.h"
#include "app/trace/wire_trace.h"
#include "harness/programs/assertions.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {

inline constexpr std::size_t output_records_max = 500'000;
inline Error too_much_output() {
  return {Errc::too_large,
          "the program writes more than 500,000 records in a run; give it less to do, or let it "
          "sleep between them"};
}

/// Where a broker has stored an input record. Only that broker's code interprets it.
struct Receipt {
  std::string queue;  // Empty if no broker has the record, as for a request.
  std::int64_t position = 0;
  /// The position is an offset, and a commit covers all earlier ones. Otherwise the program
  /// acknowledges each record by itself.
  bool is_offset = true;
};

struct FedRecord {
  Receipt receipt;
  std::string value;
  Time written{};
  std::vector<std::size_t> inputs{};  // The scenario's inputs whose ids the record contains.
  std::string channel{};              // The item of `reads`.
  bool is_acknowledged = false;  // At the end of the run, the broker will not deliver it again.
  std::optional<Time> first_acknowledged{};  // Up to a tenth of a second after the commit.
  bool is_truncated = false;  // The broker has lost it, and may give its position to another.
  /// At the end of the run, the broker has given it up, and a fault has taken one of its attempts.
  bool is_exhausted = false;

  bool is_request() const { return receipt.queue.empty(); }
  bool has_offset() const { return !is_request() && receipt.is_offset; }
};

/// Counts the input records that are in a broker. Always acknowledged <= delivered <= queued.
struct InputProgress {
  std::size_t queued = 0;
  std::size_t delivered = 0;  // A process that has not failed has them, or they are acknowledged.
  /// The broker will not deliver them again, because the program has committed or skipped them.
  std::size_t acknowledged = 0;
  std::size_t longest_backlog = 0;  // The most unacknowledged records in one queue.

  bool is_delivered() const { return delivered == queued; }
  bool is_acknowledged() const { return acknowledged == queued; }
};

/// The input that the harness sends as requests, statements or commands.
struct RequestProgress {
  /// A request is in progress, or the last one has failed. A failure during an outage counts
  /// neither here nor in the next member, because the program has rightly refused that request.
  bool is_waiting = false;
  std::size_t failed_in_row = 0;
  std::string last_failure;           // What happened to the last request, if it did not succeed.
  std::set<std::size_t> refused;      // The inputs that received a non-success status below 500.
  std::set<std::size_t> unconfirmed;  // The inputs that have not succeeded so far.
};

/// The faults that may rightly change a program's output, or block it. check/disturbance.h says
/// what is still compared.
struct Disturbance {
  /// The input that was copied into a bad record, or that a server refuses.
  std::optional<std::size_t> bad_input{};
  std::string bad_text{};    // For example "the bad record 7 of orders-0 (tombstone)".
  bool affects_key = false;  // The other inputs with its key may depend on it.
  std::string new_partition{};
  /// An instance was added to a program that the user tests with one, and that may rely on it.
  bool has_second_instance = false;
  /// The same, but the instance has neither read nor written. So it explains no other output.
  bool has_idle_instance = false;
  std::set<std::size_t> truncated{};  // See FedRecord::is_truncated.

  bool has_moved_input() const {
    return !new_partition.empty() || has_second_instance || !truncated.empty();
  }
  bool is_any() const { return bad_input || has_idle_instance || has_moved_input(); }
};

/// A period in which the program had work but made no progress, although its servers were
/// available.
struct Standstill {
  Time began{};
  Duration length{};  // On the program's own clock.
  std::optional<Time> ended{};
};

inline constexpr Duration outage_tick = 100ms;  // The run notes an outage this often.

/// A period in which a server was down or out of reach.
struct Outage {
  Time from{};
  Time to{};
  std::optional<std::string> server;  // Empty for the brokers, and unset if it is not known.
};

/// Receives what a run is waiting for, once in each simulated second. It may be empty.
using OnStatus = std::function<void(const std::string& status)>;

/// The run itself writes this part (run/applications.h).
struct RunTrace {
  void add_outage(Outage outage);

  Time began{};  // When the workload began.
  std::optional<Time> healed{};
  Time ended{};  // When the harness stopped waiting for the program.
  SkippedTime skipped;
  /// All applications of a run share this.
  std::shared_ptr<SystemTrace> system = std::make_shared<SystemTrace>();
  std::vector<TurnTrace> turns;  // The index is the turn. Only a batch has them.
  bool is_catching_up = false;   // The fault of a turn is over, and the next has not begun.
  std::vector<Time> rests;       // When its timers began to be held back (check/coalescing.h).
  std::vector<Outage> outages;
  /// The ticks at which a node was paused, by its name. As in Outage::server, the name is empty for
  /// the brokers, which may also throttle. It is unset if a fault held back some message.
  std::map<std::optional<std::string>, std::set<Time>> slowed;
  /// The time of each SIGTERM after which some server could not serve.
  std::set<Time> disrupted_stops;
  Disturbance disturbance;  // It is the same for all applications of a run.
  InputProgress progress;
  bool has_finished = false;  // Every instance has exited by itself with status 0.
};

/// Any component of the run may write this part.
struct ProblemTrace {
  std::optional<Error> failure;  // This error is set if the program could not be run.
  /// The ids of the faults that have begun, and then found no record to which they apply.
  std::set<std::string> idle_faults;
};

/// ProgressMonitor writes this part (check/progress.h).
struct ProgressTrace {
  /// A time in which the program could not be served counts as progress.
  Time last_progress{};
  Standstill longest_standstill;
  Duration longest_delay{};         // The longest standstill that has ended.
  Duration longest_backlog_time{};  // The longest time for which some input was always waiting.
};

/// The first line of its form in which the program has reported an error.
struct ErrorLine {
  std::string text;
  std::string form;  // The text without its numbers.
  bool follows_fault = false;
};

/// Instances writes this part (run/instances.h).
struct ProcessTrace {
  /// Returns the index of the last process that began until then.
  std::size_t start_at(Time at) const;

  std::deque<ProgramStart> starts;
  /// The processes that got a SIGTERM which is the only fault of its run or its turn, as indices
  /// into `starts`.
  std::vector<std::size_t> mere_stops;
  bool was_preempted = false;  // See MachineNotes for this member and the next.
  std::uint64_t start_calls = 0;
  std::set<std::string> opened_files;  // See MachineNotes::read_paths.
  Assertions assertions;
  std::vector<ErrorLine> error_lines;
  /// The records that the program has confirmed. Each entry holds an index into `starts` and the
  /// record's id.
  std::set<std::pair<std::size_t, std::string>> confirmed;
  /// When each id was first confirmed, and by which process.
  std::map<std::string, std::pair<Time, std::size_t>> first_confirmations;
  Time last_confirmation{};
};

/// The feeder and the writers of the input write this part (run/feeder.h).
struct InputTrace {
  /// Returns the input from which an output record was made, if the output quotes that input.
  const FedRecord* source_of(const checkers::OutputRecord& record) const;

  InputTiming timing;  // The timing with which the input was written.
  std::vector<FedRecord> input;
  std::optional<Time> first_part_ended;  // When the first part of the default schedule ended.
  std::optional<Time> input_ended;
  RequestProgress requests;
};

/// OutputReader writes this part (run/output_reader.h).
struct OutputTrace {
  explicit OutputTrace(Identity of_records) : identity(std::move(of_records)) {}

  void add_written(WrittenRecord record);
  /// Stores a new result of a query. Returns: whether it differs from the previous result.
  bool replace_written(const std::string& of_output, std::vector<WrittenRecord> records);
  /// Rebuilds `output` from `written`.
  void identify_anew(const Identity& other);
  Time last_output() const { return output_times.empty() ? Time{} : output_times.back(); }

  Identity identity;
  std::vector<WrittenRecord> written;
  std::vector<checkers::OutputRecord> output;  // `written`, as `identity` sees it.
  std::vector<Time> output_times;              // One for each of `output`, in ascending order.
  std::size_t output_revision = 0;             // Increases whenever `output` is rebuilt.
  Time output_read_until = no_deadline;        // The streams have no earlier record that is unread.
  std::optional<Error> unreadable_output;      // The last read of a query or a command has failed.
  /// Only the first baseline has the rows from before the program's start, and generated columns.
  std::vector<WrittenRecord> written_before;
  std::map<std::string, GeneratedColumns> generated;  // The key is the output.
};

/// A function takes the one part that it needs, or a TraceView of a few. Only the owner of a trace
/// may write all of it.
struct AppTrace : RunTrace,
                  ProblemTrace,
                  ProgressTrace,
                  ProcessTrace,
                  InputTrace,
                  OutputTrace,
                  WireTrace,
                  FileTrace {
  explicit AppTrace(Identity of_records) : OutputTrace(std::move(of_records)) {}

  Time last_input() const { return input.empty() ? began : input.back().written; }
  /// Returns when the program last started, received input or wrote output, or the faults ended.
  Time last_activity() const;
};

}  // namespace faultline::harness
