// Measures the cost of a group assignment, the time until a group is stable, and the rate of offset
// commits.
#include <algorithm>
#include <deque>
#include <numeric>

#include "broker/client/coordinator.h"
#include "broker/coordinator/group/assignor.h"
#include "broker/protocol/messages/consumer_group_heartbeat.h"
#include "broker/protocol/messages/offset_commit.h"
#include "tests/bench/coordinator_loads.h"
#include "tests/bench/posix.h"
#include "tests/bench/real_clients.h"

namespace faultline::bench {
namespace {

/// Builds a group with 1,000 members and 100 topics of 100 partitions. Subscription n omits the
/// first n topics.
group::AssignmentProblem large_group(std::uint32_t subscriptions) {
  constexpr std::uint32_t topics = 100;
  group::AssignmentProblem problem;
  problem.partition_counts.assign(topics, 100);
  for (std::uint32_t first = 0; first < subscriptions; ++first) {
    std::vector<std::uint32_t>& wanted = problem.subscriptions.emplace_back(topics - first);
    std::iota(wanted.begin(), wanted.end(), first);
  }
  for (std::uint32_t member = 0; member < 1000; ++member)
    problem.members.push_back({member % subscriptions, {}});
  return problem;
}

/// Times the initial assignment and the reassignment after a member leaves. Returns the longer
/// time, in milliseconds.
Result<double> assignment_ms(decltype(&group::assign_uniform) assign,
                             group::AssignmentProblem problem) {
  double longest = 0;
  for (int round = 0; round < 2; ++round) {
    const double before = TRY(processor_seconds(0));
    const std::vector<group::Share> shares = assign(problem);
    const double after = TRY(processor_seconds(0));
    longest = std::max(longest, after - before);
    for (std::size_t i = 0; i < shares.size(); ++i) problem.members[i].previous = shares[i];
    problem.members.erase(problem.members.begin());
  }
  return longest * 1e3;
}

struct GroupConnection {
  GroupConnection(const LoadTarget& target, const std::string& group)
      : cluster(target.env, target.cluster, group),
        coordinator(cluster, client::CoordinatorKind::group, group) {}

  client::Cluster cluster;
  client::Coordinator coordinator;
};

/// A KIP-848 group whose members do nothing but send heartbeats, and confirm each assignment at
/// once.
class SettlingGroup {
 public:
  static constexpr std::int32_t size = 100;
  static constexpr std::int32_t partitions = 300;
  static constexpr const char* name = "bench-settle";

  explicit SettlingGroup(const LoadTarget& target) : target_(target) {}

  Result<> run_member(std::int32_t number) {
    GroupConnection connection(target_, name);
    Member& member = members_[static_cast<std::size_t>(number)];
    protocol::ConsumerGroupHeartbeatRequest request;
    request.group_id = name;
    request.member_id = "member-" + std::to_string(number);
    request.rebalance_timeout_ms = 60'000;
    request.subscribed_topic_names = std::vector<std::string>{name};
    request.topic_partitions.emplace();
    // Spread the heartbeats over the interval.
    TRY(sleep_until(target_.env.clock.now() + number * 5ms));
    while (number < present_) {
      const auto response = TRY(plain(connection.coordinator.ask(request, {target_.deadline()})));
      interval_ = std::chrono::milliseconds(response.heartbeat_interval_ms);
      request.member_epoch = member.epoch = response.member_epoch;
      request.subscribed_topic_names.reset();
      member.heard = target_.env.clock.now();
      if (response.assignment) take(*response.assignment, member, request);
      changed_.notify_all();
      if (!response.assignment) TRY(sleep_until(member.heard + interval_));
    }
    if (number != size - 1) return {};
    request.member_epoch = -1;
    member.heard = target_.env.clock.now();
    TRY(plain(connection.coordinator.ask(request, {target_.deadline()})));
    return {};
  }

