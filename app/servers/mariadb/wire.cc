// The protocol of MariaDB and MySQL (MariaDB's documentation, "Client/Server Protocol").
//
// Each command begins with packet number 0. Packet number 1 gives the result, so the rows after it
// are not read.
#include <fmt/format.h>

#include <re2/re2.h>
#include <deque>
#include <map>
#include <optional>

#include "app/protocols/sql.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

/// Takes an integer whose first byte gives its length.
std::uint64_t take_integer(ParameterReader& reader) {
  const std::uint64_t first = reader.little_endian(1);
  if (first == 0xfc) return reader.little_endian(2);
  if (first == 0xfd) return reader.little_endian(3);
  return first == 0xfe ? reader.little_endian(8) : first;
}

std::string mysql_value_text(ParameterReader& reader, std::uint8_t type, bool is_unsigned) {
  constexpr std::uint8_t tiny = 1, small = 2, integer = 3, single = 4, twofold = 5, null = 6,
                         big = 8, medium = 9, year = 13;
  std::size_t size = 0;
  if (type == tiny) size = 1;
  if (type == small || type == year) size = 2;
  if (type == integer || type == medium || type == single) size = 4;
  if (type == big || type == twofold) size = 8;
  if (type == null) return "NULL";
  if (size > 0) {
    const std::uint64_t bits = reader.little_endian(size);
    if (type == single || type == twofold) return floating_point_text(bits, size);
    return is_unsigned ? std::to_string(bits) : std::to_string(with_sign(bits, size));
  }

  // All other values follow their length.
  return std::string(reader.bytes(take_integer(reader)));
}

