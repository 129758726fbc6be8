// Tests the invariants on committed records that are checked during a run, each with one violation
// and the closest valid state.
#include "checkers/invariants/commit_watch.h"

#include "catch2.h"
#include "has_only.h"

using namespace faultline::checkers;

namespace {

ReplicaMarks member(std::int32_t node, std::int64_t safe_end, std::int64_t high_watermark) {
  return {.node = node,
          .registered = true,
          .high_watermark = high_watermark,
          .safe_end = safe_end,
          .log_end = safe_end,
          .epochs = {{1, 0}, {3, 8}}};
}

ReplicaMarks leader(std::int64_t safe_end, std::int64_t high_watermark) {
  ReplicaMarks marks = member(1, safe_end, high_watermark);
  marks.leads = true;
  marks.leader_epoch = 3;
  return marks;
}

std::vector<Finding> observed(const std::vector<ReplicaMarks>& replicas,
                              std::int64_t acknowledged_end = 0) {
  return CommitWatch().observe(view, replicas, acknowledged_end);
}

}  // namespace

TEST_CASE("commit watch: an electable replica has safely stored all committed records") {
  CHECK(observed({leader(10, 10), member(2, 10, 9)}).empty());
  has_only(observed({leader(10, 10), member(2, 9, 9)}), anomaly::member_lacks_committed);
  // Node 3 is in the ELR.
  has_only(observed({leader(10, 10), member(3, 9, 9)}), anomaly::member_lacks_committed);
  has_only(observed({leader(10, 8), member(2, 9, 8)}, 10), anomaly::member_lacks_committed);
}

TEST_CASE(
    "commit watch: records stay committed while the brokers that know of the commit are down") {
  CommitWatch watch;
  CHECK(watch.observe(view, std::vector{leader(10, 10)}, 0).empty());
  has_only(watch.observe(view, std::vector{member(2, 9, 9)}, 0), anomaly::member_lacks_committed);
}

TEST_CASE(
    "commit watch: a replica may lack records if it is unregistered or outside the ISR and the "
    "ELR") {
  ReplicaMarks newcomer = member(2, 0, 0);
  newcomer.registered = false;
  CHECK(observed({leader(10, 10), newcomer}).empty());
  CHECK(observed({leader(10, 10), member(4, 0, 0)}).empty());
}

TEST_CASE(
    "commit watch: the current leader must have all committed records, but a deposed leader need "
    "not") {
  PartitionView elsewhere = view;
  elsewhere.isr = {2};
  ReplicaMarks behind = leader(9, 9);
  behind.registered = false;
  elsewhere.leader = 2;
  CHECK(CommitWatch().observe(elsewhere, std::vector{behind, member(2, 10, 10)}, 0).empty());
  elsewhere.leader = 1;
  has_only(CommitWatch().observe(elsewhere, std::vector{behind, member(2, 10, 10)}, 0),
           anomaly::member_lacks_committed);
}

TEST_CASE("commit watch: a leader's watermark is not beyond its own durable end") {
  CHECK(observed({leader(10, 10)}).empty());
  ReplicaMarks hasty = leader(10, 11);
  hasty.registered = false;
  PartitionView earlier = view;
  earlier.leader_epoch = 2;
  has_only(CommitWatch().observe(earlier, std::vector{hasty}, 0),
           anomaly::committed_beyond_durable);
}

TEST_CASE("commit watch: a leader's log contains its leader epoch") {
  ReplicaMarks marks = leader(10, 10);
  marks.epochs = {{1, 0}};
  has_only(observed({marks}), anomaly::leader_without_its_epoch);
}

TEST_CASE("commit watch: a committed offset has the same leader epoch on all replicas") {
  ReplicaMarks other = member(2, 10, 9);
  other.epochs = {{1, 0}, {3, 9}};
  has_only(observed({leader(10, 10), other}), anomaly::epochs_differ);
  other.epochs = {{1, 0}, {2, 5}, {3, 8}};
  has_only(observed({leader(10, 10), other}), anomaly::epochs_differ);
  other.epochs = {{1, 0}, {2, 8}, {3, 8}};  // nothing was written in epoch 2
  CHECK(observed({leader(10, 10), other}).empty());
  other.epochs = {{3, 9}};
  other.log_start = 9;
  CHECK(observed({leader(10, 10), other}).empty());
  other = member(2, 12, 8);
  other.epochs = {{1, 0}, {2, 10}};
  ReplicaMarks longer = leader(12, 8);
  CHECK(observed({longer, other}, 8).empty());  // The logs diverge only at uncommitted offsets.
}

TEST_CASE(
    "commit watch: a replica that joins the ISR in an epoch has everything up to where that epoch "
    "starts") {
  CommitWatch watch;
  PartitionView alone = view;
  alone.isr = {1};
  CHECK(watch.observe(alone, std::vector{leader(10, 5), member(2, 7, 5)}, 5).empty());
  PartitionView joined = alone;
  joined.isr = {1, 2};
  has_only(watch.observe(joined, std::vector{leader(10, 5), member(2, 7, 5)}, 5),
           anomaly::joined_too_early);
  CHECK(watch.observe(joined, std::vector{leader(10, 5), member(2, 8, 5)}, 5).empty());
  // A replica that was in sync when the epoch began needs only the committed records.
  CHECK(observed({leader(10, 5), member(2, 7, 5)}, 5).empty());
}

TEST_CASE("commit watch: an electable replica no longer has deleted records") {
  const auto observed_after_deletion = [](std::int64_t log_start, std::int32_t node) {
    ReplicaMarks other = member(node, 10, 10);
    other.log_start = log_start;
    ReplicaMarks first = leader(10, 10);
    first.log_start = 4;
    return CommitWatch().observe(view, std::vector{first, other}, 0, 4);
  };
  CHECK(observed_after_deletion(4, 2).empty());
  has_only(observed_after_deletion(3, 2), anomaly::member_keeps_deleted);
  has_only(observed_after_deletion(3, 3), anomaly::member_keeps_deleted);  // eligible
}

TEST_CASE("commit watch: replicas with the same committed log have the same producer state") {
  ReplicaMarks a = leader(10, 10);
  ReplicaMarks b = member(2, 10, 10);
  const ProducerMark seven{.producer = 7, .last_offset = 9, .batches = {{{4, 9}, {3, 6}}}};
  const ProducerMark eight{.producer = 8, .last_offset = 5, .batches = {{{2, 5}}}};
  a.producers = {seven, eight};
  b.producers = a.producers;
  CHECK(observed({a, b}).empty());
  b.producers[0].batches[0].last_sequence = 3;
  CHECK(observed({a, b}).size() == 2);  // The mismatch is reported for each replica.
  CHECK(observed({a, b})[0].anomaly == anomaly::producers_differ);
  b.producers = a.producers;
  b.producers[0].batches[1] = {};  // A retry of this older batch would go undetected.
  CHECK(observed({a, b}).size() == 2);
  b.log_start = 7;  // Now the older batch is below the log start.
  CHECK(observed({a, b}).empty());
  b.log_start = 0;
  b.producers = {eight};
  has_only(observed({a, b}), anomaly::producers_differ);
  b.log_start = 10;  // Now the missing producer has no batches left.
  CHECK(observed({a, b}).empty());
  b = member(2, 11, 10);
  b.producers = {{.producer = 8, .last_offset = 10}};
  CHECK(observed({a, b}).empty());  // Replica b also has an uncommitted record.
}
