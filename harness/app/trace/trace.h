// AppTrace records what one application did in one run. The run fills it in, and all later steps
// only read it. It knows no protocol: a broker keeps its own log in `broker_logs`, and sums it up
// in `progress` and `client`.
//
// Times use the world's clock. The program's own clock is ahead of that by the skipped time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/probe.h"
#include "harness/app/records/comparison.h"
#include "harness/app/trace/assertions.h"
#include "harness/app/trace/input_schedule.h"
#include "harness/app/trace/request_kind.h"
#include "harness/app/trace/retries.h"
#include "harness/app/trace/skipped_time.h"
#include "harness/app/trace/turn.h"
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
  bool is_acknowledged = false;  // At the end of the run, the broker will not deliver it again.
  std::optional<Time> first_acknowledged{};  // Up to a tenth of a second after the commit.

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

/// A request with which the program commits input.
struct InputCommit {
  Time sent{};
  std::size_t start = 0;  // An index into AppTrace::starts.
  /// The number of input records that the program has committed so far, outside of transactions.
  std::size_t records = 0;
  const RequestKind* kind = nullptr;
};

/// The input that the harness sends as requests, statements or commands.
struct RequestProgress {
  bool is_waiting = false;  // A request is in progress, or the last one has failed.
  std::size_t failed_in_row = 0;
  std::string last_failure;           // What happened to the last request, if it did not succeed.
  std::set<std::size_t> refused;      // The inputs that received a non-success status below 500.
  std::set<std::size_t> unconfirmed;  // The inputs that have not succeeded so far.
};

/// The longest timeouts in the program's requests. A timeout is 0 if no request specified it.
struct ClientTimeouts {
  Duration session{};
  Duration rebalance{};
  Duration transaction{};
  Duration redelivery{};  // A queue takes its messages back from a client that is silent so long.
  bool has_request_timeout = false;
  Duration shortest = Duration::max();  // Of all session, rebalance and request timeouts.

  /// For a KIP-848 member the brokers set the session timeout, so this falls back to their default.
  Duration session_or_default() const { return session > Duration{} ? session : 45s; }
};

/// What the traffic to the brokers shows about the program's clients.
struct ClientFacts {
  ClientTimeouts timeouts;
  std::optional<Time> first_delivery{};
  Time last_transfer{};            // When the program last sent or received records.
  bool may_send_again = false;     // A running process has sent records that were not acknowledged.
  bool awaits_redelivery = false;  // A queue has input that a timer may deliver again.
  bool uses_security = false;      // The program has tried TLS or SASL.

  // These members are set at the end of the run.
  std::vector<std::string> unread_queues;  // They have input, and the program never asked for it.
  std::vector<Time> abandoned_sends;       // When each was last tried.
  std::vector<Time> rewinds;
  bool reads_aborted = false;  // It asks for the records of aborted transactions too.
  bool begins_at_end = false;  // It skipped input that was there before its start.
  /// A known bug of the client library, which no program can avoid, has stopped the consumer.
  bool is_stopped_by_library = false;
};

/// A broker's own record of the program's requests.
class BrokerLog {
 public:
  virtual ~BrokerLog() = default;
};

/// A request from the program to a server other than Kafka, a message that such a server pushes, or
/// a request that is part of the program's input.
struct ServerCall {
  std::size_t start = 0;              // An index into AppTrace::starts.
  std::string server{};               // The server's node. Empty for input over HTTP.
  const RequestKind* kind = nullptr;  // Null for an input request.
  std::string text{};
  std::string data{};  // Its parameters or its body, in readable form.
  /// The inputs whose ids the call contains. A commit has the inputs of its transaction.
  std::vector<std::size_t> inputs{};
  std::vector<std::size_t> returned{};  // The inputs whose ids its response contains.
  /// All calls of one transaction have the index of its first call in AppTrace::calls.
  std::size_t transaction = 0;
  std::uint64_t occurrence = 0;  // See Reached.
  Time sent{};
  std::optional<Time> responded{};  // When the program received the response.
  std::string error{};
  bool has_left = false;
  /// The call succeeded and needs no commit, whether or not the program knows that.
  bool has_taken_effect = false;
  bool has_changed_data = false;  // The response says so. The change may still need a commit.
  bool is_idle = false;           // The call changed nothing and contains no id.
  bool is_one_way = false;        // It has no response, so `responded` is when it has left.
  bool handles_input = false;     // It delivers, keeps or acknowledges a message of the input.
  Protocol protocol = Protocol::tcp;
  std::string request_line{};  // Over HTTP, `text` without masks. It is compared, and never shown.
  /// A bulk request can succeed although some of its items have failed. These are their inputs.
  std::vector<std::size_t> failed_inputs{};
  std::string item_error{};  // That of the first such item.

  /// Returns whether the call may write output.
  bool is_write() const {
    return kind != nullptr && kind->purpose == Purpose::write && kind != &request_kinds::ack &&
           !handles_input;
  }
};

/// What the traffic shows about the path on which a program has sent a request. The texts are only
/// compared.
struct RequestContext {
  /// For a write or a lookup: its statement or topics, the last request that moved data, and
  /// whether a pause lies between them, as before the flush of a timer.
  std::string path{};
  bool is_restarted = false;
  bool is_terminating = false;
  const RequestKind* last_failed = nullptr;  // The last request of the process that has failed.
  bool was_refused = false;                  // That request got an error, and not silence.
};

