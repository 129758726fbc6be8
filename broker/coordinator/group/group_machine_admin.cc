// The part of GroupMachine that lists, describes and deletes groups.
#include <algorithm>
#include <map>

#include "broker/coordinator/group/group_machine.h"

namespace faultline::group {
namespace {

/// Filters by the names of states or types, ignoring case. An empty filter accepts every name. A
/// request can have thousands of names and goes to every shard, so the filter does not copy the
/// names, and caches the result for each state.
class NameFilter {
 public:
  /// `names` must outlive the filter.
  explicit NameFilter(const std::vector<std::string>& names) : names_(names) {}

  bool passes(std::string_view name) {
    if (names_.empty()) return true;
    const auto is_same = [&](const std::string& other) {
      return std::ranges::equal(name, other, {}, lower, lower);
    };
    const auto [verdict, is_new] = verdicts_.try_emplace(std::string(name));
    if (is_new) verdict->second = std::ranges::any_of(names_, is_same);
    return verdict->second;
  }

 private:
  static char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

  const std::vector<std::string>& names_;
  std::map<std::string, bool> verdicts_;
};

}  // namespace

protocol::DescribeGroupsResponse::Group GroupMachine::describe_classic(
    const std::string& group_id, codec::Version version) const {
  protocol::DescribeGroupsResponse::Group description;
  description.group_id = group_id;
  const Group* group = find(group_id);
  if (group != nullptr && !group->consumer && !group->share) {
    description.group_state = group->state_name();
    description.protocol_type = group->protocol_type();
    if (group->classic) group->classic->describe(description);
    return description;
  }

  description.group_state = "Dead";
  if (version >= 6) {
    description.error_code = ErrorCode::group_id_not_found;
    description.error_message =
        "Group " + group_id + (group == nullptr ? " not found." : " is not a classic group.");
  }
  return description;
}

protocol::ConsumerGroupDescribeResponse::Group GroupMachine::describe_consumer(
    const Step& step, const std::string& group_id) const {
  protocol::ConsumerGroupDescribeResponse::Group description;
  description.group_id = group_id;
  if (group_id.empty()) {
    description.error_code = ErrorCode::invalid_group_id;
  } else if (const Group* group = find(group_id); group != nullptr && group->consumer) {
    group->consumer->describe(config_, step.image, description);
  } else {
    description.error_code = ErrorCode::group_id_not_found;
    description.error_message =
        "Group " + group_id + (group == nullptr ? " not found." : " is not a consumer group.");
  }
  return description;
}

void GroupMachine::list(const protocol::ListGroupsRequest& request,
                        std::vector<protocol::ListGroupsResponse::Group>& listed) const {
  NameFilter states(request.states_filter);
  NameFilter types(request.types_filter);
  for (const auto& [id, group] : groups_) {
    const std::string_view state = group.state_name();
    const std::string type(group.type_name());
    if (states.passes(state) && types.passes(type))
      listed.push_back({id, std::string(group.protocol_type()), std::string(state), type});
  }
}

ErrorCode GroupMachine::delete_group(Step& step, const std::string& group_id) {
  return code_of(with_group(step, group_id, [](Group& group, GroupContext& context) -> Outcome<> {
    if (group.is_blank()) return ApiError(ErrorCode::group_id_not_found);
    if (group.has_members() || (group.share && !group.share->members().empty()))
      return ApiError(ErrorCode::non_empty_group);
    if (group.share) context.step.caused_by(coordinator::StepCause::share_reset, context.group_id);
    group.delete_all(context);
    return {};
  }));
}

std::size_t GroupMachine::description_bytes(const std::string& group_id) const {
  const Group* group = find(group_id);
  if (group == nullptr) return 0;
  if (group->share) return group->share->description_bytes();
  if (group->consumer) return group->consumer->bytes() + group->consumer->repeated_bytes();
  return group->classic ? group->classic->bytes() : 0;
}

std::size_t GroupMachine::fetch_bytes(const protocol::OffsetFetchRequest::Group& request) const {
  const Group* group = find(request.group_id);
  if (group == nullptr) return 0;
  if (!request.topics) return group->offsets.bytes();
  std::size_t partitions = 0;
  for (const auto& topic : *request.topics) partitions += topic.partition_indexes.size();
  return std::min(group->offsets.bytes(),
                  partitions * bytes_per_character_max *
                      static_cast<std::size_t>(config_.offset_metadata_max_bytes));
}

std::size_t GroupMachine::list_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [id, group] : groups_) bytes += 128 + id.size() + group.protocol_type().size();
  return bytes;
}

}  // namespace faultline::group
