// What both kinds of groups need to admit a member that sends JoinGroup.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "broker/coordinator/group/turn.h"

namespace faultline::group {

/// A JoinGroup whose form has been checked.
struct Join {
  const protocol::JoinGroupRequest& request;
  const Client& client;
  Ticket ticket;
  std::vector<Protocol> protocols;  // each name once
  std::int32_t rebalance_timeout_ms;

  /// That of the request, or a new one: the instance id or the client id, and a random UUID.
  std::string member_id(Turn& turn) const;
};

/// Errors: INVALID_SESSION_TIMEOUT, INCONSISTENT_GROUP_PROTOCOL, INVALID_REQUEST.
Outcome<Join> check_join(const protocol::JoinGroupRequest& request, const Client& client, Ticket ticket,
                         const BrokerConfig& config);

std::size_t bytes_of(const std::vector<Protocol>& protocols);
/// nullptr if there is none of that name.
const Protocol* find_protocol(const std::vector<Protocol>& protocols, const std::string& name);

/// How many members know each protocol. Invariant: one protocol is known to all.
class ProtocolSupport {
 public:
  void add(const std::vector<Protocol>& protocols);
  void remove(const std::vector<Protocol>& protocols);
  std::size_t members() const { return members_; }

  /// The first of `protocols` that all members know, or nullptr. The member that has offered `replaced` does not count.
  const Protocol* first_common(const std::vector<Protocol>& protocols, const std::vector<Protocol>* replaced = nullptr) const;

 private:
  std::size_t members_ = 0;
  std::map<std::string, std::size_t> supporters_;
};

/// Member ids that were given out and have not joined yet (KIP-394). A client that never gets its answer leaves no member behind.
class PromisedIds {
 public:
  static bool needed_by(const Join& join);
  /// Answers `join` with MEMBER_ID_REQUIRED and a new id. Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<> promise(Turn& turn, const Join& join);
  /// Whether `join` comes with one of the ids.
  bool expects(const Join& join) const { return !join.request.group_instance_id && deadlines_.contains(join.request.member_id); }
  /// Returns: whether the id was there.
  bool remove(const std::string& member_id);
  void tick(Turn& turn);

  bool empty() const { return deadlines_.empty(); }
  std::size_t bytes() const { return bytes_; }

 private:
  std::map<std::string, Time> deadlines_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::group
