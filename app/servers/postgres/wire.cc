// Parses version 3 of PostgreSQL's protocol (see the chapter "Frontend/Backend Protocol" of its
// manual).
//
// A request is a Query, or all messages up to a Sync. Its response ends with ReadyForQuery.
#include <fmt/format.h>

#include <map>
#include <optional>
#include <utility>
#include "app/protocols/sql.h"
#include "base/bytes.h"
#include "base/endian.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

// A numeric has digits of base 10,000. The first one is multiplied by 10,000 to the power `weight`.
std::string numeric_text(std::string_view value) {
  constexpr std::int64_t digits_max = 32;
  constexpr std::uint64_t minus = 0x4000;
  ParameterReader reader(value);
  reader.bytes(2);  // The number of digits. The missing ones are zero.
  const std::int64_t weight = with_sign(reader.big_endian(2), 2);
  const std::uint64_t sign = reader.big_endian(2);
  const std::uint64_t scale = reader.big_endian(2);
  if (std::abs(weight) > digits_max || scale > 4 * digits_max || (sign != 0 && sign != minus))
    return std::string(value);

  std::string text =
      fmt::format("{}{}", sign == minus ? "-" : "", weight < 0 ? 0 : reader.big_endian(2));
  for (std::int64_t digit = 0; digit < weight; ++digit)
    text += fmt::format("{:04}", reader.big_endian(2));
  std::string fraction(4 * static_cast<std::size_t>(std::max<std::int64_t>(-weight - 1, 0)), '0');
  while (fraction.size() < scale) fraction += fmt::format("{:04}", reader.big_endian(2));
  return scale == 0 ? text : text + "." + fraction.substr(0, scale);
}

std::string postgres_binary_text(std::string_view value, std::uint32_t type) {
  constexpr std::uint32_t unstated = 0, boolean = 16, int8 = 20, int2 = 21, int4 = 23, float4 = 700,
                          float8 = 701, numeric = 1700, uuid = 2950;
  // A client may let the server infer the type. A value that is not text then shows it by its size.
  if (type == unstated &&
      std::ranges::any_of(value, [](char byte) { return static_cast<signed char>(byte) < ' '; }))
    type = value.size() == 16 ? uuid : int8;

  ParameterReader reader(value);
  const std::size_t size = value.size();
  if ((type == int2 || type == int4 || type == int8) && (size == 2 || size == 4 || size == 8))
    return std::to_string(with_sign(reader.big_endian(size), size));
  if ((type == float4 && size == 4) || (type == float8 && size == 8))
    return floating_point_text(reader.big_endian(size), size);
  if (type == boolean && size == 1) return value.front() != 0 ? "true" : "false";
  if (type == numeric) return numeric_text(value);
  if (type != uuid || size != 16) return std::string(value);

  std::vector<std::string> groups;
  for (const unsigned bytes : {4u, 2u, 2u, 2u, 6u})
    groups.push_back(fmt::format("{:0{}x}", reader.big_endian(bytes), 2 * bytes));
  return fmt::format("{}", fmt::join(groups, "-"));
}

