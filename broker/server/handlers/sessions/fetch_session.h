// FetchSession: the partitions of one fetch session (KIP-227). The cost of a request depends only
// on the partitions that have changed.
//
// A partition is *active* or *at rest*. The handlers get the active partitions as an ordinary
// request, with the positions and leader epochs that the client last sent. A partition comes to
// rest when the client has all of its records and knows its bounds, so that serving it again would
// have no effect. An alarm makes the partition active at its next change.
//
// Serving a follower again would have one effect: the follower would count as caught up at that
// time. So when the partition becomes active, the leader is told the time of the session's last
// request.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "broker/server/handlers/fetch_targets.h"

namespace faultline {

class FetchSession {
 public:
  explicit FetchSession(const Fetcher& fetcher) : fetcher_(fetcher) {}
  ~FetchSession() { end(); }
  FetchSession(const FetchSession&) = delete;
  FetchSession& operator=(const FetchSession&) = delete;

  /// Returns an upper bound on the session's memory charge after update(request).
  std::size_t bytes_with(const protocol::FetchRequest& request) const;
  std::size_t bytes() const { return bytes_; }
  /// Adds the partitions that a request names, and removes those that it forgets. Does not suspend.
  void update(const protocol::FetchRequest& request, Time now);
  /// Serves the request that was passed to update(). Suspends. Returns: nothing if the session has
  /// ended meanwhile.
  /// Errors: cancelled.
  Result<std::optional<FetchResult>> serve(HandlerContext context,
                                           const protocol::FetchRequest& request,
                                           protocol::Version version);
  /// Drops all partitions and wakes any waiting request.
  void end();
  std::size_t partition_count() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }

 private:
  /// A request has either the id or the name of a topic.
  struct Key {
    Uuid topic_id;
    std::string topic;
    std::int32_t partition = 0;

    auto operator<=>(const Key&) const = default;
  };
  struct Bounds {
    std::int64_t high_watermark = -1;
    std::int64_t last_stable_offset = -1;
    std::int64_t log_start = -1;

    bool operator==(const Bounds&) const = default;
  };
  struct Entry {
    explicit Entry(FetchSession& session) : alarm([&session, this] { session.on_change(*this); }) {}

    const Key* key = nullptr;
    protocol::FetchRequest::Topic::Partition wanted;
    /// The bounds last sent to the client. Unset if none were sent yet, or the client got an error.
    std::optional<Bounds> reported;
    std::uint64_t turn = 0;        // The entry with the lowest turn is read first.
    Partition* at_rest = nullptr;  // This pointer is valid while the alarm is set or firing.
    Watchers::Alarm alarm;
  };

  static std::size_t bytes_of_entry(const std::string& topic);
  void name(const Key& key, const protocol::FetchRequest::Topic::Partition& wanted);
  void forget(const Key& key);
  void activate(Entry& entry);
  void move_to_end(Entry& entry);
  void on_change(Entry& entry);
  void end_rest(Entry& entry);
  replication::FollowerFetch position_of(const Entry& entry) const;
  protocol::FetchRequest request_for_active(const protocol::FetchRequest& request) const;
  void reduce(HandlerContext context, protocol::FetchResponse& response, Reader reader);
  bool take_result(HandlerContext context, Entry& entry,
                   const protocol::FetchResponse::Topic::Partition& result, Reader reader);
  bool try_to_rest(HandlerContext context, Entry& entry, Reader reader);

  const Fetcher fetcher_;
  std::map<Key, Entry> entries_;
  std::map<std::uint64_t, Entry*> active_;  // The active entries, ordered by turn.
  std::uint64_t last_turn_ = 0;
  std::size_t bytes_ = 0;
  Time heard_at_;  // The time when the last request arrived.
  std::int8_t isolation_level_ = 0;
  FetchWait wait_;  // The wait state of the request that is being served.
};

}  // namespace faultline
