#include "broker/share/delivery/sessions.h"

#include "broker/protocol/messages/share_fetch.h"

namespace faultline::share {
namespace {

constexpr std::size_t bytes_per_session = 320;
constexpr std::size_t bytes_per_entry = 80;

ApiError out_of_session_memory() {
  return {ErrorCode::share_session_limit_reached, "share.leader.max.bytes is reached"};
}

}  // namespace

Outcome<> Sessions::check_count(std::uint64_t connection) const {
  const auto refusal = [](const char* why) {
    return ApiError(ErrorCode::share_session_limit_reached, why);
  };
  const std::size_t own = of_connection(connection).size();
  if (own >= per_connection_max) return refusal("the connection has 100 sessions");
  if (is_full()) return refusal("group.share.max.share.sessions is reached");
  // Otherwise a few connections could take all sessions from the clients that need only one.
  if (own > 0 && 2 * all_.size() >= count_max_)
    return refusal("half of group.share.max.share.sessions is in use, and the connection has one");
  return {};
}

Outcome<SessionPtr> Sessions::open(const Sender& sender, std::uint64_t connection) {
  const auto& [group, member, principal, client_id] = sender;
  if (const auto old = all_.find({group, member.text()}); old != all_.end()) {
    if (old->second->principal != principal)
      return ApiError(ErrorCode::group_authorization_failed, "another user has this member id");
    close(SessionPtr(old->second));
  }

  TRY(check_count(connection));
  const std::size_t bytes = bytes_per_session + group.size() + principal.size();
  // Long group ids must leave memory for short ones.
  if (bytes_ + bytes + per_connection_max * group.size() > bytes_max_)
    return out_of_session_memory();

  bytes_ += bytes;
  auto session = std::make_shared<Session>(
      Session{std::string(group), member, std::string(principal), connection});
  all_[{session->group, session->member.text()}] = session;
  return session;
}

Outcome<SessionPtr> Sessions::resume(const Sender& sender, std::int32_t epoch) {
  if (epoch == protocol::opening_share_epoch)
    return ApiError(ErrorCode::invalid_share_session_epoch, "only ShareFetch opens a session");
  const auto found = all_.find({sender.group, sender.member.text()});
  if (found == all_.end() || found->second->principal != sender.principal)
    return ApiError(ErrorCode::share_session_not_found, "the member has no session on this broker");
  if (epoch == protocol::closing_share_epoch) return found->second;

  std::int32_t& next = found->second->next_epoch;
  if (epoch != next)
    return ApiError(ErrorCode::invalid_share_session_epoch,
                    "the session's next epoch is " + std::to_string(next));
  next = next == INT32_MAX ? 1 : next + 1;
  return found->second;
}

Outcome<> Sessions::add(Session& session, std::span<const TopicIdPartition> partitions, Time now) {
  ENSURE(!session.has_ended);
  std::size_t more = 0;
  for (const TopicIdPartition& id : partitions) {
    if (!session.partitions.contains(id)) more += bytes_per_entry;
  }
  // A session must leave a multiple of its own size free, so large ones cannot keep out small ones.
  constexpr std::size_t headroom = 8;
  const std::size_t own = session.partitions.size() * bytes_per_entry + more;
  if (more > 0 && bytes_ + more + headroom * own > bytes_max_) return out_of_session_memory();

  for (const TopicIdPartition& id : partitions) {
    if (session.partitions.try_emplace(id, Session::Entry{now}).second) bytes_ += bytes_per_entry;
  }
  return {};
}

void Sessions::forget(Session& session, const TopicIdPartition& partition) {
  bytes_ -= bytes_per_entry * session.partitions.erase(partition);
}

void Sessions::close(const SessionPtr& session) {
  ENSURE(!session->has_ended);
  session->has_ended = true;
  bytes_ -= bytes_per_session + session->group.size() + session->principal.size() +
            bytes_per_entry * session->partitions.size();
  session->partitions.clear();
  all_.erase({session->group, session->member.text()});
}

std::vector<SessionPtr> Sessions::of_connection(std::uint64_t connection) const {
  std::vector<SessionPtr> found;
  for (const auto& [key, session] : all_) {
    if (session->connection == connection) found.push_back(session);
  }
  return found;
}

}  // namespace faultline::share
