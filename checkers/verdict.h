// The result of a checker: a verdict, the findings that support it, and how much the run has
// tested.
//
// A finding is data: the rule that is broken (checkers/rules.h), what it is about, the operations that show it, and a sentence
// whose parts are typed. Text, JSON and pictures are made from it by reports/; no decision depends on the words of the sentence.
// A verdict is a value without pointers into the checked history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "checkers/cycle.h"
#include "checkers/harm.h"
#include "checkers/rules.h"
#include "checkers/sentence.h"
#include "checkers/subject.h"

namespace faultline::checkers {

/// The times of a finding that no client operation shows. It was seen at `at`, and its causes may
/// have happened since `from`.
struct Sighting {
  Time from{};
  Time at{};

  bool operator==(const Sighting&) const = default;
};

/// One instance of an anomaly.
struct Finding {
  std::string anomaly{};                 // the name of the broken rule
  bool failure = true;                   // false: worth reporting, but allowed by the rules in force
  Subject subject{};                     // the partition, key or object that it is about
  std::vector<std::uint32_t> witness{};  // the operations that suffice to see it: indices into LogHistory::operations
  Sentence sentence{};                   // what is wrong. The offsets, values, clients and nodes of a finding are its parts
  std::optional<Sighting> seen{};        // set for a finding that no operation shows
  std::optional<std::int64_t> record{};  // the offset of the offending record, if the sentence begins with other records
  /// A stable id of the way in which the rule is broken, if there are several: "leaderless". Two
  /// findings are the same failure if anomaly and variant are equal. Two ways to observe the same
  /// impact are one variant.
  std::string variant{};
  std::vector<Subject> also_about{};  // further subjects, such as the consumer group
  std::vector<CycleNode> cycle{};     // set if the anomaly is a dependency cycle
};

/// How often an anomaly occurred; the findings list only the first few of each.
struct AnomalyCount {
  std::string anomaly;
  bool failure = true;
  std::uint64_t count = 0;
};

/// How much a run has tested. All are counts, so that shares need no floating point.
struct Vacuity {
  std::uint64_t operations = 0;
  std::uint64_t sends = 0;
  std::uint64_t polls = 0;
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
  std::uint64_t indefinite = 0;
  std::uint64_t acknowledged = 0;       // records in acknowledged sends, those with acks=1 included
  std::uint64_t acknowledged_read = 0;  // acknowledged records that some ok poll returned
  std::uint64_t sent_acks_0 = 0;        // records that were sent with acks=0
  std::uint64_t sent_acks_0_read = 0;   // acks=0 records that some ok poll returned
  std::uint64_t records_read = 0;       // records returned by ok polls, repetitions included
  std::uint64_t ok_polls = 0;
  std::uint64_t faults = 0;
  std::uint64_t faults_overlapping = 0;  // faults during which at least one operation was under way
  std::uint64_t partitions = 0;
  std::vector<std::string> never_polled;  // partitions from which no ok poll returned a record
  /// partitions in which no final read reached a stated end
  std::vector<std::string> never_read_to_end;
};

struct Verdict {
  enum class Outcome : std::uint8_t { valid, invalid, unknown };

  Outcome outcome = Outcome::valid;
  std::string reason;                // for `unknown`: why the check could not decide
  std::vector<Finding> findings;     // causes before their consequences, failures first; at most a few of each anomaly
  std::vector<AnomalyCount> counts;  // every anomaly that occurred, in the same order
  Vacuity vacuity;
  Harm harm;  // set for the history of a log, a queue or a set

  /// How often `name` occurred.
  std::uint64_t count(std::string_view name) const;
};

std::string_view to_string(Verdict::Outcome outcome);

/// What a run must have done for its verdict to mean anything. The defaults ask for nothing.
struct Requirements {
  std::uint64_t min_acknowledged = 0;
  std::uint64_t min_records_read = 0;
  Ratio min_read_share{0, 1};        // share of the acknowledged records
  Ratio max_indefinite_share{1, 1};  // share of the operations
  std::uint64_t min_faults_overlapping = 0;
  bool every_partition_polled = false;
  bool every_partition_read_to_end = false;

  bool operator==(const Requirements&) const = default;
};

/// The requirements that `vacuity` does not meet, one sentence each; empty if all are met.
std::vector<std::string> unmet(const Requirements& requirements, const Vacuity& vacuity);

}  // namespace faultline::checkers
