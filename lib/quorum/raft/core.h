// Core makes the metadata quorum's decisions. It implements Raft (Ongaro and Ousterhout, "In search
// of an understandable consensus algorithm", extended version). Membership, transfer, read index
// and pre-vote follow Ongaro's thesis. It also has the additions of Kafka's KRaft (KIP-595,
// KIP-853, KIP-996).
//
// Pure: no I/O, no clock, no waiting. A step takes an Input and returns Effects. It never suspends,
// so that its checks stay true until it ends. Time comes in only as `now`, and randomness only from
// the stream given at the start.
//
// The code that runs the core is its *driver*. The driver has this contract:
//
// 1. It reads its disk into a `Recovered`, constructs the core, and carries out the effects of
// start(). Then it runs one step at a time.
//
// 2. It performs each step's `Writes` in field order, and the steps in order, without waiting for a
// sync. There are two exceptions: an installed snapshot must be durable before the log is reset,
// and a crash must not undo a truncation while keeping entries appended after it. After a crash,
// the hard state, the snapshot and the log may each reflect a different step among those not yet
// reported durable.
//
// When a sync succeeds, the driver feeds Persisted{n}, where all writes up to step n had *completed
// before the sync was issued*. The core itself holds back votes, acknowledgements and the leader's
// own part of a majority until it gets `Persisted`. So `send` and `chunks` may always go out at
// once, before or after the writes.
//
// 3. It feeds `Tick` when next_deadline() is reached. Every step can change that deadline.
//
// 4. It applies `reset` and then `apply`, in order. They are committed, even if they are not
// durable on this node yet.
//
// 5. If a write or sync fails or times out, it destroys the core and recovers from the disk.
// Nothing is retried.
//
// 6. It sets Recovered::lost_end if recovery finds that durable entries are missing or damaged. If
// the log's former end or the node's vote is unknown, the node cannot keep its promises and needs a
// new `DirectoryId`. With a new id, the node is an observer, which can be made a voter.
//
// 7. It may lose, repeat, delay and reorder messages.
//
// 8. It sends history() with every message, and drops messages from nodes with a different history
// (history.h).
//
// 9. It takes messages from only one process for each node (identity.h).
//
// Files by idea: election.cc, replication.cc (leader), follower.cc, commit.cc, membership.cc,
// snapshot.cc, read_index.cc, transfer.cc, check_invariants.cc. Design:
// docs/internals/design/quorum.md#the-raft-core.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "quorum/raft/config.h"
#include "quorum/raft/durability.h"
#include "quorum/raft/effects.h"
#include "quorum/raft/history.h"
#include "quorum/raft/input.h"
#include "quorum/raft/log.h"
#include "quorum/raft/roles.h"
#include "quorum/raft/types.h"
#include "quorum/raft/voter_history.h"

namespace faultline::raft {

/// The state on disk at startup. All of this state is durable.
struct Recovered {
  HardState hard_state;
  SnapshotMeta snapshot;  // The default value means that there is no snapshot.
  /// The entries are consecutive, and may begin before the snapshot's end.
  std::vector<Entry> entries;
  /// The end of the log before the disk lost entries. The default value means that no entries were
  /// lost.
  Position lost_end{};
  KnownCommit commit{};  // The last Writes::commit that has reached the disk.

  /// Returns the disk contents for an initial voter of a new cluster. All initial voters start with
  /// the same first entry, in term 0, which lists them. An observer, or a voter that joins later,
  /// starts with Recovered{}.
  static Recovered bootstrap(VoterSet voters);
};

/// A snapshot that is being received. The sender matters, because two leaders may encode the same
/// snapshot differently.
struct Incoming {
  ReplicaKey from;
  SnapshotMeta snapshot;
  std::uint64_t received_bytes = 0;
};

/// A leader and the time of its last message.
struct HeardLeader {
  NodeId node;
  Time at;
};

class Core {
 public:
  /// Requires: config.validate(); `self` names a directory.
  Core(Config config, ReplicaKey self, Recovered recovered, RandomStream random, Time now);

  /// Returns the effects to carry out before the first step. They give the snapshot to the state
  /// machine, and repair the results of a crash between two writes (entries that contradict an
  /// installed snapshot, or a term below the log's term). Call this function once.
  Effects start();
  /// Requires: no earlier step was fatal, and `now` is not earlier than in the last step.
  Effects step(Time now, Input input);
  /// When Tick is due.
  Time next_deadline() const;
  /// Makes this node the only voter and commits its whole log, without asking the other nodes. This
  /// breaks Raft's guarantees, so it is only for recovering from the permanent loss of a majority.
  /// Requires: step() is never called on this core.
  Effects force_sole_voter();

  // --- what is known ---

