// Node: drives a raft::Core with the node's clock, disk and network, and applies what is committed
// to a state machine.
//
// Steps are short and never suspend, so the core handles every input at once. An input is a
// received message, the store's report that writes are durable, a proposal, or an expired deadline.
// The step's writes are handed to the store and its messages to the transport, both without
// waiting. A separate fiber applies committed entries in order, since it may first have to read a
// snapshot from the disk.
//
// Files: node.cc (life, steps, callers' requests), apply.cc (committed entries, snapshots),
// admission.cc (processes that are refused), screening.cc (messages that are refused), addresses.cc
// (voters that move or cannot be reached), histories.cc (nodes of another history), departure.cc
// (processes that have ended), findings.cc (what servers tell the operator), forwarding.cc,
// transport.h. The core's side of the contract: quorum/raft/core.h.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "quorum/node/config.h"
#include "quorum/node/own_address.h"
#include "quorum/node/state_machine.h"
#include "quorum/node/transport.h"
#include "quorum/raft/core.h"
#include "quorum/raft/other_histories.h"
#include "quorum/store/store.h"
#include "runtime/env.h"
#include "runtime/network.h"
#include "runtime/sync.h"

namespace faultline::quorum {

/// Returns a new incarnation for each start of a process.
raft::Incarnation new_incarnation(Env& env);

class Node {
 public:
  /// Prepares the directory. Call it once, before the first open(). `voters` lists the voters of a
  /// new cluster, and must be the same on each of them. It is empty for a node that joins a cluster
  /// as an observer. `snapshot` is the optional initial state of a new cluster. Suspends. Errors:
  /// as the disk.
  static Result<> format(Env& env, const NodeConfig& config, const raft::VoterSet& voters,
                         const Slice& snapshot = {});

  /// Suspends. Errors: invalid_argument; not_found (not formatted); corrupt (durable data are
  /// missing: this directory id must never be used again; empty the directory and format it with a
  /// new id); as the disk.
  static Result<std::unique_ptr<Node>> open(Env& env, NodeConfig config, StateMachine& machine);

  /// Requires: run() and every serve() have returned.
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Drives timers, transport and disk until it is cancelled or fails. The node cannot be used
  /// afterwards. A sole voter leads as soon as its vote is written. Call it once. Errors: the
  /// disk's; internal (the core's); corrupt (the state machine's); cancelled.
  Result<> run();

  /// Serves an accepted stream whose first frame satisfies is_message_frame(). Suspends until the
  /// stream or run() ends; the caller then closes the stream. Requires: the peer is authenticated
  /// (authenticator()); the node outlives the call.
  void serve(Stream& stream, const Slice& first_frame, const NextFrame& next);

  // --- proposals: none of them suspends ---

  /// Appends commands, if this node leads. They are committed if they are applied with the same
  /// term: see wait_applied().
  raft::ProposalOutcome propose(std::vector<Slice> commands);
  /// Call check_address() before add_voter() and move_voter(). Repeat add_voter() and
  /// remove_voter() while they return raft::Rejection::awaiting_responses.
  raft::ProposalOutcome add_voter(raft::Voter voter);
  raft::ProposalOutcome move_voter(const raft::Voter& moved);
  raft::ProposalOutcome remove_voter(const raft::ReplicaKey& voter);
  /// Hands leadership to `target`, or else to the most up-to-date voter that is not in `leaving`.
  /// The transfer is complete when core().leader() changes.
  raft::ProposalOutcome transfer_leadership(std::optional<raft::ReplicaKey> target,
                                            std::set<raft::NodeId> leaving = {});

  // --- forwarding: nothing suspends, and any message may be lost ---

  /// Asks the current leader, local or remote, to propose a command. Proposer (proposer.h) retries
  /// until the command is applied.
  /// Returns: whether the command is in this node's own log now, and so need not be sent again in
  /// this term.
  bool forward(const Slice& command);
  /// Sends bytes that are not logged to the listener of another node. Requires: `to` is not this
  /// node.
  void send_note(const raft::ReplicaKey& to, const Slice& note);
  /// From now on `listener` gets the notes of other nodes. It must not suspend.
  void on_note(std::function<void(const raft::ReplicaKey& from, const Slice& note)> listener) {
    note_listener_ = std::move(listener);
  }

  // --- waiting ---

