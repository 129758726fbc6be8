// Replica is this server's copy of the State, and the state machine of its quorum node. submit()
// proposes a command, and the listeners receive the command when it is committed.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "quorum/node/proposer.h"
#include "zookeeper/tree/state.h"

namespace faultline::zookeeper {

class Replica final : public quorum::StateMachine {
 public:
  using Listener = std::function<void(const Command& command, const Outcome& outcome)>;

  /// Suspends, and returns the same errors as quorum::Node::open().
  Result<> open(Env& env, quorum::NodeConfig config);

  const State& state() const { return state_; }
  quorum::Node& node() { return *node_; }
  const quorum::Node& node() const { return *node_; }
  const raft::Core& core() const { return node_->core(); }
  quorum::Proposer& proposer() { return *proposer_; }
  /// Whether this server leads, and has applied all that earlier leaders have committed.
  bool is_active_leader() const { return core().leads() && applied_term_ == core().term(); }

  /// The command will be applied, perhaps more than once, unless the process ends or the state is
  /// replaced.
  void submit(const Command& command) { proposer_->submit(to_jute(command)); }
  /// Proposes a leader's own decisions, which must not outlive its term. Does nothing if this
  /// server is not the leader.
  void propose_once(const std::vector<Command>& commands);

  /// From now on `listener` is called after each command. It must not suspend.
  void on_applied(Listener listener) { listeners_.push_back(std::move(listener)); }
  /// From now on `listener` is called when a snapshot has replaced the state. It must not suspend.
  void on_replaced(std::function<void()> listener) {
    replacement_listeners_.push_back(std::move(listener));
  }

 private:
  Result<> check_command(const Slice& command) const override;
  Result<> check_snapshot(const Slice& snapshot) const override;
  Result<> reset(const raft::Position& last, const Slice& snapshot) override;
  Result<> apply(const raft::Entry& entry) override;
  bool yields_in_apply() const override { return true; }
  quorum::SnapshotPieces snapshot() override;
  void stepped() override {
    yielded_at_.reset();
    proposer_->stepped();
  }

  Result<> apply_command(const Slice& bytes);
  void share_thread();

  Env* env_ = nullptr;  // open() sets this pointer.
  /// The time of the last yield, or else the start of the current run of entries.
  std::optional<Time> yielded_at_;
  State state_ = State::initial();
  raft::Term applied_term_;
  /// The bytes applied since this server's durable index last advanced.
  std::uint64_t undurable_bytes_ = 0;
  raft::Index durable_;
  std::vector<Listener> listeners_;
  std::vector<std::function<void()>> replacement_listeners_;
  std::unique_ptr<quorum::Node> node_;
  std::optional<quorum::Proposer> proposer_;
};

}  // namespace faultline::zookeeper
