// `faultline queue-client` feeds and reads the queues of RabbitMQ, Redis and NATS, with the C
// client of each. Those libraries need real sockets, so a run starts this command as a supervised
// process, and sends it requests over a connection (docs/internals/design/app-servers.md#queues).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "app/model/queue_event.h"

namespace faultline::harness {

inline constexpr const char* queue_client_command = "queue-client";
/// The client connects to this port of its own machine.
inline constexpr std::uint16_t queue_client_port = 1;

struct QueueMessage {
  std::string body;
  std::map<std::string, std::string> headers{};
  /// If there are any, the client repeats these requests instead (WireRequest::parts).
  std::vector<std::vector<std::string>> recorded{};
};

struct QueueRequest {
  enum class Action : std::uint8_t {
    publish,
    create,  // Creates a durable queue or stream for the name, unless there is one.
    count,   // Counts the messages that the server is still going to deliver.
    read,    // RabbitMQ removes the messages, and the others return all of them each time.
  };

  Action action{};
  /// A queue or "EXCHANGE/KEY" of RabbitMQ, a key of Redis, or a subject of NATS.
  std::string name;
  QueueStyle style = QueueStyle::stream;  // Of the program's own requests for that name.
  int database = -1;                      // -1 means the database of the URL.
  std::string field{};  // If set, `count` looks for this field in the hash `name`.
  std::vector<QueueMessage> messages{};
};

struct QueueReply {
  enum class Outcome : std::uint8_t { stored, refused, unknown };

  std::string error{};
  std::vector<Outcome> outcomes{};  // One for each message.
  std::vector<std::string> tags{};  // Likewise. See QueueEvent::tag. Empty if the server has none.
  std::int64_t count = -1;          // -1 if the server does not tell.
  std::vector<std::string> bodies{};
};

// Each message is a length of four bytes, and CBOR.
std::string encode(const QueueRequest& request);
/// Removes the first reply from `bytes`. Returns nothing if it is incomplete.
std::optional<QueueReply> take_queue_reply(std::string& bytes);

/// Carries out `faultline COMMAND SERVER [STATEMENT]`, if that is the client of a server. SERVER is
/// a URL, or the name of a variable with one. Without a statement, the queue client serves
/// requests. Returns: the exit status.
std::optional<int> run_client_command(std::string_view command, const std::string& server,
                                      const std::string& statement);

}  // namespace faultline::harness
