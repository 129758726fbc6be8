// Tests with members that do not follow the protocol, and with requests from stale members.
#include <algorithm>

#include "broker/client/admin/admin_groups.h"
#include "broker/client/consumer/group_config.h"
#include "broker/protocol/messages/consumer_group_heartbeat.h"
#include "broker/protocol/messages/heartbeat.h"
#include "broker/protocol/messages/join_group.h"
#include "broker/protocol/messages/leave_group.h"
#include "broker/protocol/messages/offset_commit.h"
#include "broker/protocol/messages/sync_group.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/workloads/conformance.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using client::MemberIdentity;
using protocol::ErrorCode;

constexpr Duration short_timeout = 400ms;
constexpr Duration endless_session = 20min;

// The base class for the tests of both kinds of group.
class GroupTest {
 protected:
  explicit GroupTest(ConformanceTest& test)
      : test_(test), coordinator_(test.cluster, client::CoordinatorKind::group, test.name) {}

  // Returns whether the result of a heartbeat shows that the member was removed from the group.
  static ClientResult<bool> is_removed(const ClientResult<>& heartbeat) {
    if (heartbeat) return false;
    const ErrorCode code = heartbeat.error().code;
    if (code == ErrorCode::rebalance_in_progress) return false;
    if (heartbeat.error().retriable()) return heartbeat.error();
    return true;
  }

  ConformanceTest& test_;
  client::Coordinator coordinator_;
};

class ClassicGroupTest : GroupTest {
 public:
  explicit ClassicGroupTest(ConformanceTest& test) : GroupTest(test) {}

  ClientResult<> run() {
    enum class Course : std::uint8_t { never_joins_again, is_replaced, leaves };
    const auto course = static_cast<Course>(test_.random.below(3));
    MemberIdentity member = newcomer();
    if (course == Course::is_replaced) member.instance_id = "instance";

    TRY(join(member));
    TRY(sync(member));
    TRY(test_.pause(1s));

    if (course == Course::never_joins_again) return leave_behind(member);
    return course == Course::is_replaced ? replace(member) : leave(member);
  }

 private:
  MemberIdentity newcomer() const {
    MemberIdentity member;
    member.group_id = test_.name;
    return member;
  }

  ClientResult<> join(MemberIdentity& member) {
    const auto error_of = [](const protocol::JoinGroupResponse& response) {
      return response.error_code == ErrorCode::member_id_required ? ErrorCode::none
                                                                  : response.error_code;
    };

    // Before version 4 a member gets its id without a second request, and before version 5 it
    // cannot be static.
    const auto version =
        static_cast<protocol::Version>(test_.random.between(member.instance_id ? 5 : 1, 9));
    for (;;) {
      const protocol::JoinGroupRequest request{test_.name,
                                               client::wire_milliseconds(endless_session),
                                               client::wire_milliseconds(short_timeout),
                                               member.member_id,
                                               member.instance_id,
                                               "test",
                                               {{"plain", {1}}},
                                               {}};
      const protocol::JoinGroupResponse joined =
          TRY(test_.once(coordinator_, request, version, error_of));
      member.member_id = joined.member_id;
      if (joined.error_code == ErrorCode::member_id_required) continue;

      member.generation = joined.generation_id;
      return test_.expect(joined.generation_id > 0 && joined.protocol_name == "plain", "join",
                          "a join names its protocol");
    }
  }

  ClientResult<> sync(const MemberIdentity& member) {
    const protocol::SyncGroupRequest request{
        test_.name, member.generation, member.member_id,         member.instance_id,
        "test",     "plain",           {{member.member_id, {7}}}};
    const protocol::SyncGroupResponse synced = TRY(test_.once(coordinator_, request));
    return test_.expect(synced.assignment == Blob{7}, "assignment",
                        "a member gets the assignment that its leader has sent");
  }

  ClientResult<> heartbeat(const MemberIdentity& member) {
    TRY(test_.once(coordinator_, protocol::HeartbeatRequest{test_.name, member.generation,
                                                            member.member_id, member.instance_id}));
    return {};
  }

  ClientResult<> commit(const MemberIdentity& member) {
    const auto request = client::commit_request<protocol::OffsetCommitRequest>(
        member, {{test_.state.partitions_of({})[0], 1}});
    TRY(test_.once(coordinator_, request, client::highest_version, client::FirstPartitionError()));
    return {};
  }

  // Forces a rebalance that `lazy` does not join, and checks that `lazy` is then rejected.
  ClientResult<> leave_behind(const MemberIdentity& lazy) {
    MemberIdentity next = newcomer();
    TRY(test_.eventually("rebalance", "a rebalance ends without a member that does not join again",
                         [&]() -> ClientResult<bool> {
                           TRY(join(next));
                           return true;
                         }));
    TRY(sync(next));  // Only this sync proves that the current coordinator has responded.
    TRY(test_.expect(next.generation > lazy.generation, "next-generation",
                     "a rebalance raises the generation"));
    return test_.expect_refusal(commit(lazy), {ErrorCode::unknown_member_id}, "zombie",
                                "a member that was left behind is refused");
  }