/// Returns the values of a COM_STMT_EXECUTE. `rest` begins with the bitmap of nulls. A client sends
/// the types only when they change, so `types` keeps them for the next call.
std::string mysql_parameters(std::string_view rest, std::size_t count, std::string& types) {
  if (count == 0) return {};
  ParameterReader reader(rest);
  const std::string_view nulls = reader.bytes((count + 7) / 8);
  if (reader.little_endian(1) == 1) types = reader.bytes(2 * count);
  if (types.size() != 2 * count || 8 * nulls.size() < count) return std::string(rest);

  std::vector<std::string> values;
  for (std::size_t index = 0; index < count; ++index) {
    const bool is_null = (nulls[index / 8] >> index % 8 & 1) != 0;
    const auto type = static_cast<std::uint8_t>(types[2 * index]);
    values.push_back(is_null ? "NULL" : mysql_value_text(reader, type, types[2 * index + 1] != 0));
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

class MysqlProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    from_client_.add(bytes);
    while (const std::optional<Packet> packet = next_packet(from_client_)) {
      if (packet->number != 0 || packet->body.empty() || awaited_.size() >= statements_max)
        continue;

      const char command = packet->body.front();
      if (command == com_quit || command == com_stmt_send_long_data || command == com_stmt_close)
        continue;
      requests.push_back(read_command(command, packet->body.substr(1)));
      requests.back().executing_bytes = header_bytes + packet->body.size();
      requests.back().bytes_after = from_client_.unread().size();
      awaited_.push_back(command == com_stmt_prepare ? last_prepared_ : "");
      requests.back().prepared = awaited_.back();
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    from_server_.add(bytes);
    while (const std::optional<Packet> packet = next_packet(from_server_)) {
      if (packet->number != 1 || packet->body.empty() || awaited_.empty()) continue;
      responses.push_back(read_result(packet->body, awaited_.front()));
      awaited_.pop_front();
    }
    return responses;
  }

  // The compound statement needs MariaDB.
  // Source: "MariaDB Error Code Reference".
  std::string failing_request(std::string_view error, bool is_commit) const override {
    static const std::map<std::string_view, std::tuple<int, const char*, const char*>> errors{
        {"deadlock",
         {1213, "40001", "Deadlock found when trying to get lock; try restarting transaction"}},
        {"serialization_failure", {1020, "HY000", "Record has changed since last read"}},
        {"read_only",
         {1290, "HY000",
          "The server is running with the --read-only option so it cannot execute this statement"}},
        {"check_violation", {4025, "23000", "CONSTRAINT failed"}}};
    const auto [number, state, message] = errors.at(error);
    std::string query = fmt::format(
        "SIGNAL SQLSTATE '{}' SET MYSQL_ERRNO = {}, MESSAGE_TEXT = '{}'", state, number, message);
    if (error == "deadlock" || error == "serialization_failure" || is_commit)
      query = "BEGIN NOT ATOMIC ROLLBACK; " + query + "; END";
    return query_packet(query);
  }

  // The count comes as the text of an error, because that is a single packet.
  std::string row_count_request(std::string_view next) const override {
    // These ask about the statement before them.
    static const RE2 looks_back("(?i)row_count|found_rows|warning|error|diagnostics", RE2::Latin1);
    const auto does_look_back = [](std::string_view text) {
      return RE2::PartialMatch({text.data(), text.size()}, looks_back);
    };
    if (next.size() <= header_bytes || next[3] != 0 || next[header_bytes] == com_quit ||
        !from_client_.unread().empty() || !from_server_.unread().empty() || does_look_back(next))
      return {};
    const auto prepared =
        statements_.find(std::string(next.substr(header_bytes + 1, statement_id_bytes)));
    if (prepared != statements_.end() && does_look_back(prepared->second.text)) return {};

    return query_packet(
        "BEGIN NOT ATOMIC DECLARE n TEXT DEFAULT (SELECT SUM(variable_value) FROM "
        "information_schema.session_status WHERE variable_name IN ('Handler_write', "
        "'Handler_update', 'Handler_delete')); SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = n; END");
  }

  std::optional<std::int64_t> take_row_count(std::string& bytes) const override {
    MessageBuffer buffer;
    buffer.add(bytes);
    const std::optional<Packet> packet = next_packet(buffer);
    if (!packet) return std::nullopt;
    bytes = buffer.unread();
    const std::size_t text = std::min(error_header_bytes, packet->body.size());
    return integer_value<std::int64_t>(packet->body.substr(text)).value_or(-1);
  }

 private:
  static constexpr char com_quit = 0x01;
  static constexpr char com_query = 0x03;
  static constexpr char com_ping = 0x0e;
  static constexpr char com_stmt_prepare = 0x16;
  static constexpr char com_stmt_execute = 0x17;
  static constexpr char com_stmt_send_long_data = 0x18;
  static constexpr char com_stmt_close = 0x19;
  static constexpr char com_stmt_bulk_execute = '\xfa';
  static constexpr std::size_t header_bytes = 4;
  static constexpr std::size_t statement_id_bytes = 4;
  static constexpr std::size_t execute_header_bytes = 9;
  static constexpr std::size_t error_header_bytes = 9;
  static constexpr std::size_t statements_max = 10'000;
  static constexpr std::size_t statement_bytes_max = 4096;

  struct Statement {
    std::string text;
    std::size_t parameters = 0;
    std::string types{};
  };

  struct Packet {
    char number;
    std::string_view body;
  };

  static std::string query_packet(const std::string& query) {
    const std::size_t length = 1 + query.size();
    return std::string{static_cast<char>(length), static_cast<char>(length >> 8), 0, 0, com_query} +
           query;
  }

  static std::optional<Packet> next_packet(MessageBuffer& buffer) {
    const std::string_view unread = buffer.unread();
    if (unread.size() < header_bytes) return std::nullopt;

    const std::size_t length = header_bytes + ParameterReader(unread).little_endian(3);
    if (unread.size() < length) return std::nullopt;
    return Packet{unread[3], buffer.take(length).substr(header_bytes)};
  }

  WireRequest read_command(char command, std::string_view body) {
    if (command == com_query) return {kind_of_sql(body), std::string(body)};
    if (command == com_stmt_prepare) last_prepared_ = body.substr(0, statement_bytes_max);
    if (command == com_stmt_prepare) return {.shape = "PREPARE"};
    if (command != com_stmt_execute && command != com_stmt_bulk_execute)
      return {.shape = command == com_ping ? "PING" : fmt::format("command-{:d}", command)};

    // MariaDB's clients may execute the last statement before they know its id.
    const auto found = statements_.find(std::string(body.substr(0, statement_id_bytes)));
    if (found == statements_.end())
      return {kind_of_sql(last_prepared_), last_prepared_, std::string(body)};

    Statement& statement = found->second;
    const std::string_view parameters = body.substr(std::min(execute_header_bytes, body.size()));
    return {kind_of_sql(statement.text), statement.text,
            command == com_stmt_execute
                ? mysql_parameters(parameters, statement.parameters, statement.types)
                : std::string(body)};
  }

  // Parses the first packet of a response. `prepared` is the statement's text if the command was
  // COM_STMT_PREPARE, and empty otherwise.
  WireResponse read_result(std::string_view body, const std::string& prepared) {
    WireResponse response{.text = "OK",
                          .is_error = body.starts_with('\xff'),
                          .is_in_transaction = is_in_transaction_};
    if (response.is_error) response.text = body.substr(std::min(error_header_bytes, body.size()));
    if (!body.starts_with('\0')) return response;

    ParameterReader reader(body.substr(1));
    if (!prepared.empty()) {
      if (statements_.size() >= statements_max) statements_.clear();
      // The id is followed by the numbers of columns and of parameters, in two bytes each.
      const std::string id(reader.bytes(statement_id_bytes));
      reader.bytes(2);
      statements_[id] = {prepared, reader.little_endian(2)};
      return response;
    }

    // An OK packet holds the affected row count, the last inserted id, and then the status flags.
    // The lowest flag is SERVER_STATUS_IN_TRANS.
    response.has_changed_data = !reader.rest().starts_with('\0');
    take_integer(reader);
    take_integer(reader);
    is_in_transaction_ = (reader.little_endian(1) & 1) != 0;
    response.is_in_transaction = is_in_transaction_;
    return response;
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
  // One entry per command that awaits a response: the statement being prepared, or an empty string.
  std::deque<std::string> awaited_;
  std::map<std::string, Statement> statements_;  // The prepared statements, by id.
  std::string last_prepared_;
  bool is_in_transaction_ = false;
};

}  // namespace

const ServerKind& mariadb_kind() {
  static const ServerKind kind = sql_database(
      {.name = "mariadb",
       .protocol = "mysql",
       .usual_address = ":330.$|mysql|mariadb",
       .make_wire = make_reader<MysqlProtocol>,
       .libraries = {{"insert-ignore", ""}},
       .compose = {.images = {{"mariadb"}, {"mysql(-server)?|percona(-server)?", "MariaDB"}},
                   .database = "MARIADB_DATABASE,MYSQL_DATABASE"}});
  return kind;
}

}  // namespace faultline::harness
