// The parts of JoinGroup that classic groups and consumer groups share.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "broker/coordinator/group/group_context.h"

namespace faultline::group {

/// A JoinGroup request that has passed check_join().
struct Join {
  const protocol::JoinGroupRequest& request;
  const Client& client;
  RequestId request_id;
  std::vector<Protocol> protocols;  // Each protocol name appears only once.
  std::int32_t rebalance_timeout_ms;

  /// Returns the member id of the request. If that is empty, makes a new id from the instance id or
  /// client id and a random UUID.
  std::string member_id(GroupContext& context) const;
};

/// Errors: INVALID_SESSION_TIMEOUT, INCONSISTENT_GROUP_PROTOCOL, INVALID_REQUEST.
Outcome<Join> check_join(const protocol::JoinGroupRequest& request, const Client& client,
                         RequestId request_id, const BrokerConfig& config);

std::size_t bytes_of(const std::vector<Protocol>& protocols);
/// Returns nullptr if no protocol has that name.
const Protocol* find_protocol(const std::vector<Protocol>& protocols, const std::string& name);

/// Counts how many members support each protocol. Invariant: at least one protocol is supported by
/// all members.
class ProtocolSupport {
 public:
  void add(const std::vector<Protocol>& protocols);
  void remove(const std::vector<Protocol>& protocols);
  std::size_t members() const { return members_; }

  /// Returns the first of `protocols` that all members support, or nullptr. Ignores the member
  /// whose protocols are `replaced`.
  const Protocol* first_common(const std::vector<Protocol>& protocols,
                               const std::vector<Protocol>* replaced = nullptr) const;

 private:
  std::size_t members_ = 0;
  std::map<std::string, std::size_t> supporters_;
};

/// The member ids that the coordinator has issued to clients that have not joined yet (KIP-394).
/// These clients do not count as members, so a lost response does not create an orphaned member.
class PromisedIds {
 public:
  /// Returns whether the client must first obtain a member id and then join again with it.
  static bool needed_by(const Join& join);
  /// Responds to `join` with MEMBER_ID_REQUIRED and a new id. Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<> promise(GroupContext& context, const Join& join);
  /// Returns whether `join` carries one of the promised ids.
  bool expects(const Join& join) const {
    return !join.request.group_instance_id && deadlines_.contains(join.request.member_id);
  }
  /// Returns whether the id was in the set.
  bool remove(const std::string& member_id);
  void tick(GroupContext& context);

  bool empty() const { return deadlines_.empty(); }
  std::size_t bytes() const { return bytes_; }

 private:
  std::map<std::string, Time> deadlines_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::group
