// The part of AppTrace that the readers of a program's connections write.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include "app/model/server_kind.h"
#include "app/model/step.h"
#include "app/trace/request_rows.h"
#include "app/trace/retries.h"
#include "app/trace/traffic.h"
#include "base/secret.h"

namespace faultline::harness {

class ServerLog;

/// An HTTP status means little without its request. Only masked output may have the result.
inline std::string with_request(const std::string& server_error, const Secret& request) {
  return request.empty() ? server_error : server_error + " for " + request.reveal();
}

/// A request with which the program commits input.
struct InputCommit {
  Time sent{};
  std::size_t start = 0;  // An index into ProcessTrace::starts.
  /// The number of input records that the program has committed so far, outside of transactions.
  std::size_t records = 0;
  const RequestKind* kind = nullptr;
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
  bool skips_bad_record = false;   // The broker gives up a record at which the program crashes.
  bool uses_security = false;      // The program has tried TLS or SASL.

  // These members are set at the end of the run.
  std::vector<std::string> unread_queues;  // They have input, and the program never asked for it.
  std::vector<Time> abandoned_sends;       // When each was last tried.
  std::vector<Time> rewinds;
  bool reads_aborted = false;  // It asks for the records of aborted transactions too.
  bool begins_at_end = false;  // It skipped input that was there before its start.
  /// A known bug of the client library, which no program can avoid, has stopped the consumer.
  bool is_stopped_by_library = false;
  std::string_view library_bug{};
  std::int64_t deliveries_max = INT64_MAX;  // Its server gives a message up after so many.
};

/// A request from the program to a server other than Kafka, a message that such a server pushes, or
/// a request that is part of the program's input.
struct ServerCall {
  std::size_t start = 0;              // An index into ProcessTrace::starts.
  std::string server{};               // The server's node. Empty for input over HTTP.
  const RequestKind* kind = nullptr;  // Null for an input request.
  std::string text{};
  std::string data{};  // Its parameters or its body, in readable form.
  /// The inputs whose ids the call contains. A commit has the inputs of its transaction.
  std::vector<std::size_t> inputs{};
  std::vector<std::size_t> returned{};  // The inputs whose ids its response contains.
  /// All calls of one transaction have the index of its first call in WireTrace::calls.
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
  const ServerKind* server_kind = nullptr;
  std::string request_line{};  // Over HTTP, `text` without masks. It is compared, and never shown.
  /// A bulk request can succeed although some of its items have failed. These are their inputs.
  std::vector<std::size_t> failed_inputs{};
  std::string item_error{};  // That of the first such item.
  std::string row{};         // Its key in WireTrace::rows.
  std::string response{};    // Its readable parts. Only a test with checks keeps them.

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
  std::string row{};                         // Its key in WireTrace::rows.
  std::vector<std::size_t> inputs{};         // The inputs whose ids the request contains.

  /// Returns the statement or the topics.
  std::string_view subject() const { return std::string_view(path).substr(0, path.find(" | ")); }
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

/// A kind of request at which the brokers close the connection.
struct UnsupportedRequest {
  std::string text;  // "Fetch version 3 (they support 4 to 18)"
  bool moves_data = false;
  Time first{};
  Time last{};
};

/// What Faultline itself has refused, replaced or defaulted. That may be why a program does not
/// work.
struct Interference {
  /// The key is the number of the request's kind. A supported version of it removes the entry.
  std::map<int, UnsupportedRequest> unsupported;
  std::set<std::string> default_responses;  // "GET /about"
  std::set<std::string> unreadable;         // "rabbitmq-0 in AMQP 1.0"
  std::set<std::string> url_variables;      // The variables that hold the URL of a database.
  /// The settings, as KEY=VALUE, that it has made for each object, such as "the share group 'a'".
  std::map<std::string, std::set<std::string>> settings;
};

/// Where an ErrorInjector could have given an error.
struct PossibleError {
  Time last{};                   // Within the first part of the input, if there is such a time.
  std::set<std::string> rows{};  // An empty name stands for any row.
};

struct WireTrace {
  /// Records that `probe` was reached. An empty `server` means any broker.
  void add_moment(const Probe& probe, const std::string& server, Reached reached) {
    moments[{probe.name, server}].push_back(reached);
  }

  /// The occurrences of each probe, keyed by probe name and server.
  std::map<std::pair<std::string_view, std::string>, std::vector<Reached>> moments;
  /// Unlike `moments`, these also have the requests that do no work.
  RequestRows rows;
  /// The rows of the queries that the database has seen change data (protocols/write_detector.h).
  std::set<std::string> writing_queries;
  bool detects_writes = false;
  std::optional<Time> last_restore;  // See restore_probe.
  std::deque<ServerCall> calls;
  /// The requests and the messages that a fault has held for so long, and has then delivered.
  std::map<RequestId, Duration> late_arrivals;
  std::vector<std::shared_ptr<ServerLog>> logs;  // One for each broker.
  std::vector<InputCommit> commits;
  std::string last_server_error;
  Secret last_failed_request;  // The HTTP request of that error. Its path may be a credential.
  /// The key is the server, the error, and the probe before the request, or empty for any request.
  std::map<std::tuple<std::string, std::string_view, std::string_view>, PossibleError>
      possible_errors;
  Retries retries;
  /// Each HOST or HOST:PORT that the program tried and failed to reach.
  std::set<std::string> missing_addresses;
  std::set<std::uint16_t> ports;    // The program has listened on them.
  std::set<std::string> libraries;  // Those that a fix may name (model/fix.h).
  Interference interference;
  Traffic traffic;
  ClientFacts client;
};

}  // namespace faultline::harness
