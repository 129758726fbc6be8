// The rows of the fault matrix (plan/matrix.h): all requests of a run, grouped by their shape. A
// request belongs to a row whether or not Faultline understands it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/model/request_kind.h"
#include "base/time.h"

namespace faultline::harness {

struct ServerKind;

struct RequestRow {
  const RequestKind* kind = nullptr;
  std::string server{};  // Empty for a broker.
  bool blocks = false;   // See WireRequest for this member and the next.
  bool is_one_way = false;

  /// When its two probes were reached. A pushed message has no `before`, and a poll that finds
  /// nothing has no `after`.
  std::vector<Time> before{};
  std::vector<Time> after{};
  /// Only a longer baseline has the request, when its program has been idle for this long.
  std::optional<Duration> idle_time{};
  bool opens_connections = false;  // It is sent on a new connection before any response has come.

  /// Only a provoked row has these, because the baseline shows them for the others.
  const ServerKind* server_kind = nullptr;
  std::vector<std::string> errors{};

  const std::vector<Time>& times(bool is_after) const { return is_after ? after : before; }
  const std::vector<Time>& times() const { return times(before.empty()); }
};

/// The key is the row's name, such as "postgres-0: INSERT invoices". A scenario's fault names it
/// with `request`.
using RequestRows = std::map<std::string, RequestRow>;

/// A row that a run with faults has, and its baseline does not. A worker sends it to the search.
struct ProvokedRow {
  std::string name{};
  std::string application{};
  std::string server{};
  std::vector<std::string> probes{};  // Those that it has reached.
  bool blocks = false;
  bool is_one_way = false;
  std::int64_t delay = 0;  // Nanoseconds on the program's clock from the first fault until it came.
  std::string server_kind{};
  std::vector<std::string> errors{};  // See WireTrace::possible_errors.
};

/// Returns the request without its values: "INSERT invoices", "PUT /users/*" or "XACK orders".
std::string shape_of(std::string_view text, bool is_sql);

/// Returns the name up to the end of its verb. Many rows with one verb differ only in their data.
std::string_view verb_of_row(std::string_view name);

}  // namespace faultline::harness