  const ReplicaKey& self() const { return self_; }
  const Role& role() const { return role_; }
  bool leads() const { return std::holds_alternative<Leader>(role_); }
  /// Returns the leader of this term, as far as this node knows.
  std::optional<ReplicaKey> leader() const;
  /// On a leader, returns the leader that it followed before. Returns nothing if it has followed no
  /// leader since it started or last led.
  const std::optional<HeardLeader>& predecessor() const { return last_followed_; }
  Term term() const { return hard_state_.term; }
  const Log& log() const { return log_; }
  /// Everything up to this index is committed, and was in Effects::apply or a snapshot.
  Index commit_index() const { return commit_; }
  /// Returns the summary that other nodes use to check that they share this node's history.
  History history() const {
    return {lineage_, log_.last().index, known_commit_.at.index, known_commit_.term};
  }
  /// Everything up to here is durable on this node.
  Index durable_index() const { return durability_.log_end(); }
  /// Whether term and vote are durable on this node.
  bool vote_is_durable() const { return durability_.hard_state_durable(); }
  const VoterSet& voters() const { return voters_.current(); }
  const VoterSet& voters_at_commit() const { return voters_.at(commit_); }
  /// Returns the index at which voters() took effect.
  Index voters_changed_at() const { return voters_.changed_at(); }
  /// Returns the voters before the last forced recovery. The set is empty if there was none.
  const VoterSet& replaced_voters() const { return replaced_up_to(log_.last().index); }
  /// Returns whether the voter has acknowledged entries in this term and has responded recently.
  /// Requires: leads(); `voter` is one of voters().
  bool responds(const Voter& voter) const;
  bool is_voter() const { return voters().contains(self_); }
  /// Whether this node may stand for election: as a voter, or as a removed voter whose removal is
  /// not known to be committed. It may be the only node that has the entry with its removal (thesis
  /// 4.2.2). Its own vote does not count then.
  bool may_lead() const {
    return !config_.votes_only && !lacks_lost_entries() && voters_.named_since(commit_, self_);
  }
  /// Returns whether the disk has lost possibly committed entries that no leader has replaced yet.
  /// While this is true, the node does not stand for election, and votes as if it still had the
  /// entries (Alagappan et al., FAST 2018, section 3.4).
  bool lacks_lost_entries() const { return log_.last() < lost_end_; }
  const SnapshotMeta& snapshot() const { return snapshot_; }
  const std::optional<Incoming>& incoming() const { return incoming_; }
  const Config& config() const { return config_; }
  /// Snapshots that are being sent: the driver keeps their files.
  std::vector<Position> snapshots_in_transfer() const;

  /// Describes a snapshot of the state after `index`. Requires: log().base().index <= index <=
  /// commit_index() and durable_index().
  SnapshotMeta describe_snapshot(Index index, std::uint64_t size_bytes) const;

  /// The first broken invariant of this state, if there is any.
  std::optional<std::string> check_invariants() const;

 private:
  // core.cc
  void on(Tick);
  void on(Received& received);
  void on(const Persisted& persisted);
  void on(const ReplicaKey& /*from*/, const Forward& /*for_the_driver*/) {}
  void on(const ReplicaKey& /*from*/, const Introduction& /*for_the_driver*/) {}
  void on(const ReplicaKey& /*from*/, const Inquiry& /*for_the_driver*/) {}
  void on(Withdraw);
  void respond_to_outdated(const Message& message);
  void send(const ReplicaKey& to, MessageBody body);
  std::uint64_t write_sequence();
  void set_hard_state(HardState state);
  void append(std::variant<NewLeader, Command, VotersChanged> body);
  void append_to_log(Entry entry);
  void extend_lineage(const Entry& entry);
  void fail(std::string what);

  // election.cc
  void become_follower(std::optional<ReplicaKey> leader);
  void adopt_term(Term term);
  void begin_prevote();
  void begin_election();
  void ask_for_votes();
  void count_votes();
  void become_leader();
  std::optional<ReplicaKey> leader_heard() const;
  bool grants(const ReplicaKey& candidate, const VoteRequest& request) const;
  void on(const ReplicaKey& from, const VoteRequest& request);
  void on(const ReplicaKey& from, const VoteReply& reply);
  void election_timed_out();
  void on(LeaderLinkLost);
  void on(LeaderDeparted);
  Time next_search() const;
  bool hurries() const { return hurry_until_ && now_ < *hurry_until_; }
  void seek_leader();
  void ask_next_of(std::set<NodeId> nodes);
  void dismiss_observers(const Leader& led);
  Time sample_election_deadline();
  Time sample_follower_deadline(bool has_leader);

