// WireProtocol: finds the requests and the responses in the bytes of one connection to a server.
// Pure.
//
// It only observes. Bytes that it cannot parse, such as TLS, yield no requests. It is used to place
// faults and to write explanations, and to see which input of a queue is still to be processed.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "app/model/queue_event.h"
#include "app/model/request_kind.h"
#include "app/model/server_kind.h"
#include "app/records/text.h"

namespace faultline::harness {

class TrafficCounter;

/// A reader gives up on a connection if an unfinished message exceeds this size.
inline constexpr std::size_t wire_message_bytes_max = 16 << 20;

struct WireRequest {
  const RequestKind* kind = nullptr;  // Null for request_kinds::other_request, which is no call.
  std::string text{};  // For example "INSERT INTO invoices VALUES ($1)". It has no credentials.
  std::string data{};  // The request's body, or its parameters as text.
  // For SQL: the request's last `executing_bytes` make the server execute it, and `bytes_after` of
  // the bytes that were just read follow it.
  std::size_t executing_bytes = 0;
  std::size_t bytes_after = 0;

  std::string key{};  // Its response has the same key. Responses without one arrive in order.
  bool is_one_way = false;
  bool blocks = false;  // The server responds only when it has a message, or after a timeout.
  std::vector<QueueEvent> events{};
  /// What a client needs to repeat a write to a queue. Redis: its words. AMQP: the exchange, the
  /// routing key, the encoded properties and the body. NATS: the subject, the headers and the body.
  std::vector<std::string> parts{};

  /// Names a transaction that can span connections, such as a multipart upload.
  std::string transaction{};
  struct Item {
    std::string text;
    std::string target{};  // Its index, if the items can have different ones.
  };
  /// A transaction of the protocol begins or ends with it.
  bool begins_group = false;
  bool ends_group = false;
  std::vector<Item> items{};  // The parts of a bulk request that can fail one by one.
  std::string shape{};        // See shape_of(). If empty, it follows from `text`.
  std::string prepared{};     // The SQL statement that it prepares.
};

struct WireResponse {
  std::string text{};  // For example "INSERT 0 1", or the error.
  bool is_error = false;
  bool has_changed_data = false;
  bool is_in_transaction = false;  // The request's changes still need a commit.

  std::string key{};
  bool is_pushed = false;  // No request has asked for it. With `data`, it delivers a message.
  std::optional<std::string> data{};
  std::vector<QueueEvent> events{};
  bool is_refusal = false;  // Over HTTP: the error says that the request has had no effect.
  unsigned http_status = 0;
  std::vector<std::size_t> failed_items{};  // Then `text` is the error of the first one.
};

/// Each function parses the next bytes in its direction, and returns the messages that they
/// complete.
class WireProtocol {
 public:
  virtual ~WireProtocol() = default;
  virtual std::vector<WireRequest> read_requests(std::string_view bytes) = 0;
  virtual std::vector<WireResponse> read_responses(std::string_view bytes) = 0;
  /// Returns what to send in place of a request's executing bytes, so that it fails with `error`.
  /// Requires: it is one of `sql_errors`.
  virtual std::string failing_request(std::string_view /*error*/, bool /*is_commit*/) const {
    return {};
  }

  /// The bytes of such a request are held back, so that refusing_request() can replace them.
  virtual bool has_partial_request() const { return false; }
  /// That is not possible if the client sends the rest only after the status 100.
  virtual bool awaits_continue() const { return false; }
  /// Returns what to send in place of the last request, so that these items fail and the server
  /// carries out the others. Without items, all of it fails. `error` is that of a fault, or empty
  /// for a refusal for good. Returns an empty string if the request cannot be replaced.
  virtual std::string refusing_request(const std::set<std::size_t>& /*items*/,
                                       std::string_view /*error*/) {
    return {};
  }
  /// Takes the server's bytes after such a request. Returns the response for the program, as soon
  /// as it is complete.
  virtual std::optional<std::string> refusing_response(std::string_view /*bytes*/) { return {}; }
  /// Returns a request for the number of rows that this session has changed, to be sent before the
  /// client's `next` bytes. Returns an empty string if that could disturb them.
  virtual std::string row_count_request(std::string_view /*next*/) const { return {}; }
  /// Removes the response to that request from the server's bytes. Returns: the count, or -1 after
  /// an error, or nothing if the response is not complete yet.
  virtual std::optional<std::int64_t> take_row_count(std::string& /*bytes*/) const { return {}; }

  /// Returns the body of an injected error over HTTP.
  virtual std::string error_body(unsigned /*status*/) const {
    return R"({"error": "injected by Faultline"})";
  }

  /// Returns the last bytes of a connection whose request with this key gets such an error.
  virtual std::string error_response(unsigned status, const std::string& key) const;

  /// Names what the client speaks, such as "TLS", if that is known to be another protocol.
  virtual std::string foreign_protocol() const { return {}; }

  /// Returns whether the reader also counts the writes and the queries, and not its connection.
  virtual bool counts_requests() const { return false; }
  /// If this is set, the reader tells it of each subscription and each message that arrives.
  TrafficCounter* traffic = nullptr;
  /// What one connection learns for the others to the same server, such as the name for an id.
  std::map<std::string, std::string>* learned = &learned_alone_;

 private:
  std::map<std::string, std::string> learned_alone_;
};

/// This suits ServerKind::make_wire.
template <class Reader>
std::unique_ptr<WireProtocol> make_reader(bool /*has_queues*/) {
  return std::make_unique<Reader>();
}

/// Returns `own` with the requests and the errors of any server over HTTP.
ServerKind http_server_kind(ServerKind own);

/// Returns the beginning that the keys of all records share: up to the first part with a digit.
std::string fixed_prefix_of(const std::string& path, std::string_view separators);

/// Returns whether a connection that begins with these bytes is one of TLS.
inline bool begins_tls(std::string_view bytes) { return bytes.starts_with("\x16\x03"); }

/// Takes values from the front of a message. After its end, all values are empty or zero.
class ParameterReader {
 public:
  explicit ParameterReader(std::string_view bytes) : rest_(bytes) {}

  bool is_at_end() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }
  std::string_view bytes(std::uint64_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::uint64_t big_endian(std::size_t count) {
    std::uint64_t value = 0;
    for (const char byte : bytes(count)) value = value << 8 | static_cast<std::uint8_t>(byte);
    return value;
  }
  std::uint64_t little_endian(std::size_t count) {
    std::string reversed(bytes(count));
    std::ranges::reverse(reversed);
    return ParameterReader(reversed).big_endian(count);
  }
  /// Takes a string that follows its length in one byte.
  std::string short_string() { return std::string(bytes(big_endian(1))); }

 private:
  std::string_view rest_;
};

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
