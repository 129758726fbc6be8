// Sessions: the share sessions of one broker (KIP-932). A session belongs to one member of one
// group. It has the partitions that the member fetches, and numbers the member's requests, so that
// none is applied twice or out of order. It ends with the connection that has opened it.
//
// Unlike a fetch session, a share session is never evicted, because its end uses up a delivery
// attempt of each record that the member holds.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/catalog/counters.h"
#include "broker/protocol/outcome.h"
#include "broker/share/delivery/member_id.h"

namespace faultline::share {

/// Who has sent a request.
struct Sender {
  std::string_view group;
  MemberId member;
  std::string_view principal{};
  std::string_view client_id{};
};

struct Session {
  struct Entry {
    Time added;
    /// Whether the next response lists the partition even if it has neither records nor an error.
    bool must_be_listed = true;
    bool was_led = false;  // Whether this broker has led the partition during the session.
  };

  std::string group;
  MemberId member;
  /// Member ids are no secret, and the end of a session affects records of any topic.
  std::string principal;
  std::uint64_t connection = 0;
  std::int32_t next_epoch = first_value(counters::session_epoch, 1);
  std::map<TopicIdPartition, Entry> partitions{};
  std::uint64_t fetches = 0;  // Only the latest fetch may acquire records.
  bool has_ended = false;
};

/// A request keeps its session alive, because another connection may end the session meanwhile.
using SessionPtr = std::shared_ptr<Session>;

class Sessions {
 public:
  /// A client needs one. The limit also bounds the work at the end of a connection.
  static constexpr std::size_t per_connection_max = 100;

  Sessions(std::size_t count_max, std::size_t bytes_max)
      : count_max_(count_max), bytes_max_(bytes_max) {}

  /// Errors: SHARE_SESSION_LIMIT_REACHED (the number of sessions allows the connection no more).
  Outcome<> check_count(std::uint64_t connection) const;
  /// Opens a session without partitions. It replaces the member's earlier one, whose locks stay.
  /// Errors: SHARE_SESSION_LIMIT_REACHED, GROUP_AUTHORIZATION_FAILED (another principal has it).
  Outcome<SessionPtr> open(const Sender& sender, std::uint64_t connection);
  /// Returns the session of a later request, and uses up `epoch`. The closing epoch always fits.
  /// Errors: SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH.
  Outcome<SessionPtr> resume(const Sender& sender, std::int32_t epoch);
  /// Requires: the session has not ended. Errors: SHARE_SESSION_LIMIT_REACHED (nothing was added).
  Outcome<> add(Session& session, std::span<const TopicIdPartition> partitions, Time now);
  void forget(Session& session, const TopicIdPartition& partition);
  /// Requires: the session has not ended.
  void close(const SessionPtr& session);

  std::vector<SessionPtr> of_connection(std::uint64_t connection) const;
  bool contains(std::string_view group, const MemberId& member) const {
    return all_.contains({group, member.text()});
  }
  bool has_group(std::string_view group) const {
    const auto first = all_.lower_bound({group, ""});
    return first != all_.end() && first->first.first == group;
  }
  std::size_t size() const { return all_.size(); }
  bool is_full() const { return all_.size() >= count_max_; }
  std::size_t bytes() const { return bytes_; }

 private:
  const std::size_t count_max_;
  const std::size_t bytes_max_;
  /// The keys point into the sessions.
  std::map<std::pair<std::string_view, std::string_view>, SessionPtr> all_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::share
