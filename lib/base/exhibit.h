// Exhibits: mistakes that other systems have shipped. Each has a switch that puts it back into this program, in one place where
// that is enough.
//
// If a harness cannot find bugs that are known to have happened, it proves nothing by finding none. An exhibit has a name, the
// wrong rule and the right one. A core gets its Exhibits with its configuration, and asks for each switch in one line. The set is
// empty everywhere but in the simulator and in tests, and no configuration file of a broker can name an exhibit.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>

namespace faultline {

enum class Exhibit : std::uint8_t {
  kip_101,
  kip_279,
  kafka_7415,
  kafka_7786,
  kafka_8400,
  kip_903,
  kafka_13916,
  kip_966,
  kafka_14154,
  kafka_12751,
  kafka_0_8,
  kafka_7866,
  kafka_10778,
  kafka_16541,
  kafka_10101,
  kafka_6683,
  redpanda_3039,
  kafka_15489,
  raft_figure_8,
  raft_single_server_change,
  raft_vote_not_persisted,
  redpanda_17731,
  fsync_trap,
  sync_credited_with_later_writes,
  duplicate_acknowledged_early,
  epoch_led_twice,
  kafka_6119,
  kafka_14402,
  kafka_17754,
  kafka_16352,
  redpanda_6018,
  prepare_not_resumed,
  read_past_last_stable,
  late_marker,
  aborts_forgotten,
  kafka_16147,
  kafka_9801,
  kafka_5600,
  commit_of_old_generation,
  unstable_offset_served,
  coordinator_answers_early,
  tombstone_dropped_early,
  compaction_past_last_stable,
  aborted_record_supersedes,
  follower_misses_tombstone,
  compaction_forgets_producer,
  damage_taken_for_torn,
};

/// What is known about an exhibit: its name on the command line, and the rule that is broken while it is on.
struct ExhibitCard {
  Exhibit exhibit;
  std::string_view name;
  std::string_view wrong;
  std::string_view right;
};

/// One card per exhibit, in the order of the enum.
inline constexpr std::array exhibit_cards{
    ExhibitCard{Exhibit::kip_101, "kip-101", "a follower truncates to its own high watermark",
                "it asks the leader where its epoch ends"},
    ExhibitCard{Exhibit::kip_279, "kip-279", "the answer about an epoch's end does not say for which epoch",
                "it does, and the follower asks again"},
    ExhibitCard{Exhibit::kafka_7415, "kafka-7415", "a leader notes its epoch at its first append",
                "at its election, before it serves"},
    ExhibitCard{Exhibit::kafka_7786, "kafka-7786", "an answer from an older leader epoch is applied", "it is ignored"},
    ExhibitCard{Exhibit::kafka_8400, "kafka-8400", "the -1 fields of a failed read update a follower's state",
                "a failed read updates nothing"},
    ExhibitCard{Exhibit::kip_903, "kip-903", "an old AlterPartition admits a broker that was wiped since",
                "it names broker epochs, which must match"},
    ExhibitCard{Exhibit::kafka_13916, "kafka-13916", "a fenced replica joins the ISR", "it is not eligible"},
    ExhibitCard{Exhibit::kip_966, "kip-966", "the last ISR member is trusted after it lost unsynced data",
                "eligible leader replicas know who still has it"},
    ExhibitCard{Exhibit::kafka_14154, "kafka-14154", "a controller that is behind calls a newer leader epoch fenced",
                "it says that it is not the controller"},
    ExhibitCard{Exhibit::kafka_12751, "kafka-12751", "a duplicate AlterPartition leaves its request in flight for ever",
                "each answer ends the request"},
    ExhibitCard{Exhibit::kafka_0_8, "kafka-0.8", "the ISR may shrink to the leader and acks=all is content",
                "a minimum ISR, and clean elections only"},
    ExhibitCard{Exhibit::kafka_7866, "kafka-7866", "the log end moves after the index was written", "it moves with the append"},
    ExhibitCard{Exhibit::kafka_10778, "kafka-10778", "appends go on after an I/O error", "the log is fenced"},
    ExhibitCard{Exhibit::kafka_16541, "kafka-16541", "the epoch checkpoint is not synced", "it is, before anything relies on it"},
    ExhibitCard{Exhibit::kafka_10101, "kafka-10101", "what recovery read counts as flushed", "it is synced first"},
    ExhibitCard{Exhibit::kafka_6683, "kafka-6683", "producer state changes before the append", "after it has succeeded"},
    ExhibitCard{Exhibit::redpanda_3039, "redpanda-3039", "a retried batch is out of sequence for a new leader",
                "it remembers the last five batches"},
    ExhibitCard{Exhibit::kafka_15489, "kafka-15489", "a leader that hears from no majority stays leader",
                "it resigns (check quorum)"},
    ExhibitCard{Exhibit::raft_figure_8, "raft-figure-8", "an entry of an older term is committed by counting replicas",
                "only entries of the current term are"},
    ExhibitCard{Exhibit::raft_single_server_change, "raft-single-server-change",
                "voters may change before an entry of the leader's term is committed", "not until one is"},
    ExhibitCard{Exhibit::raft_vote_not_persisted, "raft-vote-not-persisted", "a vote is answered before it is on the disk",
                "after it is"},
    ExhibitCard{Exhibit::redpanda_17731, "redpanda-17731", "a delayed append cuts off entries that match it",
                "it skips what is there already"},
    ExhibitCard{Exhibit::fsync_trap, "fsync-trap", "a failed sync is tried again and believed", "the log has failed"},
    ExhibitCard{Exhibit::sync_credited_with_later_writes, "sync-credited-with-later-writes",
                "a sync covers what was written while it ran", "only what was complete before it was issued"},
    ExhibitCard{Exhibit::duplicate_acknowledged_early, "duplicate-acknowledged-early", "a retried batch is acknowledged at once",
                "when the watermark has passed the original"},
    ExhibitCard{Exhibit::epoch_led_twice, "epoch-led-twice", "a restarted leader goes on in its old epoch",
                "a new incarnation never does"},
    ExhibitCard{Exhibit::kafka_6119, "kafka-6119", "a transaction that has timed out is aborted in the same producer epoch",
                "the abort raises the epoch, which fences the producer"},
    ExhibitCard{Exhibit::kafka_14402, "kafka-14402", "a late write behind the marker opens a transaction",
                "the leader verifies with the coordinator, and guards the append"},
    ExhibitCard{Exhibit::kafka_17754, "kafka-17754", "EndTxn names a transaction by producer id and epoch, which several share",
                "each transaction has its own epoch"},
    ExhibitCard{Exhibit::kafka_16352, "kafka-16352", "pending markers are removed by transactional id",
                "by the identity of the attempt"},
    ExhibitCard{Exhibit::redpanda_6018, "redpanda-6018", "the partitions of a transaction are kept in memory only",
                "they are committed before the answer"},
    ExhibitCard{Exhibit::prepare_not_resumed, "prepare-not-resumed", "a new coordinator leaves a prepared transaction as it is",
                "it sends the markers again"},
    ExhibitCard{Exhibit::read_past_last_stable, "read-past-last-stable", "read_committed reads up to the high watermark",
                "up to the last stable offset"},
    ExhibitCard{Exhibit::late_marker, "late-marker", "a delayed marker ends the producer's next transaction",
                "the leader recognises it as a repetition"},
    ExhibitCard{Exhibit::aborts_forgotten, "aborts-forgotten", "a restarted replica forgets which transactions were aborted",
                "recovery finds them again"},
    ExhibitCard{Exhibit::kafka_16147, "kafka-16147", "a partition that is being revoked counts as free",
                "it has its owner until that reports it gone"},
    ExhibitCard{Exhibit::kafka_9801, "kafka-9801", "a static member that returns before SyncGroup is replaced silently",
                "the group rebalances"},
    ExhibitCard{Exhibit::kafka_5600, "kafka-5600", "a coordinator stops loading after its first read", "it reads to the log end"},
    ExhibitCard{Exhibit::commit_of_old_generation, "commit-of-old-generation",
                "offsets are committed whatever the member's generation", "only by members of the present one"},
    ExhibitCard{Exhibit::unstable_offset_served, "unstable-offset-served",
                "require_stable is answered while a transaction has offsets pending", "with UNSTABLE_OFFSET_COMMIT"},
    ExhibitCard{Exhibit::coordinator_answers_early, "coordinator-answers-early",
                "a coordinator answers when its records are appended", "when the watermark has passed them"},
    ExhibitCard{Exhibit::tombstone_dropped_early, "tombstone-dropped-early", "compaction drops a tombstone at once",
                "after delete.retention.ms"},
    ExhibitCard{Exhibit::compaction_past_last_stable, "compaction-past-last-stable",
                "a record that is not committed supersedes older ones", "compaction stops at the last stable offset"},
    ExhibitCard{Exhibit::aborted_record_supersedes, "aborted-record-supersedes",
                "a record of an aborted transaction supersedes older ones", "compaction ignores it"},
    ExhibitCard{Exhibit::follower_misses_tombstone, "follower-misses-tombstone",
                "a follower that was away goes on behind purged tombstones", "it copies the log anew"},
    ExhibitCard{Exhibit::compaction_forgets_producer, "compaction-forgets-producer",
                "compaction removes the last batches of a producer", "their headers stay"},
    ExhibitCard{Exhibit::damage_taken_for_torn, "damage-taken-for-torn",
                "recent damage is cut off as if it were an interrupted write, and the replica stays eligible",
                "a replica that may have lost a record does not lead before the others were asked"},
};

/// Listed in base/mutant.h.
enum class Mutant : std::uint8_t;

/// The mutant that a whole test program runs with. Only the main() of the unit tests sets it, before the first test.
inline constinit std::optional<Mutant> mutant_under_test;

/// Which exhibits are on. None, unless a test or a simulated run says so.
class Exhibits {
 public:
  constexpr Exhibits() = default;
  constexpr Exhibits(std::initializer_list<Exhibit> exhibits) {
    for (const Exhibit exhibit : exhibits) bits_ |= bit(exhibit);
  }

