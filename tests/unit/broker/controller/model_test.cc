// Tests the controller against a model of each replica's log. Three properties must hold for any
// order of fencing, disk wipes, reassignments and reports:
// - A cleanly elected leader has all committed records.
// - No incarnation leads in an epoch in which another incarnation has led.
// - An unclean election never picks an empty disk while one of the last complete replicas still has
//   some records.
//
// Replication in the model is idealized. A follower copies either its leader's whole log or
// nothing, and brokers learn every decision at once. Other tests cover failures between brokers.
// This test checks that the controller is never misled, even by late reports.
#include <deque>
#include <set>

#include "broker/catalog/bugs.h"
#include "cluster_fixture.h"
#include "tier.h"

namespace faultline::controller::testing {
namespace {

using Log = std::vector<std::uint64_t>;

bool begins_with(const Log& log, const Log& prefix) {
  return log.size() >= prefix.size() && std::equal(prefix.begin(), prefix.end(), log.begin());
}

struct Ghost {
  TopicIdPartition name;
  std::int32_t min_isr = 1;
  std::map<BrokerId, Log> logs;
  Log committed;
  std::set<BrokerId> blank;  // Brokers that lost their disk and have not been in sync since.
  // The brokers that had all records at the last commit, and still have their disks.
  std::set<BrokerId> had_all;
  std::map<std::int32_t, std::pair<BrokerId, BrokerEpoch>> led_by;  // By leader epoch.
};

class Model {
 public:
  explicit Model(std::uint64_t seed) : cluster_(test_config()), random_(seed) {
    for (BrokerId id = 0; id < brokers; ++id) cluster_.join(id);
    for (const int min_isr : {1, 2}) {
      Ghost ghost;
      ghost.min_isr = min_isr;
      ghost.name = cluster_.topic("topic-" + std::to_string(min_isr), {0, 1, 2},
                                  {{"min.insync.replicas", std::to_string(min_isr)}});
      ghosts_.push_back(std::move(ghost));
    }
  }

  /// Returns a description of the first violation, or an empty string.
  std::string run(int steps) {
    for (int i = 0; i < steps && wrong_.empty(); ++i) {
      step();
      look();
    }
    return wrong_;
  }

  int clean_elections() const { return clean_elections_; }
  int unclean_elections() const { return unclean_elections_; }
  int committed() const { return commits_; }

 private:
  static constexpr BrokerId brokers = 4;

  BrokerId any_broker() { return static_cast<BrokerId>(random_.below(brokers)); }
  Ghost& any_ghost() { return ghosts_[random_.below(ghosts_.size())]; }
  void take() {
    for (const metadata::Record& record : cluster_.controller.take_records())
      (void)cluster_.replayed.apply(record);
  }

  void step() {
    switch (random_.below(10)) {
      case 0: return fall_silent(any_broker());
      case 1:
      case 2: return come_back(any_broker());
      case 3: return produce(any_ghost());
      case 4:
      case 5: return replicate(any_ghost());
      case 6: return report_isr(any_ghost());
      case 7: return deliver_report();
      case 8: return move(any_ghost());
      default: return report_log_ends();
    }
  }

  void fall_silent(BrokerId id) {
    const auto* broker = cluster_.image().broker(id);
    if (broker == nullptr || broker->fenced) return;
    (void)cluster_.controller.heartbeat(
        cluster_.now, {id, cluster_.epochs[id], cluster_.image().applied(), true, false});
    take();
    down_.insert(id);
  }

