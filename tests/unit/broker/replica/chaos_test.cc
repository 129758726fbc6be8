// Combines power losses, wiped brokers, broken links between brokers and to the controller, and
// trimmed topics, while clients produce. At the end, every replica must have all records that were
// acknowledged with acks=all, in the same order.
#include "base/random.h"
#include "replica_cluster.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

constexpr int broker_count = 3;
constexpr int partitions = 3;
constexpr Duration timeout = 30s;
// A restarted broker gets this long to recover.
constexpr Duration operator_delay = 3s;

class Chaos {
 public:
  explicit Chaos(std::uint64_t seed) : cluster_(options(seed)), random_(RandomStream(seed)) {
    for (BrokerId id = 1; id <= broker_count; ++id) {
      // Make syncs slow, so that power cuts often hit unsynced data. Some syncs also fail.
      cluster_.world().disk(cluster_.node(id)).sync_time = {1ms, 20ms, 200ms};
    }
    set_sync_errors({1, 2000});
    for (int i = 0; i < partitions; ++i) {
      const std::vector<ConfigEdit> config = {{"min.insync.replicas", "2"},
                                              {"segment.bytes", "1000"}};
      names_.push_back(
          cluster_.topic("topic-" + std::to_string(i),
                         {1 + i, 1 + (i + 1) % broker_count, 1 + (i + 2) % broker_count}, config));
    }
  }

  void run(int steps) {
    const std::int64_t wiped_at = sample(steps);
    for (int i = 0; i < steps; ++i) {
      if (i == wiped_at) replace_disk(any_broker());
      for (int j = 0; j < 3; ++j) produce();
      disturb();
      const bool short_step = sample(3) != 0;
      cluster_.run_for(std::chrono::milliseconds(sample(short_step ? 40 : 600)));
      restart_failed();
      note();
    }
    heal();
  }

  void check() {
    for (std::size_t i = 0; i < names_.size(); ++i) {
      const TopicIdPartition name = names_[i];
      REQUIRE(settles(name));
      const std::vector<std::string> values = cluster_.log_of(cluster_.at(name).leader, name);
      for (BrokerId id = 1; id <= broker_count; ++id) CHECK(cluster_.log_of(id, name) == values);
      for (const std::string& value : acknowledged_[i])
        CHECK(std::ranges::count(values, value) == 1);
      acknowledged += acknowledged_[i].size();
    }
  }

  std::size_t acknowledged = 0;

 private:
  struct Sent {
    std::size_t partition;
    std::string value;
    std::shared_ptr<Produced> produced;
  };

  static ReplicaCluster::Options options(std::uint64_t seed) {
    ReplicaCluster::Options options;
    options.seed = seed;
    options.brokers = broker_count;
    return options;
  }
  std::int64_t sample(std::int64_t below) {
    return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(below)));
  }
  BrokerId any_broker() { return static_cast<BrokerId>(1 + sample(broker_count)); }

  // Produces to the current leader, or to a broker that may wrongly believe that it leads.
  void produce() {
    const auto which = static_cast<std::size_t>(sample(partitions));
    const BrokerId leader = cluster_.at(names_[which]).leader;
    const BrokerId to = sample(4) == 0 || leader == metadata::no_broker ? any_broker() : leader;
    if (!cluster_.up(to)) return;
    const std::string value = std::to_string(++values_);
    sent_.push_back({which, value, cluster_.produce(to, names_[which], value, -1, timeout)});
  }

  void note() {
    for (Sent& sent : sent_) {
      if (sent.produced->ok()) acknowledged_[sent.partition].push_back(sent.value);
    }
    std::erase_if(sent_, [](const Sent& sent) { return !sent.produced->pending(); });
  }

  void disturb() {
    const BrokerId id = any_broker();
    const BrokerId other = static_cast<BrokerId>(1 + id % broker_count);
    switch (sample(12)) {
      case 0: return cluster_.cut_link(id, other);
      case 1:
      case 2: return cluster_.cut_link(id, other, false);
      case 3: return cluster_.cut_from_controller(id);
      case 4:
      case 5: return cluster_.cut_from_controller(id, false);
      case 6: return power_loss(id);
      case 7:
        if (sample(3) == 0) {
          for (BrokerId each = 1; each <= broker_count; ++each) power_loss(each);
        }
        return;
      case 8:
        cluster_.world().kill(cluster_.node(id));
        return cluster_.world().restart(cluster_.node(id), std::chrono::milliseconds(sample(3000)));
      default: return;
    }
  }

  void power_loss(BrokerId id) { cluster_.power_loss(id, std::chrono::milliseconds(sample(5000))); }

  bool settles(const TopicIdPartition& name) {
    return cluster_.run_until([&] {
      restart_failed();
      return cluster_.settled(name);
    });
  }

  // Restarts failed brokers, as an operator or a process supervisor would.
  void restart_failed() {
    for (BrokerId id = 1; id <= broker_count; ++id) {
      if (!cluster_.up(id) || cluster_.world().now() < after(restarted_[id], operator_delay))
        continue;
      if (!cluster_.replicas(id).disk_failure() && cluster_.replicas(id).offline().empty())
        continue;
      restarted_[id] = cluster_.world().now();
      cluster_.world().kill(cluster_.node(id));
      cluster_.world().restart(cluster_.node(id), std::chrono::milliseconds(sample(2000)));
    }
  }

  // Replaces a disk only while the other replicas are complete, and keeps them healthy until the
  // data is copied back. Durability is not guaranteed if two copies are lost or suspect.
  void replace_disk(BrokerId id) {
    heal();
    for (const TopicIdPartition& name : names_) REQUIRE(settles(name));
    cluster_.world().crash(cluster_.node(id));
    cluster_.wipe(id);
    cluster_.world().restart(cluster_.node(id), std::chrono::milliseconds(sample(5000)));
    REQUIRE(cluster_.run_until([&] { return cluster_.image().broker(id)->fenced; }));
    for (const TopicIdPartition& name : names_) REQUIRE(settles(name));
    set_sync_errors({1, 2000});
  }
  void set_sync_errors(Ratio ratio) {
    for (BrokerId id = 1; id <= broker_count; ++id)
      cluster_.world().disk(cluster_.node(id)).sync_error = ratio;
  }

  void heal() {
    for (BrokerId id = 1; id <= broker_count; ++id) {
      cluster_.cut_from_controller(id, false);
      cluster_.cut_link(id, static_cast<BrokerId>(1 + id % broker_count), false);
    }
    set_sync_errors({});
    REQUIRE(cluster_.run_until([&] {
      restart_failed();
      for (BrokerId id = 1; id <= broker_count; ++id) {
        if (!cluster_.up(id)) return false;
      }
      return true;
    }));
    // A request that still has no response after this time was lost with its broker.
    cluster_.run_for(timeout);
    note();
  }

  ReplicaCluster cluster_;
  RandomStream random_;
  std::vector<TopicIdPartition> names_;
  std::vector<Sent> sent_;
  std::map<std::size_t, std::vector<std::string>> acknowledged_;
  std::map<BrokerId, Time> restarted_;
  int values_ = 0;
};

}  // namespace

TEST_CASE("chaos: acknowledged records survive broker and link faults, and the replicas agree") {
  std::size_t acknowledged = 0;
  for (std::uint64_t seed = 1; seed <= fewer_if_quick(60U); ++seed) {
    INFO("seed " << seed);
    Chaos chaos(seed);
    chaos.run(150);
    chaos.check();
    acknowledged += chaos.acknowledged;
  }
  CHECK(acknowledged > fewer_if_quick(1000U));
}