  /// Whether the mistake is to be made. Only the code that makes it asks; for kafka-14154 also the code that would avoid it.
  constexpr bool on(Exhibit exhibit) const { return (bits_ & bit(exhibit)) != 0; }
  constexpr bool none() const { return bits_ == 0 && !mutant_; }
  constexpr void insert(Exhibit exhibit) { bits_ |= bit(exhibit); }
  bool on(Mutant mutant) const { return mutant_ == mutant || mutant_under_test == mutant; }
  /// There is one mutant at a time: it replaces the one before.
  constexpr void insert(Mutant mutant) { mutant_ = mutant; }

  constexpr bool operator==(const Exhibits&) const = default;

 private:
  static constexpr std::uint64_t bit(Exhibit exhibit) { return std::uint64_t{1} << static_cast<unsigned>(exhibit); }

  std::uint64_t bits_ = 0;
  std::optional<Mutant> mutant_;
};

constexpr const ExhibitCard& card_of(Exhibit exhibit) { return exhibit_cards[static_cast<std::size_t>(exhibit)]; }

/// The exhibit of that name, if there is one.
constexpr std::optional<Exhibit> exhibit_named(std::string_view name) {
  for (const ExhibitCard& card : exhibit_cards) {
    if (card.name == name) return card.exhibit;
  }
  return std::nullopt;
}

}  // namespace faultline
