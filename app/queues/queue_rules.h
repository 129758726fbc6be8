// QueueRules holds the facts in which the servers with queues differ (ServerKind::queues).
#pragma once

#include <deque>
#include "app/protocols/wire_protocol.h"
#include "app/queues/connection.h"
#include "app/records/input.h"

namespace faultline::harness {

class QueueLog;

struct QueueRules {
  Result<std::unique_ptr<QueueConnection>> (*connect)(const Url& url);
  std::string_view noun = "queue";  // What a program declares.

  /// The server takes the messages of a connection back when it closes, and never on a timer. So a
  /// tag has a meaning only on its connection.
  bool requeues_on_disconnect = false;
  /// A client asks anew for each message, on any connection of its pool. The server redelivers
  /// nothing by itself, and moves a message without a tag from one list to another.
  bool is_polled = false;
  bool counts_held_messages = false;    // Its count includes those that await their ack.
  bool counts_by_subscription = false;  // It cannot count the messages for a routed name.
  bool read_removes = false;            // The harness sees each record of the output only once.

  /// Returns whether the wire does not show which queue gets the messages for `name`.
  bool (*is_routed)(const std::string& name) = [](const std::string&) { return false; };
  /// Returns whether the harness must create `name` before the request with this event leaves.
  bool (*must_create)(const QueueLog& log, const std::string& name,
                      const QueueEvent& event) = nullptr;
  /// Returns whether a restart loses the message of this request.
  bool (*is_transient)(const RecordedRequest& request) = nullptr;
  /// Makes the requests of --enqueue fit to be repeated. If this is set, responses come in order,
  /// and a write without an id counts too.
  void (*adapt_recorded)(std::deque<WireRequest>& requests) = nullptr;
  /// For `init`: the names to which input for this subscription is sent, if not to its own.
  std::vector<std::string> (*names_of)(const QueueLog& log,
                                       const QueueEvent& subscription) = nullptr;
  std::string_view wildcard{};  // At the end of a name, it stands for any further words.
};

}  // namespace faultline::harness