/// Returns the values of a Bind message, separated by commas. `rest` begins with the number of
/// format codes. `types` has the OIDs that Parse has stated, if any.
std::string postgres_parameters(std::string_view rest, std::span<const std::uint32_t> types) {
  constexpr std::uint64_t null_length = 0xffff'ffff;
  ParameterReader reader(rest);
  const std::string_view formats = reader.bytes(2 * reader.big_endian(2));
  const std::uint64_t count = reader.big_endian(2);

  std::vector<std::string> values;
  for (std::size_t index = 0; index < count && !reader.is_at_end(); ++index) {
    // A single format code applies to all parameters.
    const std::size_t format = formats.size() == 2 ? 1 : 2 * index + 1;
    const bool is_binary = format < formats.size() && formats[format] == 1;
    const std::uint64_t length = reader.big_endian(4);
    const std::string_view value = length == null_length ? "NULL" : reader.bytes(length);
    values.push_back(is_binary && length != null_length
                         ? postgres_binary_text(value, index < types.size() ? types[index] : 0)
                         : std::string(value));
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

class PostgresProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    from_client_.add(bytes);
    while (const std::optional<Message> message = next_message(from_client_, has_started_)) {
      count_executing_bytes(*message);
      request_.bytes_after = from_client_.unread().size();
      const bool ends_request =
          has_started_ ? read_from_client(*message) : read_startup(message->body);
      is_between_requests_ = ends_request;
      if (!ends_request) continue;

      request_.kind = kind_of_sql(request_.text);
      if (request_.text.empty()) request_.shape = "PREPARE";
      requests.push_back(std::exchange(request_, {}));
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    from_server_.add(bytes);
    // "N" means that the server declines encryption. Otherwise the traffic cannot be parsed.
    if (std::exchange(has_asked_for_encryption_, false) && from_server_.take(1) != "N") {
      from_client_.give_up();
      from_server_.give_up();
    }

    std::vector<WireResponse> responses;
    while (const std::optional<Message> message = next_message(from_server_, true)) {
      if (read_from_server(*message)) responses.push_back(std::exchange(response_, {}));
    }
    return responses;
  }

  // A Query may follow Parse and Bind in place of Execute and Sync, and ends in ReadyForQuery too.
  // Source: "PostgreSQL Error Codes" in its manual.
  std::string failing_request(std::string_view error, bool is_commit) const override {
    static const std::map<std::string_view, std::pair<const char*, const char*>> errors{
        {"deadlock", {"40P01", "deadlock detected"}},
        {"serialization_failure", {"40001", "could not serialize access due to concurrent update"}},
        {"read_only", {"25006", "cannot execute this statement in a read-only transaction"}},
        {"check_violation", {"23514", "new row violates a check constraint"}}};
    const auto [state, message] = errors.at(error);
    const std::string query =
        fmt::format("{}DO $$BEGIN RAISE EXCEPTION USING ERRCODE = '{}', MESSAGE = '{}'; END$$",
                    is_commit ? "ROLLBACK; " : "", state, message) +
        '\0';
    return message_of('Q', query);
  }

  // A Query would destroy the client's unnamed statement, so this one has a name. The counters are
  // those of pg_stat_xact_user_tables, and keep the changes that the session has not reported yet.
  std::string row_count_request(std::string_view next) const override {
    if (!is_between_requests_ || !from_client_.unread().empty() || !from_server_.unread().empty() ||
        has_failed_transaction_ || next.starts_with('X'))
      return {};
    const std::string query =
        "select sum(pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid) + "
        "pg_stat_get_xact_tuples_deleted(oid)) from pg_catalog.pg_class "
        "where oid >= 16384 and relkind = 'r' and relpersistence <> 't'";
    const auto zeros = [](std::size_t count) { return std::string(count, '\0'); };
    const std::string name = "faultline" + zeros(1);
    return message_of('P', name + query + zeros(3)) + message_of('B', name + name + zeros(6)) +
           message_of('E', name + zeros(4)) + message_of('C', "P" + name) +
           message_of('C', "S" + name) + message_of('S', "");
  }

  std::optional<std::int64_t> take_row_count(std::string& bytes) const override {
    constexpr std::size_t value_offset = 6;
    MessageBuffer buffer;
    buffer.add(bytes);
    std::int64_t count = -1;
    std::string for_client;  // A notification or a new setting can come at any time.
    while (const std::optional<Message> message = next_message(buffer, true)) {
      const auto [type, body] = *message;
      if (type == 'A' || type == 'S') for_client += message_of(type, body);
      if (type == 'D' && body.size() > value_offset)
        count = integer_value<std::int64_t>(body.substr(value_offset)).value_or(-1);
      if (type != 'Z') continue;
      bytes = for_client + std::string(buffer.unread());
      return count;
    }
    return std::nullopt;
  }

 private:
  static constexpr std::size_t length_bytes = 4;
  static constexpr std::size_t statements_max = 10'000;
  static constexpr std::size_t statement_bytes_max = 4096;

  struct Statement {
    std::string text;
    std::vector<std::uint32_t> types{};  // The OIDs of its parameters.
  };

  struct Message {
    char type;
    std::string_view body;
  };

  static std::optional<Message> next_message(MessageBuffer& buffer, bool has_type) {
    const std::size_t type_bytes = has_type ? 1 : 0;
    const std::string_view unread = buffer.unread();
    if (unread.size() < type_bytes + length_bytes) return std::nullopt;

    const std::size_t length = load_be<std::uint32_t>(as_bytes(unread).data() + type_bytes);
    if (length < length_bytes) buffer.give_up();
    if (length < length_bytes || unread.size() < type_bytes + length) return std::nullopt;
    return Message{unread.front(),
                   buffer.take(type_bytes + length).substr(type_bytes + length_bytes)};
  }

  static std::string message_of(char type, std::string_view body) {
    std::array<std::uint8_t, length_bytes> length{};
    store_be(length.data(), static_cast<std::uint32_t>(length_bytes + body.size()));
    return type + std::string(as_text(length)) + std::string(body);
  }

  static std::string take_string(std::string_view& body) {
    const std::string_view text = body.substr(0, body.find('\0'));
    body.remove_prefix(std::min(text.size() + 1, body.size()));
    return std::string(text);
  }

  // SSLRequest and GSSENCRequest have only a code, and the server responds with one byte.
  bool read_startup(std::string_view body) {
    has_asked_for_encryption_ = body.size() == length_bytes;
    has_started_ = !has_asked_for_encryption_;
    if (has_started_) request_.text = "login";
    return has_started_;
  }

  // After an error the server skips all messages up to a Sync, and a failing request has none. So
  // no message that could fail may precede it: it replaces the first statement of a batch, and is
  // not used in a transaction that has failed.
  void count_executing_bytes(const Message& message) {
    const bool counts = request_.executing_bytes > 0 || message.type == 'Q' ||
                        (message.type == 'E' && kind_of_sql(request_.text) != nullptr);
    if (!has_failed_transaction_ && counts)
      request_.executing_bytes += 1 + length_bytes + message.body.size();
  }

  // Handles Query, Parse, Bind, Sync and FunctionCall. Returns whether the message ends a request.
  bool read_from_client(Message message) {
    switch (message.type) {
      case 'Q': request_.text = take_string(message.body); return true;
      case 'P': read_parse(message.body); return false;
      case 'B': read_bind(message.body); return false;
      default: return message.type == 'S' || message.type == 'F';
    }
  }

  void read_parse(std::string_view body) {
    if (statements_.size() >= statements_max) statements_.clear();
    Statement& statement = statements_[take_string(body).substr(0, statement_bytes_max)];
    statement = {take_string(body).substr(0, statement_bytes_max)};
    request_.prepared = statement.text;
    body = body.substr(0, statement_bytes_max);
    for (std::size_t at = 2; at + length_bytes <= body.size(); at += length_bytes)
      statement.types.push_back(load_be<std::uint32_t>(as_bytes(body).data() + at));
  }

  // Adds the bound statement and its parameters to the request. A batch binds one statement many
  // times, but its text is added only once.
  void read_bind(std::string_view body) {
    take_string(body);
    const auto statement = statements_.find(take_string(body));
    if (statement == statements_.end() ||
        request_.text.size() + request_.data.size() > wire_message_bytes_max)
      return;

    if (!request_.text.ends_with(statement->second.text))
      request_.text += (request_.text.empty() ? "" : "; ") + statement->second.text;
    const std::string values = postgres_parameters(body, statement->second.types);
    request_.data += (request_.data.empty() || values.empty() ? "" : "; ") + values;
  }

  // Handles ErrorResponse, ReadyForQuery and CommandComplete. Returns whether the message ends a
  // response.
  bool read_from_server(Message message) {
    if (message.type == 'E') return read_error(message.body);
    if (message.type == 'Z') response_.is_in_transaction = message.body != "I";
    if (message.type == 'Z') has_failed_transaction_ = message.body == "E";
    if (message.type != 'C' || response_.is_error) return message.type == 'Z';

    response_.text = take_string(message.body);
    const bool is_write = kind_of_sql(response_.text) == &request_kinds::sql_write;
    if (is_write && !response_.text.ends_with(" 0")) response_.has_changed_data = true;
    return false;
  }

  /// Returns: whether the server closes the connection, and so sends no ReadyForQuery.
  bool read_error(std::string_view body) {
    bool is_fatal = false;
    response_.is_error = true;
    while (!body.empty()) {
      const std::string field = take_string(body);
      if (field.starts_with('M')) response_.text = field.substr(1);
      if (field == "VFATAL") is_fatal = true;
    }
    return is_fatal;
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
  // The prepared statements, by name.
  std::map<std::string, Statement> statements_;
  WireRequest request_;
  WireResponse response_;
  bool has_started_ = false;
  bool is_between_requests_ = false;
  bool has_failed_transaction_ = false;
  bool has_asked_for_encryption_ = false;
};

}  // namespace

const ServerKind& postgres_kind() {
  static const ServerKind kind =
      sql_database({.name = "postgres",
                    .protocol = "postgres",
                    .usual_address = ":543.$|postgres",
                    .make_wire = make_reader<PostgresProtocol>,
                    .libraries = {{"on-conflict", ""}},
                    .needs = {{R"((role|database) ".*" does not exist)",
                               "Use --with postgres://USER@HOST/DATABASE to create it."}},
                    .compose = {.images = {{R"(postgres|postgresql(-\d+.*)?)"},
                                           {"postgis|timescaledb(-ha)?|pgvector|citus",
                                            "PostgreSQL with the extensions of this machine"}},
                                .user = "POSTGRES_USER,POSTGRESQL_USERNAME,POSTGRESQL_USER",
                                .database = "POSTGRES_DB,POSTGRESQL_DATABASE,POSTGRES_USER"}});
  return kind;
}

}  // namespace faultline::harness
