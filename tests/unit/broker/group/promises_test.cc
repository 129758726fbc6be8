// What a group promises its clients, whatever they do within their protocols. property_test.cc
// checks the machine's own invariants instead.
#include "base/counter.h"
#include "flock.h"

namespace faultline::group {
namespace {

void ignore_first_use(const Counter&, std::int64_t) {}

/// A share group whose members change their subscriptions, restart and lose responses, while its
/// topics grow, go and come back.
class Queue : public Rig {
 public:
  explicit Queue(std::uint64_t seed) : members_(1 + seed % 5) {
    random = RandomStream(seed);
    config.group_share_assignment_interval_ms = seed % 2 == 0 ? 0 : 1000;
    add_partitions("u", 1);
  }

  void disturb() {
    Member& one = members_[random.below(members_.size())];
    const std::string topic = random.chance({1, 2}) ? "t" : "u";
    switch (random.below(16)) {
      case 0: return restart(one);
      case 1:
        one.topics = std::array<Names, 3>{{{"t"}, {"u"}, {"t", "u"}}}[random.below(3)];
        one.sends_all = true;
        return;
      case 2: return pass(random.between(0s, random.chance({1, 6}) ? 60s : 2s));
      case 3: return add_partitions(topic, 1);
      case 4:
        return image.topic(topic) != nullptr && random.chance({1, 3}) ? delete_topic(topic)
                                                                      : compact();
      case 5: return fail_over();
      default: act(one, random.chance({1, 8}));
    }
  }

  /// Once all is quiet, each subscribed partition has a member, and each member has work.
  void settle() {
    for (int second = 0; second < 50; ++second) {
      for (Member& one : members_) act(one, /*loses_response=*/false);
      pass(1s);
    }
    std::set<TopicIdPartition> wanted;
    std::set<TopicIdPartition> assigned;
    for (const Member& one : members_) {
      REQUIRE(std::ranges::includes(wanted_by(one), one.assigned));
      REQUIRE(one.assigned.empty() == wanted_by(one).empty());
      wanted.merge(wanted_by(one));
      assigned.insert(one.assigned.begin(), one.assigned.end());
    }
    REQUIRE((assigned == wanted));
  }

 private:
  struct Member {
    std::string id{};
    int epoch = joining_epoch;
    Names topics{"t"};
    bool sends_all = true;
    Partitions assigned{};
  };

  std::set<TopicIdPartition> wanted_by(const Member& one) const {
    std::set<TopicIdPartition> wanted;
    for (const std::string& name : one.topics) {
      const metadata::TopicImage* const topic = image.topic(name);
      if (topic == nullptr) continue;
      for (const auto& record : topic->partitions) wanted.insert({topic->id, record.partition});
    }
    return wanted;
  }

  auto send(const protocol::ShareGroupHeartbeatRequest& request) {
    return step([&](Step& taken) { return machine->share_heartbeat(taken, request, {}); });
  }

  void restart(Member& one) {
    if (random.chance({1, 2})) static_cast<void>(send({"g", one.id, leaving_epoch}));
    one = {.topics = one.topics};
  }

  void act(Member& one, bool loses_response) {
    if (one.id.empty()) one.id = "m" + std::to_string(++started_);
    protocol::ShareGroupHeartbeatRequest request{"g", one.id, one.epoch};
    if (one.sends_all) request.subscribed_topic_names = one.topics;
    const auto response = send(request);
    if (!response) one = {.id = one.id, .topics = one.topics};
    one.sends_all = !response || loses_response;
    if (one.sends_all) return;

    one.epoch = response->member_epoch;
    one.sends_all = one.epoch == joining_epoch;
    if (!response->assignment) return;
    one.assigned = partitions_in(response->assignment->topic_partitions);
    for (const TopicIdPartition& partition : one.assigned) {
      // A target may still have a topic that was just deleted.
      if (image.topic(partition.topic_id) == nullptr) continue;
      REQUIRE(wanted_by(one).contains(partition));
      REQUIRE(machine->groups().at("g").share->states().find(partition) != nullptr);
    }
  }

  std::vector<Member> members_;
  int started_ = 0;
};

template <class Clients>
void check_promises(std::uint64_t seeds) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    const CountersNearLimits counters(seed, ignore_first_use);
    Clients clients(seed);
    for (std::uint64_t turn = 0; turn < 30 + seed % 7 * 40; ++turn) clients.disturb();
    clients.settle();
  }
}

}  // namespace

TEST_CASE("promises: members that keep to their protocols share the partitions of their topics") {
  check_promises<Flock>(1000);
}

TEST_CASE(
    "promises: the members of a share group get all partitions of their topics, and no other") {
  check_promises<Queue>(300);
}

TEST_CASE("promises: an older epoch commits a partition that it kept, also when epochs wrap") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    const CountersNearLimits counters(seed, ignore_first_use);
    Rig rig;
    Consumer owner("a");
    REQUIRE(owner.beat(rig) == ErrorCode::none);
    const int first_epoch = owner.request.member_epoch;
    for (int turn = 0; turn < 10; ++turn) {
      REQUIRE(Consumer("b" + std::to_string(turn), {}, {"other"}).beat(rig) == ErrorCode::none);
      REQUIRE(owner.beat(rig) == ErrorCode::none);
      REQUIRE(rig.commit({"a", first_epoch}) == ErrorCode::none);
    }
  }
}

}  // namespace faultline::group
