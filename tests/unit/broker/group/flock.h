// Flock: one group with clients that keep to their protocols, and do all that those allow. They are
// classic, cooperative, KIP-848 and static members. They change their subscriptions and protocols,
// restart, lose responses and commit late. A broken promise fails the test, with the whole
// timeline.
#pragma once

#include <optional>
#include <set>

#include "rig.h"

namespace faultline::group {

class Flock : public Rig {
 public:
  explicit Flock(std::uint64_t seed);

  /// Does one random thing.
  void disturb();
  /// Lets all members work undisturbed. Then each subscribed partition must have one owner, which
  /// subscribes to it.
  void settle();

 private:
  using Owned = std::set<TopicPartition>;

  struct Member {
    enum Phase { out, joining, syncing, stable };

    InstanceId instance{};
    bool runs = false;
    bool is_classic = false;
    Names topics{"t"};
    std::string pattern{};
    bool has_news = false;  // Whether the subscription has changed since the last request.
    std::string id{};
    int epoch = 0;
    Owned owned{};

    // A member of the classic protocol.
    Phase phase = out;
    bool leads = false;
    RequestId request = no_request;

    // A member of the consumer protocol.
    bool sends_all = true;  // As after an error, the next heartbeat has all fields.
    Owned reported{};
    std::optional<Owned> told{};  // An assignment that the member has yet to carry out.
  };
  struct LateCommit {
    std::string id;
    int epoch = 0;
    TopicPartition partition;
  };

  void tell(const std::string& text) { timeline_ += text + " [" + state() + "]\n"; }
  void promise(bool is_kept, std::string_view what) const;
  Names some_topics();
  Owned partitions_of(const Names& topics) const;
  Owned wanted_by(const Member& one) const;
  bool is_member(const Member& one) const;
  bool has_other_owner(const std::string& id, const TopicPartition& partition) const;
  void own(Member& one, Owned owned);

  void start(Member& one);
  void stop(Member& one);
  void resubscribe(Member& one);
  void grow_topic();
  void replace_coordinator();
  void act(Member& one, bool may_fail);
  void act_modern(Member& one, bool may_fail);
  void act_classic(Member& one);
  void refused(Member& one, ErrorCode error);
  void take_join(Member& one);
  void assign(const protocol::JoinGroupResponse& response, protocol::SyncGroupRequest& request);
  void take_sync(Member& one);

  void wait(Duration time);
  void send_commit(const Member& one);
  void deliver_commit();
  void commit_in_part();
  void transact();

  const bool is_cooperative_;
  std::vector<Member> members_;
  std::string timeline_;
  int started_ = 0;
  bool has_new_partitions_ = false;  // Whether a topic has grown since the last classic assignment.
  std::vector<LateCommit> late_;
  std::int64_t last_offset_ = 0;  // Each commit has an offset of its own.
  bool in_transaction_ = false;
  std::optional<std::int64_t> pending_;  // The offset that the open transaction has committed.
};

}  // namespace faultline::group