  // follower.cc
  Follower* follow(const ReplicaKey& leader, std::uint64_t read_round);
  bool skip_discarded(AppendRequest& request) const;
  bool accept_entries(std::vector<Entry>& entries, Index end);
  bool truncate_after(Index index);
  void respond_to_leader();
  void follower_persisted(Follower& follower);
  void ask_to_be_served(const ReplicaKey& node);
  void on(const ReplicaKey& from, AppendRequest& request);
  void on(const ReplicaKey& from, const LeaderHint& hint);

  // replication.cc
  Progress* heard_from(const ReplicaKey& peer, std::uint64_t read_round);
  enum class Send : std::uint8_t { news, heartbeat };
  void send_to_all(Send what);
  void send_to(const ReplicaKey& key, Progress& peer, Send what);
  Index send_append(const ReplicaKey& key, Progress& peer, Index last);
  void replicate(const ReplicaKey& key, Progress& peer, Replicate& state, Send what);
  bool knows_enough(const Progress& peer, Index received) const;
  bool has_lost_entries(Progress& peer, const AppendRejected& reply);
  void leader_timed_out(Leader& leader);
  void on(const ReplicaKey& from, const AppendAccepted& reply);
  void on(const ReplicaKey& from, const AppendRejected& reply);
  void on(const ReplicaKey& from, const Observe& observe);

  // commit.cc
  void on(const Propose& propose);
  void outcome(Rejection rejection) {
    effects_.proposal = ProposalOutcome{.rejection = rejection, .first = {}, .last = {}};
  }
  void appended_since(Index first);
  void try_commit();
  Index durable_on_majority(const Leader& leader) const;
  void commit_to(Index index);
  void note_commit();
  void leave_if_removed();

  // membership.cc
  Rejection may_change_voters() const;
  void change_voters(VoterSet voters);
  void track_voters();
  const VoterSet& replaced_up_to(Index index) const;
  void change_voters_once_confirmed(const ReplicaKey& changed, VoterSet voters);
  PendingChange ask_for_responses(const VoterSet& voters);
  bool has_responded(const Voter& voter, const PendingChange& change) const;
  Rejection check_responses(const ReplicaKey& changed, const VoterSet& voters,
                            const PendingChange& change) const;
  Time quorum_lost_at(const Leader& leader) const;
  void forget_silent_observers(Leader& leader);
  void on(const AddVoter& add);
  void on(const RemoveVoter& remove);
  void on(const ChangeAddresses& change);

  // snapshot.cc
  void begin_transfer_of_snapshot(Progress& peer);
  void transfer_snapshot(const ReplicaKey& key, Transferring& state, Send what);
  void send_chunk(const ReplicaKey& key, Transferring& state);
  void install(const SnapshotMeta& snapshot);
  void on(const SnapshotTaken& taken);
  void on(const ReplicaKey& from, SnapshotChunk& chunk);
  void on(const ReplicaKey& from, const SnapshotProgress& progress);

  // read_index.cc
  void on(const ReadIndex& read);
  void begin_read_round(Leader& leader);
  void finish_read_round(Leader& leader);
  void refuse_reads(const PendingReads& reads);

  // transfer.cc
  void on(const TransferLeadership& transfer);
  void drive_transfer(Leader& leader);
  std::optional<ReplicaKey> successor(const Leader& leader, const std::set<NodeId>& leaving) const;
  void on(const ReplicaKey& from, const TimeoutNow&);

  // check_invariants.cc
  std::optional<std::string> check_log() const;
  std::optional<std::string> check_leader(const Leader& leader) const;
  std::optional<std::string> check_candidate(const Candidate& candidate) const;

  // These members never change.
  const Config config_;
  const ReplicaKey self_;
  const Position lost_end_;

  // This state is durable or is being written. durability_ tracks which parts are durable.
  HardState hard_state_;
  Log log_;
  SnapshotMeta snapshot_;
  VoterHistory voters_;
  /// Covers snapshot and log. Messages share it, so it is replaced instead of changed.
  std::shared_ptr<const Lineage> lineage_;
  /// This is at least commit_, and can be ahead of commit_ after a restart.
  KnownCommit known_commit_;
  Durability durability_;

  // These members are in memory only; snapshot_.last.index <= commit_ <= log_.last().index.
  Index commit_;
  Role role_;
  RandomStream random_;
  /// The node most recently followed or asked who leads. The search for a leader continues with the
  /// next node.
  NodeId asked_;
  std::optional<HeardLeader> last_followed_;
  /// An incoming snapshot is kept when the leader is lost, because a chunk may take longer than an
  /// election timeout.
  std::optional<Incoming> incoming_;
  /// The number of terms that have begun since this node last heard from a leader.
  int leaderless_terms_ = 0;
  /// This is set from LeaderDeparted until this node hears from another leader.
  std::optional<Time> hurry_until_;
  bool failed_ = false;

  // The state of the current step.
  Time now_;
  Effects effects_;
};

}  // namespace faultline::raft
