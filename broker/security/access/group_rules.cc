// The access rules for the group and offset APIs.
#include <map>
#include <set>

#include "broker/security/access/rules.h"

namespace faultline::rule {
namespace {

using namespace protocol;
using access::Access;

auto take_denied_groups(const Access& access, std::vector<std::string>& ids, Operation operation) {
  return take_denied(access, ids, [&](const std::string& id) {
    return access.require(operation, ResourceType::group, id);
  });
}

/// Describes the groups that the sender may see, and adds an error for each of the others. `ids` is
/// the request's list of groups.
template <class Request, class Response = client::ResponseTo<Request>>
Response screen_descriptions(const Screening<Request>& screening, std::vector<std::string>& ids) {
  const auto denied = take_denied_groups(screening.access, ids, Operation::describe);
  Response response = screening.serve_rest(ids, denied);
  for (auto& group : response.groups) {
    screening.access.pause();
    screening.access.restrict(group.authorized_operations, ResourceType::group, group.group_id);
  }

  for (const auto& [id, why] : denied) {
    auto& group = response.groups.emplace_back();
    group.group_id = id;
    group.error_code = why.code;
  }
  return response;
}

template <class Request>
Outcome<> require_subscription(const Access& access, const Request& request) {
  TRY(access.require(Operation::read, ResourceType::group, request.group_id));
  if (!request.subscribed_topic_names) return {};
  for (const std::string& name : *request.subscribed_topic_names) {
    access.pause();
    TRY(access.require(Operation::describe, ResourceType::topic, name));
  }
  return {};
}

Outcome<> require_assignment(const Access& access,
                             const ConsumerGroupDescribeResponse::Assignment& assignment) {
  for (const auto& topic : assignment.topic_partitions) {
    access.pause();
    TRY(access.require(Operation::describe, ResourceType::topic, topic.topic_name));
  }
  return {};
}

template <class Group>
Outcome<> require_assigned_topics(const Access& access, const Group& group) {
  for (const auto& member : group.members) {
    TRY(require_assignment(access, member.assignment));
    if constexpr (requires { member.target_assignment; })
      TRY(require_assignment(access, member.target_assignment));
  }
  return {};
}

/// Like screen_descriptions(), and also hides each group that has a hidden topic assigned.
template <class Request, class Response = client::ResponseTo<Request>>
Response screen_assignments(const Screening<Request>& screening) {
  Response response = screen_descriptions(screening, screening.request.group_ids);
  for (auto& group : response.groups) {
    const Outcome<> allowed = require_assigned_topics(screening.access, group);
    if (allowed) continue;
    typename Response::Group hidden;
    hidden.group_id = group.group_id;
    hidden.error_code = allowed.error().code;
    hidden.error_message = "the group reads a topic that the client may not describe";
    group = std::move(hidden);
  }
  return response;
}

/// Checks a request that changes the start offsets of a share group.
template <class Request, class Response = client::ResponseTo<Request>>
Response screen_start_offsets(const Screening<Request>& screening, Operation on_group) {
  const Access& access = screening.access;
  const Outcome<> allowed =
      access.require(on_group, ResourceType::group, screening.request.group_id);
  if (!allowed) return refused(screening.request, allowed.error());
  const auto denied = take_denied(access, screening.request.topics, [&](const auto& topic) {
    return access.require(Operation::read, ResourceType::topic, topic.topic_name);
  });

  Response response = screening.serve_rest(screening.request.topics, denied);
  for (const auto& one : denied) {
    auto& result = response.responses.emplace_back();
    result.topic_name = one.element.topic_name;
    if constexpr (requires { result.partitions; }) {
      for (const auto& partition : one.element.partitions)
        result.partitions.push_back({partition.partition_index, one.why.code});
    } else {
      result.error_code = one.why.code;
    }
  }
  return response;
}

/// Checks a request that changes the offsets of topics. `whole` is the result of the request-level
/// check; if it is an error, every topic gets that error.
template <class Request, class Response = client::ResponseTo<Request>>
Response screen_offsets(const Screening<Request>& screening, const Outcome<>& whole) {
  constexpr bool has_ids = requires(typename Request::Topic topic) { topic.topic_id; };
  const auto denied =
      take_denied(screening.access, screening.request.topics, [&](const auto& topic) -> Outcome<> {
        TRY(whole);
        Uuid id;
        if constexpr (has_ids) id = topic.topic_id;
        return screening.access.require_on_topic(Operation::read, topic.name, id);
      });

  Response response = whole ? screening.serve_rest(screening.request.topics, denied) : Response();
  for (const auto& [topic, why] : denied) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    if constexpr (has_ids) result.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions)
      result.partitions.push_back({partition.partition_index, why.code});
  }
  return response;
}