  void come_back(BrokerId id) {
    if (!down_.contains(id) && random_.below(4) != 0) return;  // A live broker may restart too.
    for (int half = 0; half < 2; ++half) {  // Let only this broker's session expire.
      cluster_.now += cluster_.config.session_timeout / 2;
      cluster_.hear_all_but(id);
      if (half == 0) cluster_.controller.tick(cluster_.now);
    }
    Registration request = cluster_.registration(id);
    request.directories = cluster_.image().broker(id)->directories;
    if (down_.contains(id) && random_.below(8) == 0)
      REQUIRE(cluster_.controller.unregister_broker(id).has_value());
    switch (random_.below(4)) {
      case 0:  // The disk is empty.
        request.directories = {Uuid::of(4, ++directories_)};
        for (Ghost& ghost : ghosts_) {
          ghost.logs[id].clear();
          ghost.had_all.erase(id);
          ghost.blank.insert(id);
        }
        break;
      case 1: {  // Recovery has detected that part of a log is lost.
        Ghost& ghost = any_ghost();
        Log& log = ghost.logs[id];
        log.resize(random_.below(log.size() + 1));
        request.damaged = {ghost.name};
        break;
      }
      default: break;
    }
    const Outcome<BrokerEpoch> epoch = cluster_.controller.register_broker(cluster_.now, request);
    REQUIRE(epoch.has_value());
    cluster_.epochs[id] = *epoch;
    take();
    look();
    (void)cluster_.controller.heartbeat(cluster_.now,
                                        {id, *epoch, cluster_.image().applied(), false, false});
    take();
    down_.erase(id);
  }

  void produce(Ghost& ghost) {
    const PartitionRecord& partition = cluster_.at(ghost.name);
    if (partition.leader == no_broker) return;
    ghost.logs[partition.leader].push_back(++values_);
    commit(ghost);
  }

  void replicate(Ghost& ghost) {
    const PartitionRecord& partition = cluster_.at(ghost.name);
    const BrokerId follower = partition.replicas[random_.below(partition.replicas.size())];
    if (partition.leader == no_broker || !cluster_.image().active(follower)) return;
    ghost.logs[follower] = ghost.logs[partition.leader];
    commit(ghost);
  }

  void commit(Ghost& ghost) {
    const PartitionRecord& partition = cluster_.at(ghost.name);
    const auto enough = replication::effective_min_isr(ghost.min_isr, partition.replicas.size());
    if (partition.leader == no_broker || partition.isr.size() < enough) return;
    const Log& leader = ghost.logs[partition.leader];
    std::size_t end = leader.size();
    for (const BrokerId id : maximal_isr(ghost)) {
      const auto differs =
          std::mismatch(leader.begin(), leader.end(), ghost.logs[id].begin(), ghost.logs[id].end());
      end = std::min(end, static_cast<std::size_t>(differs.first - leader.begin()));
    }
    if (end <= ghost.committed.size()) return;
    ghost.had_all = maximal_isr(ghost);
    ghost.committed.assign(leader.begin(), leader.begin() + static_cast<std::ptrdiff_t>(end));
    ++commits_;
  }

  // Returns the committed ISR plus all replicas that pending reports may add to it.
  std::set<BrokerId> maximal_isr(const Ghost& ghost) const {
    const PartitionRecord& partition = cluster_.at(ghost.name);
    std::set<BrokerId> members(partition.isr.begin(), partition.isr.end());
    for (const AlterPartition& report : reports_) {
      if (report.partition != ghost.name || report.partition_epoch != partition.partition_epoch)
        continue;
      for (const IsrMember& member : report.isr) members.insert(member.broker_id);
    }
    return members;
  }

  // The leader adds each caught-up replica to the ISR, and occasionally drops a member. Its report
  // may be delayed.
  void report_isr(Ghost& ghost) {
    const PartitionRecord& partition = cluster_.at(ghost.name);
    if (partition.leader == no_broker) return;
    std::vector<BrokerId> isr;
    for (const BrokerId id : partition.replicas) {
      const bool caught_up =
          ghost.logs[id] == ghost.logs[partition.leader] && cluster_.image().active(id);
      const bool dropped = random_.below(4) == 0;
      if (id == partition.leader || (caught_up && !dropped)) isr.push_back(id);
    }
    reports_.push_back(cluster_.isr_change(ghost.name, isr));
  }

  void deliver_report() {
    if (reports_.empty()) return;
    const std::size_t which = random_.below(reports_.size());
    (void)cluster_.controller.alter_partition(reports_[which]);
    reports_.erase(reports_.begin() + static_cast<std::ptrdiff_t>(which));
    take();
  }

  void move(Ghost& ghost) {
    std::vector<BrokerId> all{0, 1, 2, 3};
    random_.shuffle(std::span(all));
    all.resize(3);
    (void)cluster_.controller.reassign(ghost.name,
                                       random_.below(3) == 0 ? std::nullopt : std::optional(all));
    take();
  }