  ClientResult<> replace(const MemberIdentity& old) {
    MemberIdentity next = newcomer();
    next.instance_id = old.instance_id;
    TRY(join(next));
    TRY(test_.expect(next.generation == old.generation, "static-rebalance",
                     "a static member returns without a rebalance"));

    TRY(test_.pause(1s));
    const std::string_view what = "the predecessor of a static member is fenced";
    TRY(test_.expect_refusal(commit(old), {ErrorCode::fenced_instance_id}, "static-zombie", what));
    // As in Kafka, a coordinator that is still loading accepts every heartbeat.
    return test_.eventually("static-zombie", what, [&] { return is_removed(heartbeat(old)); });
  }

  ClientResult<> leave(const MemberIdentity& member) {
    TRY(commit(member));
    TRY(test_.once(coordinator_, protocol::LeaveGroupRequest{
                                     test_.name, member.member_id, {{member.member_id, {}, {}}}}));
    TRY(test_.pause(1s));
    TRY(test_.expect_refusal(commit(member), {ErrorCode::unknown_member_id}, "left",
                             "a member that has left is refused"));

    client::GroupAdmin groups(test_.admin);
    TRY(groups.remove(test_.name, test_.soon().deadline));
    TRY(test_.pause(1s));
    return test_.eventually("deleted-group", "a deleted group has no offsets",
                            [&]() -> ClientResult<bool> {
                              return TRY(groups.offsets(test_.name, test_.soon().deadline)).empty();
                            });
  }
};

class ConsumerGroupTest : GroupTest {
 public:
  explicit ConsumerGroupTest(ConformanceTest& test) : GroupTest(test) {}

  ClientResult<> run() {
    TRY(test_.create_topic(partitions));
    Member first = newcomer("first");
    TRY(test_.eventually("assignment", "the only member gets all partitions",
                         [&]() -> ClientResult<bool> {
                           TRY(heartbeat(first));
                           return first.owned() == partitions;
                         }));
    return test_.random.chance({1, 2}) ? stay_silent() : never_revoke(first);
  }

 private:
  static constexpr std::int32_t partitions = 2;

  struct Member {
    MemberIdentity identity;
    std::vector<protocol::ConsumerGroupHeartbeatRequest::TopicPartitions> topics{};
    bool revokes = true;

    std::int64_t owned() const {
      return topics.empty() ? 0 : std::ssize(topics.front().partitions);
    }
  };

  Member newcomer(const std::string& id) const {
    Member member;
    member.identity.group_id = test_.name;
    member.identity.member_id = id;
    member.identity.generation = 0;
    return member;
  }

  ClientResult<> heartbeat(Member& member) {
    protocol::ConsumerGroupHeartbeatRequest request;
    request.group_id = test_.name;
    request.member_id = member.identity.member_id;
    request.member_epoch = member.identity.generation;
    request.rebalance_timeout_ms = client::wire_milliseconds(short_timeout);
    request.subscribed_topic_names = {test_.name};
    request.topic_partitions = member.topics;

    const protocol::ConsumerGroupHeartbeatResponse response =
        TRY(test_.once(coordinator_, request));
    member.identity.generation = response.member_epoch;
    if (!response.assignment || !member.revokes) return {};
    member.topics.clear();
    for (const auto& topic : response.assignment->topic_partitions)
      member.topics.push_back({topic.topic_id, topic.partitions});
    return {};
  }

  ClientResult<> never_revoke(Member& first) {
    TRY(heartbeat(first));
    first.revokes = false;
    Member second = newcomer("second");
    return test_.eventually(
        "revocation", "a member that does not revoke is removed", [&]() -> ClientResult<bool> {
          TRY(heartbeat(second));
          if (TRY(is_removed(heartbeat(first)))) return true;
          TRY(test_.expect(second.owned() == 0, "two-owners",
                           "a partition is given only after its owner has revoked it"));
          return false;
        });
  }

  ClientResult<> stay_silent() {
    return test_.eventually(
        "session", "a silent member is removed",
        [this]() -> ClientResult<bool> {
          const auto described =
              client::GroupAdmin(test_.admin).describe(test_.name, test_.soon().deadline);
          if (!described && described.error().code == ErrorCode::group_id_not_found) return true;
          return TRY(described).members.empty();
        },
        1ms * server_number(test_.state.scenario, "group.consumer.session.timeout.ms"));
  }
};

}  // namespace

ClientResult<> test_classic_group(ConformanceTest& test) { return ClassicGroupTest(test).run(); }
ClientResult<> test_consumer_group(ConformanceTest& test) { return ConsumerGroupTest(test).run(); }

}  // namespace faultline::harness