  /// Measures the settling time after one member leaves, and after another stops sending
  /// heartbeats.
  Result<> measure(BenchResult& result) {
    // group.consumer.session.timeout.ms of the benchmark's brokers
    constexpr Duration session = 2s;
    TRY(wait_settled());
    for (const bool leaves : {true, false}) {
      const Member& gone = members_[static_cast<std::size_t>(--present_)];
      TRY(wait_settled());
      const std::chrono::duration<double> took =
          target_.env.clock.now() - gone.heard - (leaves ? 0s : session);
      result.metrics.push_back(
          {leaves ? "100 members settle after one has left" : "the same after a session has ended",
           took / interval_, "heartbeats", 0, 2});
    }
    present_ = 0;
    return {};
  }

 private:
  struct Member {
    std::int32_t epoch = 0;
    std::size_t owned = 0;
    Time heard;
  };

  static void take(const protocol::ConsumerGroupHeartbeatResponse::Assignment& assignment,
                   Member& member, protocol::ConsumerGroupHeartbeatRequest& request) {
    request.topic_partitions.emplace();
    member.owned = 0;
    for (const auto& topic : assignment.topic_partitions) {
      request.topic_partitions->push_back({topic.topic_id, topic.partitions});
      member.owned += topic.partitions.size();
    }
  }

  bool is_settled() const {
    std::size_t owned = 0;
    for (const Member& member : std::span(members_).first(static_cast<std::size_t>(present_))) {
      if (member.epoch != members_.front().epoch || member.owned == 0) return false;
      owned += member.owned;
    }
    return owned == partitions;
  }

  Result<> wait_settled() {
    return changed_.wait_until([this] { return is_settled(); }, target_.deadline());
  }

  const LoadTarget& target_;
  std::vector<Member> members_{size};
  std::int32_t present_ = size;
  Duration interval_{};
  Condition changed_;
};

}  // namespace

Result<> measure_assignors(BenchResult& result) {
  const double uniform = TRY(assignment_ms(group::assign_uniform, large_group(1)));
  const double mixed = TRY(assignment_ms(group::assign_uniform, large_group(50)));
  const double range = TRY(assignment_ms(group::assign_range, large_group(1)));
  result.metrics.push_back(
      {"10,000 partitions to 1,000 members, uniform", uniform, "ms of a core", 0, 50});
  result.metrics.push_back(
      {"the same with 50 different subscriptions", mixed, "ms of a core", 0, 50});
  result.metrics.push_back(
      {"10,000 partitions to 1,000 members, range", range, "ms of a core", 0, 50});
  return {};
}

Result<> measure_settling(const LoadTarget& target, BenchResult& result) {
  TRY(create_topic(target.env, target.cluster, SettlingGroup::name, SettlingGroup::partitions, 1));
  SettlingGroup group(target);
  return all_at_once(target.env, SettlingGroup::size + 1, [&](std::int32_t i) {
    return i < SettlingGroup::size ? group.run_member(i) : group.measure(result);
  });
}

Result<> measure_commits(const LoadTarget& target, BenchResult& result) {
  constexpr std::int32_t count = 64;
  const std::string topic = "bench-commits";
  TRY(create_topic(target.env, target.cluster, topic, count, 1));
  for (const std::int32_t groups : {1, count}) {
    std::deque<GroupConnection> connections;
    for (std::int32_t i = 0; i < count; ++i)
      connections.emplace_back(target, "bench-" + std::to_string(i % groups));
    std::int64_t offset = 0;
    const auto commit = [&](std::int32_t i) -> Result<> {
      client::Coordinator& coordinator = connections[static_cast<std::size_t>(i)].coordinator;
      protocol::OffsetCommitRequest request;
      request.group_id = coordinator.key();
      request.topics.push_back(
          {topic, {{i, ++offset, /*committed_leader_epoch=*/-1, /*committed_metadata=*/""}}});
      TRY(plain(coordinator.ask(request, {target.deadline()}, client::FirstPartitionError())));
      return {};
    };
    const Samples samples = TRY(repeat_operation(target, count, commit));
    result.metrics.push_back(
        {groups == 1 ? "offset commits, 64 connections of one group" : "the same in 64 groups",
         rate_of(samples), "1/s", 50'000});
  }
  return {};
}

}  // namespace faultline::bench
