// WireProtocol: finds the requests and the responses in the bytes of one connection to a server.
// Pure.
//
// It only observes. Bytes that it cannot parse, such as TLS, yield no requests. It is used only to
// place faults and to write explanations, so no verdict depends on it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>
#include "harness/programs/application/protocols/sql_errors.h"
#include "harness/programs/application/records/text.h"
#include "harness/programs/application/trace/request_kind.h"
#include "harness/programs/program.h"

namespace faultline::harness {

/// A reader gives up on a connection if an unfinished message exceeds this size.
inline constexpr std::size_t wire_message_bytes_max = 16 << 20;

struct WireRequest {
  const RequestKind* kind = nullptr;  // Null if faults cannot target the request, as for a login.
  std::string text{};  // For example "INSERT INTO invoices VALUES ($1)". It has no credentials.
  std::string data{};  // The request's body, or its parameters as text.
  // For SQL: the request's last `executing_bytes` make the server execute it, and `bytes_after` of
  // the bytes that were just read follow it.
  std::size_t executing_bytes = 0;
  std::size_t bytes_after = 0;
};

struct WireResponse {
  std::string text{};  // For example "INSERT 0 1", or the error.
  bool is_error = false;
  bool has_changed_data = false;
  bool is_in_transaction = false;  // The request's changes still need a commit.
};

/// Each function parses the next bytes in its direction, and returns the messages that they
/// complete. Each request has one response, and responses arrive in request order.
class WireProtocol {
 public:
  virtual ~WireProtocol() = default;
  virtual std::vector<WireRequest> read_requests(std::string_view bytes) = 0;
  virtual std::vector<WireResponse> read_responses(std::string_view bytes) = 0;
  /// Returns what to send in place of a request's executing bytes, so that it fails with `error`.
  virtual std::string failing_request(const SqlError& /*error*/, bool /*is_commit*/) const {
    return {};
  }
};

std::unique_ptr<WireProtocol> make_wire_protocol(Protocol protocol);
std::unique_ptr<WireProtocol> make_postgres_protocol();
std::unique_ptr<WireProtocol> make_mysql_protocol();
std::unique_ptr<WireProtocol> make_redis_protocol();

/// Classifies SQL text. If it has several statements, a commit outranks a write, and a write
/// outranks a read. Returns nullptr for BEGIN, SET and similar statements.
const RequestKind* kind_of_sql(std::string_view statements);

/// Returns the values of a Bind message of PostgreSQL, separated by commas. `rest` begins with the
/// number of format codes. `types` has the OIDs that Parse has stated, if any.
std::string postgres_parameters(std::string_view rest, std::span<const std::uint32_t> types);
/// The same for COM_STMT_EXECUTE of MySQL. `rest` begins with the bitmap of nulls. A client sends
/// the types only when they change, so `types` keeps them for the next call.
std::string mysql_parameters(std::string_view rest, std::size_t count, std::string& types);

/// Buffers the bytes of one direction until they form a whole message.
class MessageBuffer {
 public:
  void add(std::string_view bytes);
  std::string_view unread() const { return std::string_view(bytes_).substr(read_); }
  /// The result is valid until the next add(). Requires: at least `count` bytes are unread.
  std::string_view take(std::size_t count);
  /// Drops all bytes, now and later.
  void give_up();

 private:
  std::string bytes_;
  std::size_t read_ = 0;
  bool has_given_up_ = false;
};

}  // namespace faultline::harness
