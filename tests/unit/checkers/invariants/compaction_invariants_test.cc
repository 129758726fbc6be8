// Replicas of a compacted partition may differ in what compaction removes, and in nothing else.
#include "checkers/invariants/compaction_invariants.h"

#include "catch2.h"

using namespace faultline;
using namespace faultline::checkers;

TEST_CASE(
    "compacted replicas: a replica may lack only superseded records, aborted records and "
    "tombstones") {
  const std::vector<KeyedRecord> all{
      {0, 'a', 1}, {1, 'b', 1}, {2, 'a', 2}, {3, 'b', 0, true}, {4, 'a', 3, false, true}};
  std::vector<CompactedReplica> replicas{{0, 0, 6, all}, {1, 0, 6, {all[2]}}};
  CHECK(check_compacted(TopicPartition{"t", 0}, replicas, 6).empty());
  SECTION("a last value is lost") { replicas[1].records.clear(); }
  SECTION("a tombstone was missed") { replicas[0].records.resize(3); }
  SECTION("an abort was missed") { replicas[0].records[4].aborted = false; }
  SECTION("a marker was missed") { replicas[0].open_transactions[7] = 0; }
  SECTION("a value is another") { replicas[1].records[0].value = 9; }
  CHECK(check_compacted(TopicPartition{"t", 0}, replicas, 6).size() == 1);
}