/// Hides the fetched offsets of topics that the sender may not see. If the request was for all
/// topics, such a topic is removed. Otherwise its offsets are replaced with an error.
void hide_offsets(const Access& access, std::vector<OffsetFetchResponse::Topic>& topics,
                  bool wants_all) {
  std::erase_if(topics, [&](OffsetFetchResponse::Topic& topic) {
    access.pause();
    // A request can name a group twice: once for all topics, and once for some topics by id. The
    // topics that were requested by id have no name here.
    if (wants_all && !topic.name.empty())
      return !access.allows(Operation::describe, ResourceType::topic, topic.name);
    if (const Outcome<> allowed =
            access.require_on_topic(Operation::describe, topic.name, topic.topic_id);
        !allowed) {
      for (auto& partition : topic.partitions)
        partition = {partition.partition_index, /*committed_offset=*/-1,
                     /*committed_leader_epoch=*/-1, /*metadata=*/"", allowed.error().code};
    }
    return false;
  });
}

/// Before version 8 a request has one group.
OffsetFetchResponse fetch_offsets_of_one(const Screening<OffsetFetchRequest>& screening) {
  const OffsetFetchRequest& request = screening.request;
  const Outcome<> allowed =
      screening.access.require(Operation::describe, ResourceType::group, request.group_id);
  OffsetFetchResponse response = serve_if(allowed, screening);
  if (allowed) hide_offsets(screening.access, response.topics, !request.topics);
  if (allowed || screening.version > 1 || !request.topics) return response;

  for (const auto& topic : *request.topics) {  // Version 1 has no top-level error code.
    response.topics.push_back({topic.name, {}});
    for (const std::int32_t index : topic.partition_indexes)
      response.topics.back().partitions.push_back({index, /*committed_offset=*/-1,
                                                   /*committed_leader_epoch=*/-1, /*metadata=*/"",
                                                   response.error_code});
  }
  return response;
}

}  // namespace

// A request that is refused entirely does not trigger the creation of the coordinator's topic.
FindCoordinatorResponse describe_keys(const Screening<FindCoordinatorRequest>& screening) {
  constexpr Version many_keys_since = 4;
  FindCoordinatorRequest& request = screening.request;
  const ResourceType type =
      request.key_type == 1 ? ResourceType::transactional_id : ResourceType::group;
  const auto check = [&](const std::string& key) {
    if (request.key_type == 2)
      return screening.access.require_on_cluster(Operation::cluster_action);
    return screening.access.require(Operation::describe, type, key);
  };

  if (screening.version < many_keys_since) {
    const Outcome<> allowed = check(request.key);
    FindCoordinatorResponse response = serve_if(allowed, screening);
    if (!allowed) response.node_id = response.port = -1;
    return response;
  }

  const auto denied = take_denied(screening.access, request.coordinator_keys, check);
  FindCoordinatorResponse response =
      request.coordinator_keys.empty() ? FindCoordinatorResponse() : screening.serve();
  for (const auto& [key, why] : denied)
    response.coordinators.push_back(
        {key, /*node_id=*/-1, /*host=*/"", /*port=*/-1, why.code, why.message});
  return response;
}

ConsumerGroupHeartbeatResponse subscribe(
    const Screening<ConsumerGroupHeartbeatRequest>& screening) {
  return serve_if(require_subscription(screening.access, screening.request), screening);
}

ShareGroupHeartbeatResponse subscribe(const Screening<ShareGroupHeartbeatRequest>& screening) {
  return serve_if(require_subscription(screening.access, screening.request), screening);
}

DescribeGroupsResponse describe_groups(const Screening<DescribeGroupsRequest>& screening) {
  return screen_descriptions(screening, screening.request.groups);
}

ConsumerGroupDescribeResponse describe_groups(
    const Screening<ConsumerGroupDescribeRequest>& screening) {
  return screen_assignments(screening);
}

ShareGroupDescribeResponse describe_groups(const Screening<ShareGroupDescribeRequest>& screening) {
  return screen_assignments(screening);
}

ListGroupsResponse list_groups(const Screening<ListGroupsRequest>& screening) {
  ListGroupsResponse response = screening.serve();
  if (!screening.access.allows_on_cluster(Operation::describe))
    hide(screening.access, response.groups, ResourceType::group,
         &ListGroupsResponse::Group::group_id);
  return response;
}

