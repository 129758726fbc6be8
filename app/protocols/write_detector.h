// Finds the queries that change data, such as SELECT add_invoice($1). Pure.
//
// Neither the text nor the response of such a query shows that. So in the first baseline, the
// database is asked how many rows the session has changed: once before the query, and again before
// the next request. The program never sees those responses. A database may reset its count at any
// time, so only a rise is evidence, and each row of the matrix is checked many times.
#pragma once

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

inline constexpr std::size_t write_checks_max = 200;  // For each row.

/// Follows one connection.
class WriteDetector {
 public:
  /// Adds the rows that write to `found`. Requires: both arguments outlive this object.
  WriteDetector(const WireProtocol& protocol, std::set<std::string>& found)
      : protocol_(protocol), found_(found) {}

  /// Call this for each write of the client. `can_ask` says whether a row_count_request() may
  /// precede it, and `query` is the row to check, or empty. Returns: whether to send that request.
  bool asks(bool can_ask, std::string query) {
    previous_ = std::exchange(current_, can_ask ? std::move(query) : "");
    if (!can_ask) previous_.clear();
    const bool has_question = !previous_.empty() || !current_.empty();
    is_waiting_ = is_waiting_ || has_question;
    return has_question;
  }

  bool is_waiting() const { return is_waiting_; }

  /// Takes the server's next bytes, and returns those for the program. Requires: is_waiting().
  std::string filter(std::string_view bytes) {
    received_ += bytes;
    const std::optional<std::int64_t> count = protocol_.take_row_count(received_);
    if (!count) return {};

    if (!previous_.empty() && count_ >= 0 && *count > count_) found_.insert(previous_);
    count_ = *count;
    is_waiting_ = false;
    return std::exchange(received_, {});
  }

 private:
  const WireProtocol& protocol_;
  std::set<std::string>& found_;

  std::string previous_;  // The query between the last two counts.
  std::string current_;
  std::int64_t count_ = -1;
  bool is_waiting_ = false;
  std::string received_;
};

}  // namespace faultline::harness
