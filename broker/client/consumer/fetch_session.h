// FetchSession: a consumer's side of a fetch session with one broker (KIP-227). It does no I/O.
//
// The first request lists all partitions. Later ones list only those whose position has changed,
// and the broker responds only for those that have news. So an idle partition costs nothing.
//
// A broker omits a partition whose bounds it has already sent, even if the consumer has dropped
// that response. So the consumer must end() the session when it discards what it knows of a
// partition.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "broker/client/cluster.h"
#include "broker/fetch_cache/session_cache.h"
#include "broker/protocol/messages/fetch.h"

namespace faultline::client {

/// One partition of a fetch request, kept so that the response can be checked against it.
struct AskedPartition {
  TopicPartition partition;
  std::uint64_t assignment = 0;
  std::int64_t position = 0;
  std::int32_t last_epoch = -1;
  Leader leader;
  // Whether the leader must serve the fetch instead of naming a preferred read replica.
  bool from_leader = false;

  bool operator==(const AskedPartition&) const = default;
};

class FetchSession {
 public:
  /// The session's part of one request. The default is a request outside any session.
  struct Round {
    std::int32_t id = fetch_cache::no_session;
    std::int32_t epoch = fetch_cache::closing_epoch;
    std::vector<protocol::FetchRequest::ForgottenTopic> forgotten;
    bool lacks_topic_id = false;  // Whether the session has a topic that is known only by name.
    std::uint64_t ends_before = 0;

    bool is_incremental() const { return epoch > fetch_cache::opening_epoch; }
  };

  /// Returns whether the broker has granted a session that has not ended.
  bool is_open() const { return epoch_ != fetch_cache::opening_epoch; }
  /// Returns whether the next request includes exactly `asked` without listing it.
  bool holds(const AskedPartition& asked) const;
  bool empty() const { return held_.empty(); }
  std::vector<AskedPartition> partitions() const;
  /// Returns the partition that a response names, or nullptr.
  const AskedPartition* find(const protocol::FetchResponse::Topic& topic, std::int32_t index) const;

  /// The next request removes the partition from the session, unless it lists the partition.
  /// Requires: no request is in flight.
  void withdraw(const TopicPartition& name);
  /// Begins a request that lists `listed`. Without an open session, it asks for one.
  Round begin(const std::vector<AskedPartition>& listed);
  /// Returns whether end() was called during `round`. find() then knows none of its partitions.
  bool has_ended_since(const Round& round) const { return round.ends_before != ends_; }
  /// Takes the response, which has no error of its own. Returns whether the session goes on.
  /// Otherwise call end().
  bool finish(const Round& round, const protocol::FetchResponse& response);
  /// The next request closes this session at the broker, and opens another.
  void end();

 private:
  std::int32_t id_ = fetch_cache::no_session;
  std::int32_t epoch_ = fetch_cache::opening_epoch;  // The epoch of the next request.
  std::uint64_t ends_ = 0;
  std::map<TopicPartition, AskedPartition> held_;
  std::map<TopicPartition, Uuid> withdrawn_;
  std::map<Uuid, std::string> topic_names_;
};

}  // namespace faultline::client
