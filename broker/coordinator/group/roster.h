// Roster: the members of a group, by member id and, for static members (KIP-345), by instance id.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "broker/coordinator/group/group_context.h"

namespace faultline::group {

/// `Member` has the fields `id` and `instance_id`. They must not change while the member is in the
/// roster.
template <class Member>
class Roster {
 public:
  auto begin() { return members_.begin(); }
  auto end() { return members_.end(); }
  auto begin() const { return members_.begin(); }
  auto end() const { return members_.end(); }
  std::size_t size() const { return members_.size(); }
  bool empty() const { return members_.empty(); }
  const std::map<std::string, Member*>& instances() const { return instances_; }

  Member* find(const std::string& id) {
    const auto found = members_.find(id);
    return found == members_.end() ? nullptr : &found->second;
  }
  Member* find_instance(const InstanceId& instance_id) {
    const auto found = instance_id ? instances_.find(*instance_id) : instances_.end();
    return found == instances_.end() ? nullptr : found->second;
  }

  /// Errors: UNKNOWN_MEMBER_ID; FENCED_INSTANCE_ID, if the instance has another member id by now.
  Outcome<Member*> identify(const std::string& id, const InstanceId& instance_id) {
    Member* member = instance_id ? find_instance(instance_id) : find(id);
    if (member == nullptr)
      return ApiError(ErrorCode::unknown_member_id, "the group has no such member");
    if (member->id != id)
      return ApiError(ErrorCode::fenced_instance_id, "another member has taken this instance id");
    return member;
  }
  /// Works like identify(), but an admin may name a static member by its instance id alone.
  Outcome<Member*> identify_leaver(const std::string& id, const InstanceId& instance_id) {
    if (Member* member = find_instance(instance_id); member != nullptr && id.empty()) return member;
    return identify(id, instance_id);
  }

  /// Requires: no member in the roster has the same id.
  Member& add(Member member) {
    const std::string id = member.id;
    Member& added = members_.emplace(id, std::move(member)).first->second;
    if (added.instance_id) instances_[*added.instance_id] = &added;
    return added;
  }
  Member take(Member& member) {
    if (member.instance_id) instances_.erase(*member.instance_id);
    return std::move(members_.extract(member.id).mapped());
  }

 private:
  std::map<std::string, Member> members_;
  std::map<std::string, Member*> instances_;
};

}  // namespace faultline::group
