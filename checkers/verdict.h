// The result of a checker: a verdict, the findings that support it, and how much the run has
// tested.
//
// A finding is data: the rule that is broken (checkers/rules.h), what it is about, the operations
// that show it, and a sentence whose parts are typed. Text, JSON and pictures are made from it by
// reports/; no decision depends on the words of the sentence. A verdict is a value without pointers
// into the checked history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "checkers/cycle.h"
#include "checkers/impact.h"
#include "checkers/rules.h"
#include "checkers/sentence.h"
#include "checkers/subject.h"

namespace faultline::checkers {

/// The time range of a finding that no client operation reveals. The violation was detected at
/// `at`, and its causes may go back to `from`.
struct Sighting {
  Time from{};
  Time at{};

  bool operator==(const Sighting&) const = default;
};

/// One instance of an anomaly.
struct Finding {
  std::string anomaly{};  // The name of the broken rule.
  /// If this is false, the finding is worth reporting but the active rules allow it.
  bool failure = true;
  Subject subject{};  // The partition, key or object that the finding is about.
  /// The operations that are enough to show the anomaly, as indices into LogHistory::operations.
  std::vector<std::uint32_t> witness{};
  /// The description of the problem. The finding's offsets, values, clients and nodes are stored as
  /// parts of this sentence.
  Sentence sentence{};
  std::optional<Sighting> seen{};  // This field is set for a finding that no operation shows.
  /// The offset of the offending record, if the sentence begins with other records.
  std::optional<std::int64_t> record{};
  /// A stable id, such as "leaderless", that distinguishes different ways to break the same rule.
  /// Two findings count as the same failure if `anomaly` and `variant` are equal. Different
  /// observations of the same impact share one variant.
  std::string variant{};
  std::vector<Subject> also_about{};  // Additional subjects, such as the consumer group.
  std::vector<CycleNode> cycle{};     // This field is set if the anomaly is a dependency cycle.
  /// The sentence without its details. It is set if the rule's promise says too little.
  std::string headline{};
  /// The position in `witness` of the one operation whose result is impossible, if the checker can
  /// tell. The other operations are then correct, and only show why.
  std::optional<std::size_t> offender{};
};

/// The number of times that an anomaly occurred. The findings list only the first few instances of
/// each anomaly.
struct AnomalyCount {
  std::string anomaly;
  bool failure = true;
  std::uint64_t count = 0;
  /// For a run, whether the history shows it, so that `check` finds it too.
  bool is_in_history = false;
};

/// Measures how much a run has tested. The metrics are integer counts, so ratios can be compared
/// exactly.
struct Vacuity {
  std::uint64_t operations = 0;
  std::uint64_t sends = 0;
  std::uint64_t polls = 0;
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
  std::uint64_t indefinite = 0;
  /// The number of records in acknowledged sends, including sends with acks=1.
  std::uint64_t acknowledged = 0;
  /// The number of acknowledged records that an ok poll returned.
  std::uint64_t acknowledged_read = 0;
  std::uint64_t sent_acks_0 = 0;       // The number of records that were sent with acks=0.
  std::uint64_t sent_acks_0_read = 0;  // The number of acks=0 records that an ok poll returned.
  /// The number of records that ok polls returned, including repeats.
  std::uint64_t records_read = 0;
  std::uint64_t ok_polls = 0;
  std::uint64_t faults = 0;
  /// The number of faults during which at least one operation was in progress.
  std::uint64_t faults_overlapping = 0;
  std::uint64_t partitions = 0;
  std::vector<std::string> never_polled;  // The partitions from which no ok poll returned a record.
  /// The partitions in which no final read reached the reported log end.
  std::vector<std::string> never_read_to_end;
};

/// How much of a log's history was checked for linearizability.
struct LinearizabilityCoverage {
  struct Gap {
    std::string partition;
    std::string reason;  // Says what was not checked, and why.
  };

  std::uint64_t operations = 0;  // The successful operations that had to fit one order.
  std::vector<Gap> gaps;
};

/// A record of a log that counts as lost in the Impact.
struct LostRecord {
  std::uint32_t send = 0;    // An index into LogHistory::operations.
  std::uint32_t record = 0;  // An index into LogHistory::records.
};

/// What the share groups of a history have done, in records.
struct ShareTotals {
  std::uint64_t records = 0;  // Those that had to be finished. The next four are parts of it.
  std::uint64_t accepted = 0;
  std::uint64_t rejected = 0;
  std::uint64_t in_doubt = 0;   // An ACCEPT or REJECT has an unknown outcome.
  std::uint64_t exhausted = 0;  // Their attempts ran out, if lost responses are counted.
  std::uint64_t deliveries = 0;
  std::uint64_t deliveries_of_known_leader = 0;
  std::uint64_t acknowledgements = 0;  // Only the successful ones.
  std::uint64_t start_offsets = 0;     // How often one was read.
  std::uint64_t dead_letters = 0;
  std::uint64_t missing_dead_letters = 0;
};

struct Verdict {
  enum class Outcome : std::uint8_t { valid, invalid, unknown };

  Outcome outcome = Outcome::valid;
  std::string reason;  // The reason why the check could not decide, if the outcome is `unknown`.
  /// Whether the reason is only that too little has happened, and no flaw of the history.
  bool has_tested_too_little = false;
  /// At most a few findings for each anomaly. Failures come first, and causes come before their
  /// consequences.
  std::vector<Finding> findings;
  /// The count of every anomaly that occurred, in the same order as `findings`.
  std::vector<AnomalyCount> counts;
  Vacuity vacuity;
  Impact impact;  // The impact, which is set for the history of a log, a queue or a set.
  std::vector<LostRecord> lost;             // In the order in which they were sent.
  LinearizabilityCoverage linearizability;  // Only LogPromises::real_time fills this in.
  ShareTotals shares;

  /// Returns how often the anomaly `name` occurred. Throws std::invalid_argument if no rule has
  /// that name, because a user's assertion that its count is 0 would always hold.
  std::uint64_t count(std::string_view name) const;
};

std::string_view to_string(Verdict::Outcome outcome);

/// What a run must have done for its verdict to mean anything. The defaults ask for nothing.
struct Requirements {
  std::uint64_t min_acknowledged = 0;
  std::uint64_t min_records_read = 0;
  Ratio min_read_share{0, 1};        // The minimum share of acknowledged records that must be read.
  Ratio max_indefinite_share{1, 1};  // The maximum share of operations that may be indefinite.
  std::uint64_t min_faults_overlapping = 0;
  bool every_partition_polled = false;
  bool every_partition_read_to_end = false;

  bool operator==(const Requirements&) const = default;
};

/// The requirements that `vacuity` does not meet, one sentence each; empty if all are met.
std::vector<std::string> unmet(const Requirements& requirements, const Vacuity& vacuity);

}  // namespace faultline::checkers