DeleteGroupsResponse delete_groups(const Screening<DeleteGroupsRequest>& screening) {
  const auto denied =
      take_denied_groups(screening.access, screening.request.groups_names, Operation::remove);
  DeleteGroupsResponse response = screening.serve_rest(screening.request.groups_names, denied);
  for (const auto& [id, why] : denied) response.results.push_back({id, why.code});
  return response;
}

OffsetCommitResponse commit_offsets(const Screening<OffsetCommitRequest>& screening) {
  return screen_offsets(screening, screening.access.require(Operation::read, ResourceType::group,
                                                            screening.request.group_id));
}

TxnOffsetCommitResponse commit_offsets(const Screening<TxnOffsetCommitRequest>& screening) {
  const Access& access = screening.access;
  Outcome<> allowed = access.require(Operation::write, ResourceType::transactional_id,
                                     screening.request.transactional_id);
  if (allowed)
    allowed = access.require(Operation::read, ResourceType::group, screening.request.group_id);
  return screen_offsets(screening, allowed);
}

OffsetDeleteResponse delete_offsets(const Screening<OffsetDeleteRequest>& screening) {
  const Outcome<> allowed =
      screening.access.require(Operation::remove, ResourceType::group, screening.request.group_id);
  return allowed ? screen_offsets(screening, allowed) : refused(screening.request, allowed.error());
}

OffsetFetchResponse fetch_offsets(const Screening<OffsetFetchRequest>& screening) {
  constexpr Version many_groups_since = 8;
  if (screening.version < many_groups_since) return fetch_offsets_of_one(screening);

  const Access& access = screening.access;
  std::vector<OffsetFetchRequest::Group>& groups = screening.request.groups;
  const auto denied = take_denied(access, groups, [&](const auto& group) {
    return access.require(Operation::describe, ResourceType::group, group.group_id);
  });
  std::set<std::string_view> with_all_topics;
  for (const OffsetFetchRequest::Group& group : groups) {
    if (!group.topics) with_all_topics.insert(group.group_id);
  }

  OffsetFetchResponse response = screening.serve_rest(groups, denied);
  for (auto& group : response.groups)
    hide_offsets(access, group.topics, with_all_topics.contains(group.group_id));
  for (const auto& [group, why] : denied) response.groups.push_back({group.group_id, {}, why.code});
  return response;
}

AlterShareGroupOffsetsResponse commit_offsets(
    const Screening<AlterShareGroupOffsetsRequest>& screening) {
  return screen_start_offsets(screening, Operation::read);
}

DeleteShareGroupOffsetsResponse delete_offsets(
    const Screening<DeleteShareGroupOffsetsRequest>& screening) {
  return screen_start_offsets(screening, Operation::remove);
}

DescribeShareGroupOffsetsResponse fetch_offsets(
    const Screening<DescribeShareGroupOffsetsRequest>& screening) {
  using Topic = DescribeShareGroupOffsetsResponse::Group::Topic;
  const Access& access = screening.access;
  auto& groups = screening.request.groups;
  const auto denied = take_denied(access, groups, [&](const auto& group) {
    return access.require(Operation::describe, ResourceType::group, group.group_id);
  });
  const auto may_describe = [&](const auto& topic) {
    return access.require(Operation::describe, ResourceType::topic, topic.topic_name);
  };
  std::map<std::string_view, std::vector<Topic>> refusals;
  for (auto& group : groups) {
    if (!group.topics) continue;
    std::vector<Topic>& topics = refusals[group.group_id];
    for (const auto& [topic, why] : take_denied(access, *group.topics, may_describe)) {
      topics.push_back({topic.topic_name});
      for (const std::int32_t index : topic.partitions)
        topics.back().partitions.push_back(
            {.partition_index = index, .start_offset = -1, .error_code = why.code});
    }
  }

  DescribeShareGroupOffsetsResponse response = screening.serve_rest(groups, denied);
  for (auto& group : response.groups) {
    hide(access, group.topics, ResourceType::topic, &Topic::topic_name);
    if (const auto own = refusals.find(group.group_id); own != refusals.end())
      group.topics.insert(group.topics.end(), own->second.begin(), own->second.end());
  }
  for (const auto& [group, why] : denied) response.groups.push_back({group.group_id, {}, why.code});
  return response;
}

}  // namespace faultline::rule
