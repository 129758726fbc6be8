#include "app/servers/mongodb/client.h"

#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <set>

#include "app/servers/mongodb/message.h"
#include "base/result.h"
#include "base/text.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

using MongoCommand = nlohmann::ordered_json;

constexpr useconds_t mongo_poll_us = 100'000;
constexpr int mongo_polls_max = 500;

/// The process is short-lived, so its end closes the socket.
class MongoConnection {
 public:
  Result<> open(const Endpoint& address) {
    addrinfo hints{};
    hints.ai_family = AF_INET;
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const std::string port = address.port == 0 ? "27017" : std::to_string(address.port);
    if (::getaddrinfo(address.host.c_str(), port.c_str(), &hints, &found) != 0)
      return Error(Errc::unreachable, "cannot resolve " + address.host);

    if (socket_ >= 0) ::close(socket_);
    socket_ = ::socket(AF_INET, SOCK_STREAM, 0);
    const bool is_connected = ::connect(socket_, found->ai_addr, found->ai_addrlen) == 0;
    ::freeaddrinfo(found);
    if (is_connected) return {};
    return Error(Errc::unreachable, "cannot connect to " + address.host);
  }

  /// Errors: invalid_argument with the server's message; connection_reset.
  Result<MongoMessage> run(const std::string& database, MongoCommand command) {
    command["$db"] = database;
    const std::string request = encode_mongo_message({++last_id_, 0, command});
    if (request.empty()) return Error(Errc::invalid_argument, "this is no valid Extended JSON");
    Error broken(Errc::connection_reset, "the server has closed the connection");
    if (::send(socket_, request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request))
      return broken;

    std::string bytes;
    while (bytes.size() < mongo_message_bytes(bytes).value_or(SIZE_MAX)) {
      char buffer[1 << 16];
      const ssize_t count = ::recv(socket_, buffer, sizeof buffer, 0);
      if (count <= 0) return broken;
      bytes.append(buffer, static_cast<std::size_t>(count));
    }

    MongoMessage message = decode_mongo_message(bytes);
    const MongoCommand& reply = message.body;
    if (reply.contains("writeErrors"))
      return Error(Errc::invalid_argument, reply["writeErrors"].dump());
    if (mongo_number(reply, "ok") == 1) return message;
    return Error(Errc::invalid_argument, reply.value("errmsg", "the command has failed"));
  }

 private:
  int socket_ = -1;
  std::int32_t last_id_ = 0;
};

// A driver logs in if it has a user, even to a server that checks no privileges.
Result<> initiate(MongoConnection& connection, const Url& url, const std::string& database,
                  const std::vector<std::string_view>& words) {
  int polls = 0;
  for (; !connection.open(url.address) && polls < mongo_polls_max; ++polls) ::usleep(mongo_poll_us);
  const MongoCommand member{{"_id", 0}, {"host", std::string(words[2]) + ":27017"}};
  const MongoCommand set{{"_id", words[1]}, {"members", MongoCommand::array({member})}};
  TRY(connection.run("admin", {{"replSetInitiate", set}}));

  while (!TRY(connection.run("admin", {{"isMaster", 1}})).body.value("ismaster", false)) {
    if (++polls > mongo_polls_max) return Error(Errc::timed_out, "the server is no primary");
    ::usleep(mongo_poll_us);
  }
  if (url.user.empty()) return {};
  for (const std::string& home : std::set<std::string>{"admin", database}) {
    TRY(connection.run(home, {{"createUser", url.user},
                              {"pwd", url.password.reveal()},
                              {"roles", MongoCommand::array()}}));
  }
  return {};
}

Result<> print_documents(MongoConnection& connection, std::string database,
                         const std::string& statement) {
  const std::size_t blank = statement.find(' ');
  std::string collection = statement.substr(0, blank);
  if (const std::size_t dot = collection.find('.'); dot != std::string::npos) {
    database = collection.substr(0, dot);
    collection.erase(0, dot + 1);
  }
  const MongoCommand filter = MongoCommand::parse(
      blank == std::string::npos ? "{}" : statement.substr(blank), nullptr, false);
  if (!filter.is_object())
    return Error(Errc::invalid_argument, "expected DATABASE.COLLECTION, and then a filter in JSON");

  fmt::print("_id\tdocument\n");
  MongoCommand command{{"find", collection}, {"filter", filter}};
  for (const char* batch = "firstBatch";; batch = "nextBatch") {
    MongoCommand cursor = TRY(connection.run(database, command)).body["cursor"];
    for (MongoCommand& document : cursor[batch]) {
      std::string id = document["_id"].dump();
      if (document["_id"].is_string()) id = id.substr(1, id.size() - 2);  // Escapes stay.
      document.erase("_id");
      fmt::print("{}\t{}\n", id, document.dump());
    }

    const std::int64_t id = mongo_number(cursor, "id");
    if (id == 0) return {};
    command = {{"getMore", {{"$numberLong", std::to_string(id)}}}, {"collection", collection}};
  }
}

Result<> run_mongo_statement(const std::string& url_text, const std::string& statement) {
  const std::optional<Url> url = parse_url(url_text);
  if (!url) return Error(Errc::invalid_argument, "expected mongodb://HOST/DATABASE");
  const std::string database = percent_decoded(url->target.substr(1, url->target.find('?') - 1));

  MongoConnection connection;
  const std::vector<std::string_view> words = list_items(statement, " ");
  if (words.size() == 3 && words[0] == "initiate")
    return initiate(connection, *url, database, words);
  TRY(connection.open(url->address));
  if (!statement.starts_with('{')) return print_documents(connection, database, statement);

  const MongoCommand command = MongoCommand::parse(statement, nullptr, false);
  if (!command.is_object()) return Error(Errc::invalid_argument, "the command is no valid JSON");
  TRY(connection.run(command.value("$db", database), command));
  return {};
}

}  // namespace

int run_mongodb_client(const std::string& url, const std::string& statement) {
  const Result<> done = run_mongo_statement(url, statement);
  if (!done) fmt::print(stderr, "{}\n", done.error().detail);
  return done ? 0 : 1;
}

}  // namespace faultline::harness