  /// Suspends until the entry that was proposed at this position is applied here. It is on the
  /// disks of a majority then.
  /// Errors: closed: another entry has this index, and the proposed one will never be committed. In
  /// all other cases the outcome is unknown: timed_out, cancelled (the caller was, or the node has
  /// ended), unsupported (a snapshot was applied that covers the position).
  Result<> wait_applied(const raft::Position& position, Time deadline);
  /// Returns the index up to which entries must be applied so that a read sees everything that was
  /// committed before this call. Suspends.
  /// Errors: unsupported (does not lead), timed_out, cancelled.
  Result<raft::Index> read_index(Time deadline);

  /// From now on `listener` sees every step, before its effects leave this node. It must not
  /// suspend or change anything.
  void on_step(std::function<void(const raft::Core&, const raft::Effects&)> listener) {
    step_listeners_.push_back(std::move(listener));
  }
  /// Likewise for the input of each step, before the core gets it.
  void on_input(std::function<void(Time now, const raft::Input&)> listener) {
    input_listeners_.push_back(std::move(listener));
  }

  /// Calls `listener` with the reason for each refused message and each ignored entry. Either means
  /// that some node is faulty.
  void on_rejection(std::function<void(const Error&)> listener) {
    rejection_listener_ = std::move(listener);
  }

  // --- other nodes ---

  /// Returns the authenticator for all connections between this process and other nodes.
  Authenticator& authenticator() { return authenticator_; }
  /// From now on `listener` is told when the last stream to a node has ended. It must not suspend.
  void on_link_lost(std::function<void(raft::NodeId)> listener) {
    link_listener_ = std::move(listener);
  }
  /// Returns whether the process of `node` has ended: there is no stream to it, and its address
  /// `listener` refuses connections. False does not prove that it runs, since its machine may have
  /// lost power. Suspends, for some 20 ms if the process has ended.
  bool has_departed(raft::NodeId node, const Endpoint& listener);

  // --- identities and addresses (quorum/raft/identity.h) ---

  /// From now on the registry takes the place of NodeConfig::bootstrap for addresses, and confirms
  /// moves as with NodeConfig::settings_confirm_moves. Call it before run().
  void use_registry(AddressRegistry registry) { registry_ = std::move(registry); }
  /// Succeeds if the process that answers at `address` has this key, and is not a copy of a running
  /// node. Suspends. Errors: as Network::connect and Stream; invalid_argument (another process
  /// answers). The detail is a sentence for the operator.
  Result<> check_address(const raft::ReplicaKey& key, const Endpoint& address);
  /// Returns what this node knows against stopping another node. Only a leader knows the voters.
  std::vector<raft::NodeProblem> problems() const { return problems(0); }
  /// Like problems(), but each voter must have responded in a later read round than this one. Call
  /// it after read_index(), which waits only for a majority. Suspends for at most half an election
  /// timeout. Errors: unsupported (does not lead); cancelled.
  Result<std::vector<raft::NodeProblem>> problems_after(std::uint64_t earlier_round);
  /// Returns why other nodes refuse this process and what to do, or an empty string if it has a
  /// leader or they do not.
  std::string refusal() const;
  /// Whether this process runs at another address than its log or its directory has for it.
  bool has_moved() const { return process_.location == raft::Location::moved; }

  // --- what servers tell the operator ---

  /// Replaces what this node's server has found. The leader gets it with the next message.
  void publish_findings(std::vector<raft::NodeProblem> findings);
  /// Returns what the servers of all running nodes have published. Requires: this node leads.
  std::vector<raft::NodeProblem> findings() const;
  /// Returns this node and those that it has just heard from. Requires: this node leads.
  std::set<raft::NodeId> running_nodes() const;
  /// Returns for how long, at least, a leader has led without this node since this node last had
  /// one. Only other nodes can tell, so the result is zero if this node reaches none of them.
  Duration time_without_leader_of_others() const { return cut_off_for_; }

  // --- other histories (quorum/raft/history.h) ---

  /// Returns the nodes that have recently reported a different history. This node drops their
  /// messages.
  std::vector<std::int32_t> nodes_of_other_histories() const;
  /// Whether the majority has another history. Then this node takes no more part until its process
  /// ends, and its server must serve no client and change no data.
  bool is_left_out() const { return left_out_.is_set(); }
  /// Suspends until is_left_out(). Errors: cancelled.
  Result<> wait_until_left_out() { return left_out_.wait(); }
  /// Returns why nodes of another history keep this node from working, or an empty string if they
  /// do not.
  std::string history_conflict() const;
  /// Returns this node's history, encoded for decode_message(), for use on connections outside the
  /// quorum. The same buffer is returned until the commit index changes.
  const Slice& introduction();
  /// Whether the sender of this message has this node's history. If not, that is reported.
  bool shares_history(const ClusterMessage& message);

