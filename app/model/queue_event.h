// QueueEvent is what a request or a response means for a queue, in terms that RabbitMQ, Redis and
// NATS share. The protocol readers produce the events, and queues/ follows the input with them.
#pragma once

#include <cstdint>
#include <string>

#include "base/time.h"

namespace faultline::harness {

/// How a program reads, which decides how its input has to be written.
enum class QueueStyle : std::uint8_t {
  broker,     // A queue of RabbitMQ, or a consumer of JetStream.
  broadcast,  // A plain subscription, which stores nothing.
  stream,     // This style and the next three belong to Redis.
  list_head,  // The program pops from this end, or pushes to it.
  list_tail,
  script,  // A script touches the key, and no request shows what it does.
};

/// Which messages of a queue a request deletes.
struct Deletion {
  enum class Scope : std::uint8_t {
    all,
    named,    // The one with the event's tag, or else with its body.
    earlier,  // Those before the event's tag.
    outside,  // All but the indices from `first` to `last`. A negative one counts from the end.
    held,     // Those that await the ack of the event's owner.
  };

  Scope scope = Scope::all;
  std::int64_t first = 0;
  std::int64_t last = 0;
};

struct QueueEvent {
  enum class Kind : std::uint8_t {
    // `name` is a queue, a stream, a key or a subject. RabbitMQ's exchanges are "EXCHANGE/KEY".
    declared,
    subscribed,  // The program asks for messages.
    cancelled,   // The server has ended a subscription.
    published,
    configured,  // `name` is a consumer of JetStream, or empty for the connection.
    bound,       // The queue `name` gets the messages for `subject`.
    missed,   // The server lacks what the program has asked for. The statement `verb` creates it.
    deleted,  // The server has deleted messages of `name`, or of any queue if that is empty.
    // `tag` names the message in later events. A delivery also has its body.
    delivered,  // The server keeps the message until it is acknowledged.
    taken,      // The server forgets the message as it sends it.
    read,       // No request shows when the program is done with the message.
    parked,     // The program has stored a message that it took, as Celery does in a hash.
    acknowledged,
    rejected,  // The server drops the message, or makes it a dead letter.
    requeued,
    // The last two are not on the wire.
    released,  // The server has taken the message back, because its channel has closed.
    gone,      // The server has nothing left to deliver, although nothing acknowledged this.
  };

  Kind kind;
  std::string name{};
  /// The system's own word, such as "XACK". Of a transient declaration, what makes it transient.
  std::string verb{};
  std::string tag{};
  std::string body{};
  /// The list to which Redis has moved the message, or the consumer that delivers it.
  std::string via{};
  QueueStyle style = QueueStyle::broker;
  int database = 0;  // Of Redis. In a deletion, -1 stands for all.

  bool is_for_replies = false;  // Of a subscription.
  bool is_transient = false;
  bool ends_with_connection = false;  // Of a declaration.
  /// The event also covers other messages than the one that its request names.
  bool is_cumulative = false;
  bool reclaims = false;       // Of a configuration: the program takes over old messages.
  bool needs_no_ack = false;   // Of a subscription or a consumer.
  bool begins_at_end = false;  // Likewise: it gets only the messages that arrive later.
  /// Of a subscription, how long the request may block. Of a configuration, the time after which
  /// the server redelivers to a silent client.
  Duration timeout{};
  Duration heartbeat{};
  std::int64_t limit = 0;  // The prefetch of RabbitMQ, or MaxDeliver of JetStream.
  std::string subject{};   // The first subject of a stream of JetStream, or a consumer's filter.
  Deletion deletion{};
  /// Who holds a message in Redis, or will hold those of a subscription: a group and its consumer,
  /// or a processing list.
  std::string owner{};
};

}  // namespace faultline::harness
