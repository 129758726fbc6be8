// A model of a partition with three to five replicas, which advances one random step at a time. It
// runs the cores of broker/replica/replication with vectors as logs and with a minimal controller.
// The network loses, duplicates and reorders messages, and the disks lose unsynced data.
//
// The model also deletes records from the front of a log, sometimes all of them. If unclean
// elections are allowed, it may elect a stale replica.
//
// The model checks two invariants after every step:
// - Every later leader has each acknowledged record at the same offset, unless the record was
//   deleted or was lost in an unclean election.
// - All logs are equal below the high watermarks. A replica that diverged in an unclean election is
//   checked once it follows again.
//
// After all faults have healed, there must be one leader, all replicas must be in the ISR, the logs
// must be equal, and the high watermark must be at the log end.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/random.h"
#include "broker/replica/replication/fetch_check.h"
#include "broker/replica/replication/follower.h"
#include "broker/replica/replication/leader.h"

namespace faultline::replication::model {

struct Entry {
  std::int32_t epoch = 0;
  std::uint64_t value = 0;

  bool operator==(const Entry&) const = default;
};

/// One broker's view of the metadata. A higher `version` is newer.
struct Metadata {
  std::uint64_t version = 0;
  PartitionState partition;
  BrokerStatuses brokers;
};

struct Fetch {
  BrokerId from = no_broker;
  BrokerId to = no_broker;
  FetchPosition position;
  FollowerFetch follower;
};
struct Fetched {
  BrokerId to = no_broker;
  std::int64_t broker_epoch = 0;  // The requester's epoch. A restart drops the response.
  FetchPosition asked;
  FetchResult response;
  std::vector<Entry> entries;
};
struct Alter {
  BrokerId from = no_broker;
  std::int64_t broker_epoch = 0;
  IsrProposal proposal;
};
struct Altered {
  BrokerId to = no_broker;
  std::int64_t broker_epoch = 0;
  std::int32_t leader_epoch = 0;  // The leader epoch of the proposal.
  IsrResponse response;
};
struct News {
  BrokerId to = no_broker;
  Metadata metadata;
};
using Message = std::variant<Fetch, Fetched, Alter, Altered, News>;

struct Options {
  BrokerId replicas = 3;
  std::int32_t min_insync_replicas = 2;
  int steps = 400;
  bool unclean_election = false;
};

struct Replica {
  // These members are stored on disk.
  std::vector<Entry> log;  // Indexed by offset. Entries below `start` count as deleted.
  std::int64_t start = 0;
  std::int64_t durable_end = 0;  // A crash may lose the entries from this offset on.
  EpochCache saved_epochs;
  std::int64_t saved_watermark = 0;
  // These members change, and exist only in memory.
  bool up = true;
  std::int64_t broker_epoch = 0;
  EpochCache epochs;
  Metadata metadata;
  std::unique_ptr<Leader> leader;
  std::unique_ptr<Follower> follower;
  BrokerId follows = no_broker;
  struct Waiting {
    std::int64_t offset;
    Entry entry;
  };
  std::vector<Waiting> waiting;
  std::int64_t checked_end = 0;  // The offset up to which the oracle has checked the log.
  bool parted = false;  // True if it diverged in an unclean election and has not followed since.

  std::int64_t end() const { return static_cast<std::int64_t>(log.size()); }
  std::int64_t watermark() const {
    if (leader) return leader->high_watermark();
    return follower ? follower->high_watermark() : saved_watermark;
  }
  FollowerLog follower_log() const { return {start, end(), epochs}; }
  void truncate(std::int64_t offset);
  void start_over(std::int64_t offset);
  void delete_before(std::int64_t offset);
  /// Returns whether both logs agree wherever they overlap, and end at the same offset.
  bool same_log(const Replica& other) const;
};

class Cluster {
 public:
  Cluster(std::uint64_t seed, const Options& options);

  /// Returns a description of the failure, or an empty string on success.
  std::string run();

 private:
  // model_controller.cc
  void publish();
  void change_leader(BrokerId leader);
  void renew_epoch();
  void elect_if_needed();
  void fence(BrokerId id);
  void register_broker(BrokerId id);
  void unfence(BrokerId id);
  IsrResponse alter(const Alter& request);

  // cluster_model.cc
  Replica& at(BrokerId id) { return replicas_[static_cast<std::size_t>(id)]; }
  BrokerId random_broker();
  void step();
  void produce(BrokerId id);
  void delete_records(Replica& leader);
  void sync(Replica& replica);
  void send_fetch(BrokerId id);
  void deliver(std::size_t index, bool keep);
  void receive(const Fetch& fetch);
  void receive(const Fetched& fetched);
  void receive(const Alter& request);
  void receive(const Altered& response);
  void receive(const News& news);
  void follow_step(Replica& replica, const FollowerStep& step, const Fetched* fetched);
  void begin_leading(BrokerId id);
  void begin_following(BrokerId id);
  void act(BrokerId id, const LeaderEffects& effects);
  void lose_response(BrokerId id);
  void crash(BrokerId id);
  void restart(BrokerId id);
  void heal();
  LeaderLog log_of(const Replica& replica) const {
    return {replica.start, replica.durable_end, replica.end()};
  }
  void fail(std::string what);

  // These functions implement the oracle.
  void check();
  void check_new_leader(BrokerId id);
  void elected_uncleanly(const Replica& leader);
  void lose_what_lacks(const Replica& leader);
  void acknowledge(std::int64_t offset, const Entry& entry);
  void check_converged();

  const Options options_;
  RandomStream random_;
  Time now_{};
  bool fault_free_ = false;  // True once the faults have healed.
  BrokerId unreadable_for_ = no_broker;
  std::vector<Replica> replicas_;
  std::deque<Message> network_;
  std::uint64_t values_ = 0;

  Metadata truth_;  // The controller's metadata.
  std::int64_t last_broker_epoch_ = 0;
  std::map<BrokerId, std::uint64_t> registered_at_;  // The values are metadata versions.

  std::map<std::int64_t, Entry> committed_;     // Entries below any watermark, by offset.
  std::map<std::int64_t, Entry> acknowledged_;  // Keyed by offset.
  std::int64_t deleted_end_ = 0;                // Records below this were deleted on request.
  bool unclean_leader_begins_ = false;          // True until an unclean leader takes over.
  /// The epoch of the last unclean election. Later acknowledgements by older leaders are not
  /// binding.
  std::int32_t unclean_epoch_ = 0;
  std::string failure_;
};

}  // namespace faultline::replication::model