  // --- what is known ---

  const raft::Core& core() const { return core_; }
  const NodeConfig& config() const { return config_; }
  /// The last entry that the state machine has.
  raft::Index applied() const { return applied_.index; }
  /// Returns a known address of a node. Addresses come from the log, from other nodes' leader
  /// hints, and from the configuration. A node that has moved does not use its log. `missed` counts
  /// the failed attempts to reach the node, and each failure selects the next address.
  std::optional<Endpoint> endpoint_of(raft::NodeId node, std::uint32_t missed = 0) const;

 private:
  struct AppliedWaiter;
  struct ReadWaiter;
  /// A snapshot that replaces the state when all writes up to `sequence` are durable.
  struct PendingReset {
    raft::SnapshotMeta snapshot;
    std::uint64_t sequence = 0;
  };
  /// The leader and term as this node knows them. A change also causes a call of stepped().
  struct View {
    std::optional<raft::ReplicaKey> leader;
    raft::Term term;
    bool operator==(const View&) const = default;
  };

  Node(Env& env, NodeConfig config, StateMachine& machine, Store::Opened opened,
       OwnAddress own_address);

  /// The leader's address, as reported by another node. This node may not know it if the voters
  /// changed during its absence.
  struct Hint {
    raft::ReplicaKey leader;
    Endpoint endpoint;
    bool is_from_member = false;  // Whether its sender runs at a voter's address.
  };

  /// A leader that other nodes hear, while this node has none.
  struct ReportedLeader {
    View view;
    Time first_reported;
  };

  /// The process that this node takes for a peer.
  struct Admitted {
    raft::Process process;
    raft::ReplicaKey key;
    std::string host;
    bool is_at_address = false;
  };
  struct Refused {
    raft::Incarnation incarnation;
    raft::NodeProblem problem;
    Time at;
  };
  /// The periodic check of one voter's address.
  struct AddressCheck {
    explicit AddressCheck(std::string checked) : address(std::move(checked)) {}

    std::string address;
    bool is_running = false;
    Time due{};
    int failures = 0;  // The number of consecutive failures.
    std::string error;
  };

  // node.cc
  void received(ClusterMessage received);
  std::optional<raft::ProposalOutcome> step(raft::Input input);
  std::optional<raft::ProposalOutcome> carry_out(raft::Effects effects);
  raft::ProposalOutcome propose_input(raft::Input input);
  void finish_reads(const std::vector<raft::ReadOutcome>& reads);
  void notice_view();
  void tick();
  void fail(const Error& error);
  View view() const { return {core_.leader(), core_.term()}; }
  Duration election_timeout() const { return config_.raft.election_timeout; }

  // admission.cc
  Result<> admit(const ClusterMessage& first, const Origin& origin);
  raft::Arrival arrival_of(const ClusterMessage& first, const Origin& origin) const;
  Result<raft::Admission> gather_evidence(raft::NodeId node, raft::Arrival& arrival);
  Result<raft::Answer> ask_address(raft::NodeId node, const raft::Arrival& arrival);
  Result<bool> ask_rival(raft::NodeId node);
  Error refuse_process(raft::NodeId node, const raft::Arrival& arrival, raft::Admission admission,
                       const Origin& origin);
  std::string fix_of(const raft::NodeProblem& problem) const;
  void refused_by(raft::NodeId node, const std::string& why);
  void report_duplicate(const raft::Message& message);
  void forget_old_refusals();
  void publish_refusal();
  bool is_at_address(const ClusterMessage& message, const Origin& origin) const;

  // addresses.cc
  std::string logged_address(raft::NodeId node) const;
  std::optional<Endpoint> configured_endpoint(raft::NodeId node) const;
  std::string configured_address(raft::NodeId node) const;
  bool settings_confirm_moves() const { return config_.settings_confirm_moves || registry_; }
  void update_process();
  void reached_at(const std::string& address);
  Result<> find_own_address();
  bool is_settled() const;
  const raft::Process* process_of(raft::NodeId node) const;
  Result<> watch_addresses();
  std::string address_to_check(const raft::ReplicaKey& voter) const;
  void run_check(const raft::ReplicaKey& voter, AddressCheck& check);
  void record_confirmed_moves();
  raft::ProposalOutcome change_addresses(const raft::VoterSet& voters);
  void report_unreachable_leader();
  bool is_unreachable_leader() const;
  void hand_over_if_unreachable();
  std::vector<raft::NodeProblem> problems(std::uint64_t read_round) const;

