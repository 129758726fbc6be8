// Meters: the counters that a broker updates while it handles requests. All other metrics are read
// from the broker's state when they are scraped (broker/monitor).
//
// Memory use is bounded, because no key comes from a peer. Topics are counted by their ids in the
// metadata, and requests by API and error code.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "broker/metadata/image.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "monitor/recent.h"

namespace faultline {

/// The counters of one topic. As in Kafka, a request counts once for each of its partitions.
/// Fetches by other brokers do not count.
struct TopicMeters {
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t records_in = 0;
  std::uint64_t produce_requests = 0;
  std::uint64_t failed_produce_requests = 0;
  std::uint64_t fetch_requests = 0;
  std::uint64_t failed_fetch_requests = 0;
};

struct RequestKind {
  protocol::ApiKey api{};
  bool is_of_follower = false;  // This flag applies only to Fetch.

  auto operator<=>(const RequestKind&) const = default;
};

struct RequestMeters {
  monitor::RecentLatencies latencies;
  std::uint64_t successes = 0;
  std::map<protocol::ErrorCode, std::uint64_t> errors;
};

class Meters {
 public:
  /// Returns the topic's counters. The reference is valid until the caller suspends. Requires: the
  /// topic is or was in the metadata.
  TopicMeters& topic(const Uuid& id) { return topics_[id]; }
  /// `records` are about to be applied to `image`.
  void forget_topics_removed_by(std::span<const metadata::Record> records,
                                const metadata::ClusterImage& image);
  /// Forgets the topics that were deleted in another way, as by a snapshot. Usually costs nothing.
  void forget_deleted_topics(const metadata::ClusterImage& image);

  /// Counts a completed request. `received` is when it was read, and `error` is the first error in
  /// its response. Unknown APIs do not count.
  void count_request(RequestKind kind, protocol::ErrorCode error, Time received, Time now);

  std::map<RequestKind, RequestMeters> requests;
  /// The number of open connections on each listener.
  std::map<std::string, std::int64_t> connections;

 private:
  std::map<Uuid, TopicMeters> topics_;
  std::int64_t removals_as_of_ = 0;
};

}  // namespace faultline
