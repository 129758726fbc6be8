// Tests one group with a random mix of all kinds of members, admins, transactions, topic changes,
// compaction and failovers.
#include <set>

#include "rig.h"

namespace faultline::group {
namespace {

class Storm : public Rig {
 public:
  explicit Storm(std::uint64_t seed) {
    random = RandomStream(seed);
    add_partitions("u", 3);
    if (seed % 4 == 0) memory.bytes_max = 8000;
    for (std::uint64_t i = 0; i < seed % 5; ++i)
      modern_.emplace_back(std::to_string(i), instance());
    for (Classic& member : classic_) member.instance = instance();
  }

  void act() {
    const std::uint64_t kind = random.below(10);
    if (kind < 4) return act_classic(classic_[random.below(classic_.size())]);
    if (kind < 7 && !modern_.empty()) return act_modern(modern_[random.below(modern_.size())]);
    const std::int64_t producer_id = random.between(1, 2);
    switch (random.below(12)) {
      case 0: return compact();
      case 1:
        for (Classic& member : classic_) member.joining = no_request;
        return fail_over();
      case 2: delete_topic("u"); [[fallthrough]];
      case 3: return add_partitions("u", 1);
      case 4: commit({.producer_id = producer_id}, random.between(0, 99), {"u", 0}); break;
      case 5: return end_transaction(producer_id, random.chance({1, 2}));
      case 6: delete_offset({"u", 0}); break;
      case 7: delete_group(); break;
      default: pass(random.between(0s, 5s));
    }
  }

  /// Checks ownership after each batch, using only the records.
  void require_one_owner(std::size_t log_size_before) {
    for (std::size_t i = log_size_before; i < log.size(); ++i) {
      if (log[i].commits) continue;
      const Record record = decode({log[i].record.key, log[i].record.value}).value();
      if (record.key.type == RecordType::current)
        holdings_[record.key.name] = std::get<CurrentValue>(record.value.value_or(CurrentValue()));
    }
    std::vector<TopicShare> all;
    for (const auto& [id, current] : holdings_) {
      all.insert(all.end(), current.assigned.begin(), current.assigned.end());
      all.insert(all.end(), current.revoking.begin(), current.revoking.end());
    }
    const Partitions owned = partitions_in(all);
    REQUIRE(std::adjacent_find(owned.begin(), owned.end()) == owned.end());
  }

  bool any_waits() const {
    return std::ranges::any_of(classic_, [&](const Classic& member) {
      return member.joining != no_request && waits(member.joining);
    });
  }

 private:
  struct Classic {
    std::string id;
    InstanceId instance;
    int generation = -1;
    RequestId joining = no_request;
  };

  InstanceId instance() {
    return random.chance({1, 2}) ? InstanceId() : std::to_string(random.below(3));
  }
  Names topics() { return random.chance({2, 3}) ? Names{"t"} : Names{"u", "t"}; }

  void act_classic(Classic& member) {
    if (member.joining != no_request && !waits(member.joining)) {
      const auto response = joined(std::exchange(member.joining, no_request));
      member.id = response.error_code == ErrorCode::none ||
                          response.error_code == ErrorCode::member_id_required
                      ? response.member_id
                      : "";
      member.generation = response.generation_id;
      std::map<std::string, std::vector<int>> shares;
      for (const auto& other : response.members)
        shares[other.member_id] = {static_cast<int>(random.below(5))};
      if (random.chance({4, 5})) sync(member.id, member.generation, shares);
      return;
    }
    switch (random.below(8)) {
      case 0: leave(member.id, member.instance); [[fallthrough]];
      case 1: member.id.clear(); break;
      case 2: commit({member.id, member.generation}, random.between(0, 99), {"u", 0}); break;
      default:
        if (heartbeat(member.id, member.generation, member.instance) == ErrorCode::none) break;
        auto request = join_request(member.id, member.instance, topics(), {member.generation % 4});
        if (random.chance({1, 3}))
          request.protocols.insert(request.protocols.begin(),
                                   {"other", request.protocols[0].metadata});
        if (random.chance({1, 6})) request.protocols.pop_back();
        member.joining = join(request, static_cast<codec::Version>(random.between(3, 9)));
    }
  }

  void act_modern(Consumer& member) {
    switch (random.below(12)) {
      case 0: member.leave(*this, away_epoch); break;
      case 1:
      case 2: member.leave(*this); break;
      case 3: member.request.subscribed_topic_names = topics(); break;
      case 4: member.request.subscribed_topic_regex = random.chance({1, 2}) ? "" : "[tu]"; break;
      case 5: member.request.server_assignor = random.chance({1, 2}) ? "range" : "uniform"; break;
      case 6: beat(member.request); break;  // The response is lost.
      default: member.beat(*this);
    }
  }

  std::vector<Classic> classic_{3};
  std::vector<Consumer> modern_;
  std::map<std::string, CurrentValue> holdings_;
};

}  // namespace

TEST_CASE(
    "property: the state is the replay of the compacted log, a partition has one owner, and in the "
    "end nothing is left") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    Storm storm(seed);
    for (int i = 0; i < 300; ++i) {
      const std::size_t before = storm.log.size();
      storm.act();
      storm.require_one_owner(before);
      if (i % 10 == 0) storm.checked_replay();
    }
    storm.end_transaction(1, true);
    storm.end_transaction(2, false);
    storm.config.offsets_retention_minutes = 1;
    storm.pass(30min);
    REQUIRE(!storm.any_waits());
    REQUIRE(storm.memory.bytes_used == 0);
    REQUIRE(storm.checked_replay()->durable_state().empty());
  }
}

}  // namespace faultline::group
