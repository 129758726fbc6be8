// Tests random requests from every producer that ever held an id, including zombies and late
// duplicates. The requests are mixed with timeouts, failovers and epoch exhaustion. In version 2, a
// producer's id and epoch identify one transaction, which the model tracks.
#include <set>

#include "broker/catalog/bugs.h"
#include "desk.h"

namespace faultline::transaction {
namespace {

struct RandomHistory : Desk {
  using Name = std::pair<std::int64_t, int>;

  std::vector<Producer> holders;
  std::map<Name, std::set<TopicPartition>> added;
  std::map<Name, bool> told;    // The outcomes that clients were told.
  std::map<Name, bool> marked;  // The outcomes that the markers recorded.
  bool sound = true;

  void hand_out(const Outcome<Producer>& response) {
    if (!response || *response == holders.back()) return;
    sound &= response->epoch < exhausted_epoch &&
             Name(response->id, response->epoch) > Name(holders.back().id, holders.back().epoch);
    holders.push_back(*response);
  }

  void mark() {
    for (const Decision& decision : write_markers()) {
      const Transaction& ended = decision.transaction;
      const Name name(ended.producer.id, ended.producer.epoch - (ended.bumped ? 1 : 0));
      sound &= marked.emplace(name, ended.commits()).second &&
               std::ranges::equal(ended.partitions, added[name]);
    }
  }

  void act() {
    const Producer asking =
        holders[holders.size() - 1 -
                (random.chance({1, 3}) ? random.below(std::min<std::size_t>(holders.size(), 3))
                                       : 0)];
    const Name name(asking.id, asking.epoch);
    const bool coin = random.chance({1, 2});
    switch (random.below(8)) {
      case 0: return hand_out(init(coin ? asking : Producer()));
      case 1: return pass(6s);
      case 2: return load();
      case 3: return mark();
      case 4: {
        const Outcome<Producer> next = end(asking, coin, 2);
        if (next) sound &= told.emplace(name, coin).first->second == coin;
        return hand_out(next);
      }
      default:
        if (add(asking, coin) != ErrorCode::none) return;
        sound &= asking == holders.back() && !told.contains(name);
        added[name].insert({"t", coin});
    }
  }

  bool holds(std::uint64_t seed) {
    random = RandomStream(seed);
    holders = {start_at(exhausted_epoch - 4)};
    for (int i = 0; i < 120; ++i) act();
    pass(10s);
    mark();
    for (const auto& [name, partitions] : added)
      sound &= marked.contains(name) && marked[name] == told[name];
    for (const auto& [name, committed] : told) sound &= !committed || marked[name];
    if (!any_bug_armed()) fail_over();
    return sound;
  }
};

bool all_histories_hold() {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    if (!RandomHistory().holds(seed)) return false;
  }
  return true;
}

}  // namespace

TEST_CASE(
    "txn: each partition of a transaction gets one marker, which matches the outcome sent to the "
    "client") {
  CHECK(all_histories_hold());
  for (const Bug* known :
       {&bugs::kafka_6119, &bugs::kafka_17754, &bugs::redpanda_6018, &bugs::prepare_not_resumed}) {
    CAPTURE(known->name);
    const ArmedBugs armed({known});
    CHECK(!all_histories_hold());
  }
}

}  // namespace faultline::transaction
