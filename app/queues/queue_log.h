// QueueLog follows the input of one application through a queue server. Pure.
//
// It learns from the events on the program's connections which messages wait, which a process
// holds, and which are acknowledged. An ack counts as soon as it has left. If the server has missed
// it, the next delivery makes the message unacknowledged again.
//
// Invariant: a message is acknowledged if and only if it is gone, or neither waits nor is held.
#pragma once

#include "app/queues/queue_rules.h"
#include "app/trace/server_log.h"

namespace faultline::harness {

/// Who has caused an event, and when.
struct QueueOrigin {
  Time at{};
  std::size_t start = 0;  // An index into ProcessTrace::starts.
  std::size_t connection = 0;
  std::optional<std::size_t> call{};  // An index into WireTrace::calls.
};

/// An event without its body.
struct QueueMove : QueueOrigin {
  QueueEvent event;

  bool is_delivery() const {
    using enum QueueEvent::Kind;
    return event.kind == delivered || event.kind == taken || event.kind == read;
  }
};

struct TrackedMessage {
  std::string name;  // Of its queue.
  std::string body;
  std::string tag{};
  std::vector<std::size_t> inputs{};
  /// If not, the server may or may not have it, and it counts only from its first delivery.
  bool is_confirmed = true;
  bool is_transient = false;

  std::size_t waiting = 1;                   // The copies that the server has yet to deliver.
  std::map<std::string, QueueMove> holds{};  // The deliveries that are not acknowledged, by tag.
  bool is_gone = false;
  std::vector<QueueMove> moves{};
  std::optional<QueueMove> deletion{};  // See deletions.h. A later delivery disproves it.
};

class QueueLog final : public ServerLog {
 public:
  /// `inputs` has the names of the queues that the harness feeds.
  QueueLog(const Program& its_server, std::set<std::string> inputs, Identity identity)
      : kind(kind_of(its_server)),
        rules(*kind.queues),
        prefix(its_server.name + ":"),
        server(its_server.nodes().front()),
        inputs_(std::move(inputs)),
        identity_(std::move(identity)) {}

  /// Returns the message's index.
  std::size_t add(TrackedMessage message);
  /// Returns the messages that the event is about.
  std::vector<const TrackedMessage*> take(const QueueEvent& event, const QueueOrigin& origin);
  void end_connection(const QueueOrigin& origin);
  /// Takes the server's word on whether it has anything left to deliver from this queue.
  void note_count(const std::string& name, bool is_empty, Time now);

  /// Returns the events by which the program keeps messages in a hash of Redis.
  std::vector<QueueMove> parkings() const;
  /// Takes the server's word that it does not have the message with this tag.
  void forget_parking(const std::string& tag);

  bool is_acknowledged(const TrackedMessage& message) const;
  /// Returns whether only the server can tell if it still has the message.
  bool is_in_question(const TrackedMessage& message) const;
  InputProgress progress(const ProcessTrace& trace) const;
  /// Returns the program's subscription that gets the messages for `name`, or nullptr.
  const QueueEvent* subscription_for(const std::string& name) const;
  /// Returns whether the process that got `hold` has ended, and processes that began after it read
  /// the queue, but no process that has outlived it does so under the name that has the message.
  bool has_renamed_holder(const QueueMove& hold, const ProcessTrace& trace) const;
  bool was_restarted_after(Time at) const { return last_restart && *last_restart > at; }

  // queue_steps.cc has these.
  void add_steps(const AppTrace& trace, const FollowedRecord& followed, const FedRecord* source,
                 Steps& steps) const override;
  void add_stall_steps(const AppTrace& trace, Time since, Steps& steps) const override;
  Hint hint(const Program& program, const AppTrace& trace) const override;
  void add_use(const AppTrace& trace, ChannelUse& use) const override;

  const ServerKind& kind;
  const QueueRules& rules;
  const std::string prefix;  // Of its channels.
  const std::string server;  // Its node.
  std::deque<TrackedMessage> messages;
  // These hold the last event for each name.
  std::map<std::string, QueueEvent> declarations;
  std::map<std::string, QueueEvent> configurations;
  std::map<std::string, QueueEvent> subscriptions;
  std::map<std::string, QueueEvent> destinations;
  std::set<std::pair<std::string, std::string>> bindings;  // A queue and its route.
  std::optional<QueueEvent> missed;           // Unless the program has then created it.
  std::set<std::size_t> transient_publishes;  // Indices into WireTrace::calls.

  /// The end of the program's last subscription, unless it has subscribed again.
  std::optional<QueueMove> cancellation;
  std::map<std::size_t, std::set<std::string>> queues_read;  // By each process.
  /// The values of QueueEvent::owner under which each process has read each queue.
  std::map<std::pair<std::size_t, std::string>, std::set<std::string>> reader_names;
  std::map<std::size_t, QueueMove> blocking_reads;  // The last one of each connection.
  std::map<std::size_t, Time> connection_ends;
  std::optional<Time> last_restart;
  std::optional<Time> first_delivery;
  Time last_move{};      // Of an input message.
  Time last_transfer{};  // Likewise, or of any publish, such as a heartbeat.
  Duration shortest_timeout = Duration::max();
  Duration redelivery_timeout{};
  std::int64_t prefetch = 0;
  bool has_lost_connection = false;
  bool reclaims = false;  // See QueueEvent.

 private:
  std::string key_of(const QueueMove& move) const;
  std::vector<std::size_t> messages_in(const QueueEvent& event) const;
  std::vector<std::size_t> holders_of(const QueueMove& move) const;
  void note_setting(const QueueMove& move);
  void deliver(TrackedMessage& message, std::size_t index, QueueMove move);
  void release(TrackedMessage& message, const QueueMove& move);

  const std::set<std::string> inputs_;
  const Identity identity_;
  std::map<std::string, std::size_t> by_tag_;
  std::multimap<std::string_view, std::size_t> by_body_;
  std::multimap<std::size_t, std::size_t> by_input_;
  std::map<std::string, std::size_t> by_hold_;
  std::set<std::size_t> subscribers_;  // Their connections.
  std::size_t last_subscriber_ = 0;
  /// The hashes of Redis from which the program has removed a message that it had parked there.
  std::set<std::string> parking_keys_;
};

/// Returns whether a pattern of NATS, with its wildcards * and >, has the subject.
bool matches_subject(std::string_view pattern, std::string_view name);

}  // namespace faultline::harness
