// ShareConsumer is a member of a share group (KIP-932). It acquires records, and its user
// acknowledges each of them. A record that is not acknowledged comes again when its lock expires.
//
// One fiber sends the heartbeats, and each request to a leader has a fiber of its own, so a slow
// broker does not delay the others. Fetches begin only inside poll(), because a fetch uses up a
// delivery attempt. Only one fiber at a time may call this class.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/consumer/share_session.h"
#include "broker/client/coordinator.h"

namespace faultline::client {

struct ShareConsumerConfig {
  ClusterConfig cluster;
  std::string group_id;  // group.id
  std::vector<std::string> topics;
  protocol::ShareAcquireMode acquire_mode{};  // share.acquire.mode
  Duration fetch_wait_max = 500ms;            // fetch.max.wait.ms
  std::int32_t fetch_bytes_max = 50 << 20;    // fetch.max.bytes
  /// Only one broker is asked at a time, so that the limit of poll() holds for all together.
  bool fetches_in_turn = false;
  /// These optional functions see each request to a leader. They must not suspend.
  std::function<void(const ShareExchange&)> on_sent;
  std::function<void(const ShareExchange&)> on_ended;
};

class ShareConsumer {
 public:
  /// Begins to join the group. `name` selects the random stream of the member id.
  /// Requires: config.cluster.validate() succeeds, and `env` outlives this object.
  ShareConsumer(const Env& env, ShareConsumerConfig config, std::string_view name = "share");

  const std::string& member_id() const { return member_id_; }
  /// Returns the last transient error, for diagnostics. The consumer retries by itself.
  const std::optional<ClientError>& retrying() const { return retrying_; }

  /// Sends the queued acknowledgements, and waits at most `wait` for records. `records_max` applies
  /// to each broker, and is strict only in the mode record_limit. Suspends.
  /// Errors: cancelled; an error that a retry does not fix, such as GROUP_AUTHORIZATION_FAILED.
  ClientResult<std::vector<AcquiredRecord>> poll(Duration wait, std::int32_t records_max = 500);
  /// Waits until the fetches that poll() has begun have ended, and begins no other. Suspends.
  /// Returns: the records that the next poll() would have returned.
  std::vector<AcquiredRecord> await_fetches(Time deadline);
  /// Suspends until the member has partitions. Errors: timed_out; those of poll().
  ClientResult<> await_assignment(Time deadline);
  /// Replaces the topics, from the next heartbeat on. Requires: there is at least one.
  void subscribe(std::vector<std::string> topics);
  /// Queues an acknowledgement. The next poll(), commit() or close() sends it.
  void acknowledge(const AcquiredRecord& record, protocol::AcknowledgeType type);
  /// Sends the queued acknowledgements, and waits for their responses. Suspends.
  /// Errors: timed_out; cancelled; the error of an acknowledgement since the last commit(), such as
  /// INVALID_RECORD_STATE. It is not retried, and its record may come again.
  ClientResult<> commit(Time deadline);
  /// Like commit(), but also releases all other records and leaves the group. No call may follow.
  ClientResult<> close(Time deadline);

 private:
  struct Link {
    explicit Link(std::int32_t broker) : session(broker) {}

    ShareSession session;
    ShareSession::Partitions wanted;
    std::shared_ptr<Connection> connection;  // The session ends with it. Cluster shares it.
    bool is_busy = false;
    bool is_acknowledging = false;  // Whether the request in flight has acknowledgements.
    std::uint32_t failures = 0;
  };
  enum class Purpose : std::uint8_t { fetch, acknowledge, close };

  void send_heartbeats();
  void route();
  bool may_fetch_from(std::int32_t broker) const;
  void refresh_metadata();
  ClientResult<> flush(Purpose purpose, Time deadline);
  void start(std::int32_t broker, Purpose purpose);
  ClientResult<> send(std::int32_t broker, Link& link, Purpose purpose);
  template <class Request>
  ClientResult<> call(Link& link, Request& request, ShareExchange exchange);
  ClientResult<> conclude(Link& link, ShareExchange& exchange);
  void end_session(Link& link);
  void note(const ClientError& error);

  // These members never change.
  const ShareConsumerConfig config_;
  const std::string member_id_;
  // These members change, and exist only in memory.
  Cluster cluster_;
  Coordinator coordinator_;
  std::vector<std::string> topics_;
  bool has_resubscribed_ = false;
  std::vector<TopicIdPartition> assigned_;
  std::map<std::int32_t, Link> links_;
  std::int32_t records_max_ = 0;
  std::int32_t last_fetched_ = -1;  // A broker.
  std::vector<AcquiredRecord> acquired_;
  std::optional<ClientError> retrying_;
  ClientResult<> polled_;        // The error for the next poll().
  ClientResult<> acknowledged_;  // The error for the next commit().
  bool is_refreshing_ = false;
  Condition changed_;
  TaskGroup requests_;
  TaskGroup heartbeats_;
};

}  // namespace faultline::client