  // findings.cc
  void note_reported_leader(const raft::ReplicaKey& leader, raft::Term term);

  // forwarding.cc
  void take_forward(const raft::ReplicaKey& from, const raft::Forward& forward);

  // screening.cc
  Result<> screen(const raft::Message& message) const;
  Result<> screen_chunk(const raft::SnapshotChunk& chunk) const;
  void keep_chunks(const raft::Writes& writes);
  void refuse(const Error& why);

  // histories.cc
  bool passes_history(const ClusterMessage& received);
  std::optional<raft::Divergence> divergence_of(const ClusterMessage& message) const;
  bool is_recovered_beside(const ClusterMessage& received) const;
  void met_other_history(const ClusterMessage& message, const Origin& origin,
                         raft::Divergence divergence);
  bool is_locked_out_by(raft::NodeId node) const;
  void introduce_to(raft::NodeId node, raft::Introduction introduction);
  std::set<raft::NodeId> nodes_to_ask() const;
  void ask_for_histories();
  void compare_histories();

  // departure.cc
  void link_lost(raft::NodeId node);

  // apply.cc
  void apply_committed();
  Result<> apply_all();
  Result<> install(const PendingReset& pending);
  void applied(const raft::Entry& entry);
  void settle(raft::Position up_to);
  Result<> known_outcome(const raft::Position& position) const;
  void consider_snapshot();
  void begin_snapshot();
  Result<> take_snapshot(raft::Position last, const SnapshotPieces& next_piece);
  void send_chunks();
  Result<> send_chunk(raft::ChunkToSend chunk);
  void forget_sent_snapshots();

  // These members never change.
  Env& env_;
  const NodeConfig config_;
  StateMachine& machine_;
  const std::unique_ptr<Store> store_;

  // The state of the log.
  raft::Core core_;
  std::uint64_t persisted_ = 0;
  View view_;  // The view that was last traced.
  std::optional<Hint> hint_;
  std::optional<ReportedLeader> reported_leader_;
  Duration cut_off_for_{};
  std::vector<Slice> incoming_;  // The chunks of a snapshot that is being received.

  // The state for identifying processes.
  std::optional<AddressRegistry> registry_;
  OwnAddress own_address_;
  raft::Process process_;
  std::map<raft::NodeId, Admitted> admitted_;
  std::map<raft::NodeId, Refused> refused_;
  std::optional<std::pair<std::string, Time>> own_refusal_;  // The last refusal of this process.
  std::map<raft::ReplicaKey, AddressCheck> address_checks_;
  raft::Index voters_seen_;  // The index of the voter set that `process_` is based on.
  Condition addresses_changed_;

  // The state for comparing histories.
  raft::OtherHistories others_;
  Event left_out_;
  Slice introduction_;
  raft::Index introduced_commit_;  // The commit index in `introduction_`.

  // The work that has not been applied yet.
  std::optional<PendingReset> reset_;
  std::deque<raft::Entry> to_apply_;
  raft::Position applied_;
  View told_;                        // The view at the last call of stepped().
  std::uint64_t applied_bytes_ = 0;  // The number of bytes applied since the last snapshot.
  bool taking_snapshot_ = false;
  bool is_in_entry_ = false;  // Whether the entry after `applied_` is partly applied.
  Condition to_do_;           // Wakes the fiber that applies entries.
  Condition durable_;         // This condition is notified when more of the log is durable.
  std::deque<raft::ChunkToSend> chunks_;
  bool sending_chunks_ = false;
  /// The checked bytes of the snapshots that are being sent.
  std::map<raft::Position, Slice> sent_snapshots_;

  // Waiting callers.
  std::multimap<raft::Index, AppliedWaiter*> waiters_;
  std::map<std::uint64_t, ReadWaiter*> reads_;
  std::uint64_t last_read_ = 0;
  Condition ticker_;
  Time ticks_at_ = no_deadline;

  std::optional<Error> ended_;  // The reason why the node takes no more steps.
  std::vector<std::function<void(const raft::Core&, const raft::Effects&)>> step_listeners_;
  std::vector<std::function<void(Time, const raft::Input&)>> input_listeners_;
  std::function<void(const Error&)> rejection_listener_;
  std::function<void(raft::NodeId)> link_listener_;
  std::function<void(const raft::ReplicaKey&, const Slice&)> note_listener_;

  Authenticator authenticator_;
  Transport transport_;
  TaskGroup tasks_;  // This member is last, because its fibers use all members above.
};

}  // namespace faultline::quorum