  void report_log_ends() {
    for (BrokerId id = 0; id < brokers; ++id) {
      if (!cluster_.image().active(id)) continue;
      const Outcome<HeartbeatResult> response = cluster_.controller.heartbeat(
          cluster_.now, {id, cluster_.epochs[id], cluster_.image().applied(), false, false});
      take();
      for (const TopicIdPartition& name : response->log_ends_wanted) {
        const Ghost& ghost = ghosts_[name == ghosts_[0].name ? 0 : 1];
        const auto log = ghost.logs.find(id);
        const auto end =
            log == ghost.logs.end() ? 0 : static_cast<std::int64_t>(log->second.size());
        (void)cluster_.controller.report_log_end({id, cluster_.epochs[id], name, {{0, end}}});
        take();
      }
    }
  }

  void look() {
    for (const std::string& broken : cluster_.image().broken_invariants()) wrong_ = broken;
    for (Ghost& ghost : ghosts_) {
      const PartitionRecord& partition = cluster_.at(ghost.name);
      for (auto& [id, log] : ghost.logs) {  // A removed replica deletes its log.
        if (contains(partition.replicas, id)) continue;
        log.clear();
        ghost.had_all.erase(id);
      }
      if (!partition.recovering) {
        for (const BrokerId id : partition.isr) ghost.blank.erase(id);
      }
      if (partition.leader == no_broker) continue;
      const std::pair<BrokerId, BrokerEpoch> incarnation{
          partition.leader, cluster_.image().broker(partition.leader)->broker_epoch};
      const auto [leads, is_new] = ghost.led_by.try_emplace(partition.leader_epoch, incarnation);
      if (leads->second != incarnation) wrong_ = "an epoch is led twice";
      if (!is_new) continue;
      if (partition.recovering) {
        ++unclean_elections_;
        const bool avoidable =
            std::any_of(ghost.had_all.begin(), ghost.had_all.end(), [&](BrokerId id) {
              return contains(partition.replicas, id) && !ghost.logs[id].empty();
            });
        if (ghost.logs[partition.leader].empty() && ghost.blank.contains(partition.leader) &&
            avoidable)
          wrong_ = "a disk without a log leads, and others have kept something";
        ghost.committed = ghost.logs[partition.leader];  // The loss of the rest is expected.
        ghost.had_all = {partition.leader};
      } else {
        ++clean_elections_;
        if (!begins_with(ghost.logs[partition.leader], ghost.committed))
          wrong_ = "a clean leader lacks what was committed";
      }
    }
  }

  Cluster cluster_;
  RandomStream random_;
  std::vector<Ghost> ghosts_;
  std::deque<AlterPartition> reports_;
  std::set<BrokerId> down_;
  std::uint64_t values_ = 0;
  std::uint64_t directories_ = 0;
  int clean_elections_ = 0;
  int unclean_elections_ = 0;
  int commits_ = 0;
  std::string wrong_;
};

constexpr int steps = 120;

TEST_CASE("controller: a clean election loses no committed record, in any order of events") {
  int clean = 0;
  int unclean = 0;
  int commits = 0;
  for (std::uint64_t seed = 1; seed <= for_this_tier(6000U); ++seed) {
    Model model(seed);
    INFO("seed " << seed);
    REQUIRE(model.run(steps) == "");
    clean += model.clean_elections();
    unclean += model.unclean_elections();
    commits += model.committed();
  }
  CHECK(clean > for_this_tier(10'000));
  CHECK(unclean > for_this_tier(100));
  CHECK(commits > for_this_tier(10'000));
}

TEST_CASE("controller: the model detects each known controller bug") {
  const auto found_within = [](const Bug& known, std::uint64_t seeds) {
    const ArmedBugs armed({&known});
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      if (!Model(seed).run(steps).empty()) return true;
    }
    return false;
  };
  CHECK(found_within(bugs::kip_903, 2000));
  CHECK(found_within(bugs::kip_966, 2000));
  CHECK(found_within(bugs::kafka_13916, 2000));
  CHECK(found_within(bugs::epoch_led_twice, 2000));
}

}  // namespace
}  // namespace faultline::controller::testing
