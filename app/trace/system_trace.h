// SystemTrace has what belongs to no single application of a run: the requests of the clients, and
// the results of the checks. Times use the world's clock.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/trace/skipped_time.h"

namespace faultline::harness {

struct ClientRequest {
  enum class Outcome : std::uint8_t {
    open,  // Nobody knows whether it has taken effect.
    confirmed,
    refused,
  };

  std::string client{};
  std::string server{};  // Its node, if that is known.
  std::string text{};    // "POST /orders"
  std::string body{};
  std::string id{};  // That of a generated record, or the value that a client has printed.
  bool is_read = false;
  Time sent{};

  Outcome outcome = Outcome::open;
  std::optional<Time> ended{};
  std::string status{};      // "status 201"
  unsigned http_status = 0;  // 0 without a response over HTTP.
  std::string response{};
};

/// The last result of a check. The first violation of one that must always hold stays.
struct CheckResult {
  std::vector<std::string> violations{};
  std::string failure{};  // Why it could not run.
  Time at{};
  bool is_final = false;  // No later state of the system can make up for it.
  std::uint64_t runs = 0;
  std::uint64_t skipped = 0;

  bool holds() const { return violations.empty() && failure.empty(); }
};

struct SystemTrace {
  /// Reads count only if there is nothing else, because a health check tests nothing.
  bool has_confirmed_request() const;
  /// Returns the kinds of request, from this index on, of which none was served. A refusal is a
  /// service too, because earlier clients may have used the stock up.
  std::set<std::string> unserved_since(std::size_t first) const;
  bool has_violation() const;

  bool has_checks = false;
  std::optional<Time> began;        // When it was prepared, and the input could begin.
  std::optional<Time> input_ended;  // And the faults too.
  SkippedTime skipped;
  /// When each kind of write or delivery last moved data. The keys are only compared.
  std::map<std::string, Time> transfers;

  std::string prepare_failure;
  bool cannot_be_prepared = false;  // Its repetitions have failed too.
  std::deque<ClientRequest> requests;
  std::int64_t clients_started = 0;
  std::int64_t clients_stopped = 0;  // These have not ended by themselves.
  std::string client_failure;        // Of the first client that has ended with an error.
  /// The kinds of request that the last clients have tried in vain, and for how long. A run with
  /// faults has only those that its baseline has served.
  std::set<std::string> unserved;
  Duration unserved_for{};

  std::map<std::string, CheckResult> checks;  // The key is the name.
  Time ended{};                               // When the checks last ran.
  bool has_settled = false;
};

/// Returns a line of JSON for each request. docs/guides/applications/systems.md has the format.
std::string history_lines(const SystemTrace& trace);

/// Replaces {{confirmed}}, {{refused}} and {{open}} by subqueries of SQL with the ids of those
/// requests. Returns nothing if the query has such a placeholder, and in the end no request has an
/// id.
std::optional<std::string> with_request_ids(std::string query, const SystemTrace& trace);

/// Adds a line of a history that `client` has printed, as in docs/guides/testing/servers.md.
/// Ignores any other line.
void add_printed_operation(SystemTrace& trace, const std::string& client, std::string_view line,
                           Time now);

}  // namespace faultline::harness