/// One occurrence of a probe, at time `at`. It triggers the faults that were armed between
/// `previous` and `at`.
struct Reached {
  Time at{};
  Time previous{};
  std::uint64_t occurrence = 0;  // How often the applications had reached this probe before.
  RequestContext context{};
  std::int32_t server_id = 0;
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

  bool has_moved_input() const { return !new_partition.empty() || has_second_instance; }
  bool is_any() const { return bad_input || has_moved_input(); }
};

/// A period in which the program had work but made no progress, although the cluster was available.
struct Standstill {
  Time began{};
  Duration length{};  // On the program's own clock.
  std::optional<Time> ended{};
};

/// What Faultline itself has refused, replaced or defaulted. That may be why a program does not
/// work.
struct Interference {
  std::set<std::string> refused_versions;   // "Fetch version 3 (the oldest is 4)"
  std::set<std::string> default_responses;  // "GET /about"
  std::set<std::string> unreadable;         // "rabbitmq-0 in AMQP 1.0"
  std::set<std::string> url_variables;      // The variables that hold the URL of a database.
};

struct AppTrace {
  explicit AppTrace(Identity of_records) : identity(std::move(of_records)) {}

  void add_written(WrittenRecord record);
  /// Stores a new result of a query. Returns: whether it differs from the previous result.
  bool replace_written(const std::string& of_output, std::vector<WrittenRecord> records);
  /// Rebuilds `output` from `written`.
  void identify_anew(const Identity& other);
  /// Records that `probe` was reached. An empty `server` means any broker.
  void add_moment(const Probe& probe, const std::string& server, Reached reached) {
    moments[{probe.name, server}].push_back(reached);
  }

  Time last_output() const { return output_times.empty() ? Time{} : output_times.back(); }
  Time last_input() const { return input.empty() ? began : input.back().written; }
  /// Returns when the program last started, received input or wrote output, or the faults ended.
  Time last_activity() const;

  void add_outage(Time from, Time to);
  bool has_outage_between(Time from, Time to) const;

  // --- time ---
  Time began{};  // When the workload began.
  std::optional<Time> healed{};
  Time ended{};  // When the harness stopped waiting for the program.
  SkippedTime skipped;
  /// See check/progress.h. A time in which the program could not be served counts as progress.
  Time last_progress{};
  Standstill longest_standstill;
  Duration longest_delay{};         // The longest standstill that has ended.
  Duration longest_backlog_time{};  // The longest time for which some input was always waiting.
  std::vector<TurnTrace> turns;     // The index is the turn. Only a batch has them.
  bool is_catching_up = false;      // The fault of a turn is over, and the next has not begun.
  std::vector<Time> rests;          // When its timers began to be held back (check/coalescing.h).

  // --- processes ---
  std::deque<ProgramStart> starts;
  /// The time of each SIGTERM after which some server could not serve.
  std::set<Time> disrupted_stops;
  bool has_finished = false;   // Every instance has exited by itself with status 0.
  bool was_preempted = false;  // See MachineNotes for this member and the next.
  std::uint64_t start_calls = 0;
  Assertions assertions;
  std::optional<Error> failure;  // This error is set if the program could not be run.

  // --- input ---
  InputTiming timing;  // The timing with which the input was written.
  std::vector<FedRecord> input;
  std::optional<Time> first_part_ended;  // When the first part of the default schedule ended.
  std::optional<Time> input_ended;
  InputProgress progress;
  std::vector<InputCommit> commits;
  RequestProgress requests;

  // --- output ---
  Identity identity;
  std::vector<WrittenRecord> written;
  std::vector<checkers::OutputRecord> output;  // `written`, as `identity` sees it.
  std::vector<Time> output_times;              // One for each of `output`, in ascending order.
  std::size_t output_revision = 0;             // Increases whenever `output` is rebuilt.
  Time output_read_until = no_deadline;        // The streams have no earlier record that is unread.
  std::optional<Error> unreadable_output;      // The last read of a query or a command has failed.
  /// The records that the program has confirmed. Each entry holds an index into `starts` and the
  /// record's id.
  std::set<std::pair<std::size_t, std::string>> confirmed;
  /// When each id was first confirmed, and by which process.
  std::map<std::string, std::pair<Time, std::size_t>> first_confirmations;
  Time last_confirmation{};
  /// Only the first baseline has the rows from before the program's start, and generated columns.
  std::vector<WrittenRecord> written_before;
  std::map<std::string, GeneratedColumns> generated;  // The key is the output.

  // --- requests ---
  /// The occurrences of each probe, keyed by probe name and server.
  std::map<std::pair<std::string_view, std::string>, std::vector<Reached>> moments;
  std::optional<Time> last_restore;  // See restore_probe.
  std::deque<ServerCall> calls;
  std::string last_server_error;
  Retries retries;
  /// Each HOST or HOST:PORT that the program tried and failed to reach.
  std::set<std::string> missing_addresses;
  /// The periods in which a broker or a server was down or out of reach.
  std::vector<std::pair<Time, Time>> outages;
  Interference interference;
  Disturbance disturbance;  // It is the same for all applications of a run.
  /// The ids of the faults that have begun, and then found no record to which they apply.
  std::set<std::string> idle_faults;
  ClientFacts client;
  std::vector<std::shared_ptr<BrokerLog>> broker_logs;
};

}  // namespace faultline::harness
