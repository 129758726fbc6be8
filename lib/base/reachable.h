// Marks: branches that are rare, or that begin a delicate moment, say so with reachable(Mark::...). After FoundationDB's
// CODE_PROBE and the reachability assertions of Antithesis.
//
// A hunt steers towards marks and lists those that it never reached; a fault can wait for one (`when` in
// docs/testing/scenarios.md).
// Pure cores have no Env, so the listener belongs to the thread, as the context of ENSURE does. Nothing flows back to the marked
// code. Outside a trial there is no listener. Only sources include this header, so that a new mark compiles little again.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

// clang-format off
#define FAULTLINE_MARKS(X) \
  X(older_term_on_majority, "a majority has an entry of an older term, and none of the present one") \
  X(removed_leader_resigns, "the leader of the quorum has committed its own removal") \
  X(candidate_stands, "a voter raises the term to stand for election") \
  X(vote_given, "a voter decides for a candidate, its subject") \
  X(votes_split, "a voter refuses a candidate because it has voted for another") \
  X(vote_outlasts_election, "an election times out while the last vote is still being written") \
  X(controller_elected, "a voter has won an election") \
  X(entries_truncated, "a node of the quorum gives up entries that contradict its leader") \
  X(voter_change_truncated, "a change of voters is among the truncated entries") \
  X(append_overtaken, "an append arrives that ends before the log does") \
  X(voters_change, "the leader of the quorum appends a change of voters") \
  X(quorum_lost, "the leader of the quorum resigns because no majority answers") \
  X(snapshot_installed, "a node of the quorum installs the snapshot of its leader") \
  X(snapshot_chunk_lost, "the leader of the quorum sends a chunk of a snapshot again") \
  X(isr_grows, "a leader proposes to take a follower, its subject, into the ISR") \
  X(isr_shrinks, "a leader proposes to take a follower, its subject, out of the ISR") \
  X(follower_read_failed, "a leader cannot read what a follower asks for") \
  X(isr_answer_overtaken, "metadata decide a proposal before its answer arrives") \
  X(isr_member_ineligible, "the controller has refused a member of a proposed ISR") \
  X(isr_proposal_repeated, "a leader sends a proposal again") \
  X(fetch_answer_late, "a follower gets the answer to a fetch of an earlier role") \
  X(epoch_unknown_to_follower, "the leader answers about an epoch that the follower's log lacks") \
  X(duplicate_recognised, "a leader recognises a retried batch") \
  X(leader_begins, "a replica begins to lead") \
  X(follower_begins, "a replica begins to follow a leader, its subject") \
  X(sync_failed, "the sync of a segment has failed") \
  X(log_truncated, "a follower begins to cut records off its log") \
  X(log_starts_over, "a follower begins to replace its whole log") \
  X(producers_read_back, "a truncation has to read the state of producers from the segments") \
  X(damaged_log_mended, "a segment was written anew with batches of another replica, and its log is not yet open") \
  X(damaged_log_cut, "a damaged log is about to be cut at its first bad batch") \
  X(log_start_raised, "a log has saved a new start, and has not yet removed the segments below it") \
  X(write_taken_back, "a log takes back batches for which the disk has no room") \
  X(segment_begins, "a batch is the first of its segment") \
  X(member_joins, "a client sends JoinGroup to a coordinator, its subject") \
  X(member_syncs, "a client sends SyncGroup to a coordinator, its subject") \
  X(member_heartbeats, "a client sends a heartbeat to a coordinator, its subject") \
  X(member_leaves, "a client sends LeaveGroup to a coordinator, its subject") \
  X(member_commits, "a client sends OffsetCommit to a coordinator, its subject") \
  X(member_fetches_offsets, "a client sends OffsetFetch to a coordinator, its subject") \
  X(producer_inits, "a client sends InitProducerId to a coordinator, its subject") \
  X(producer_adds, "a client sends AddPartitionsToTxn or AddOffsetsToTxn to a coordinator, its subject") \
  X(producer_sends_offsets, "a client sends TxnOffsetCommit to a coordinator, its subject") \
  X(producer_ends, "a client sends EndTxn to a coordinator, its subject") \
  X(transaction_ended, "a client hears that its transaction is decided, while the markers are on their way") \
  X(coordinator_loads, "a broker begins to load a partition of an internal topic") \
  X(controller_behind_leader, "a controller is asked about an epoch that it does not know yet") \
  X(old_incarnation_proposed, "a proposed ISR names an incarnation that has been succeeded") \
  X(elected_from_elr, "the controller elects a replica, its subject, from the ELR") \
  X(elected_uncleanly, "the controller elects a replica that may lack committed records") \
  X(broker_fenced, "the controller fences a broker, its subject") \
  X(broker_unfenced, "the controller lets a broker in, its subject") \
  X(broker_shuts_down, "the controller takes the partitions from a broker that stops, its subject") \
  X(broker_registers, "the controller registers a new incarnation of a broker, its subject") \
  X(eligible_disk_lost, "a member of an ISR or ELR comes back on another disk") \
  X(open_transaction_fenced, "a new instance of a producer finds a transaction of the old one open") \
  X(end_repeated, "a coordinator is asked to end a transaction that has ended") \
  X(transaction_timed_out, "a coordinator aborts a transaction that has taken too long") \
  X(decision_resumed, "a new coordinator finds a decision whose markers may be missing") \
  X(static_return_amid_sync, "a static member restarts while its group waits for the leader's assignment")
// clang-format on

namespace faultline {

#define FAULTLINE_ENUMERATOR(name, meaning) name,
enum class Mark : std::uint8_t { FAULTLINE_MARKS(FAULTLINE_ENUMERATOR) };
#undef FAULTLINE_ENUMERATOR

struct MarkCard {
  Mark mark;
  std::string_view name;
  std::string_view meaning;

  bool is_of_client() const { return meaning.starts_with("a client "); }
  bool has_subject() const { return meaning.find("its subject") != std::string_view::npos; }
};

/// In the order of the enum.
#define FAULTLINE_CARD(name, meaning) {Mark::name, #name, meaning},
inline constexpr MarkCard mark_cards[] = {FAULTLINE_MARKS(FAULTLINE_CARD)};
#undef FAULTLINE_CARD

/// The code has come to `mark`. `subject`: the id of the other node that the moment is about, if there is one.
void reachable(Mark mark, std::int32_t subject = -1);

/// Hears the marks of its thread while it is the youngest listener. `hear` is called inside decisions: it must not suspend.
class MarkListener {
 public:
  using Hear = std::function<void(Mark mark, std::int32_t subject)>;

  explicit MarkListener(Hear hear);
  ~MarkListener();
  MarkListener(const MarkListener&) = delete;
  MarkListener& operator=(const MarkListener&) = delete;

 private:
  const Hear hear_;
  const Hear* const older_;
};

}  // namespace faultline
