// Tests the guarantees of a topic's settings, and the life cycle of a topic from creation to
// deletion.
#include <algorithm>
#include <array>

#include "broker/client/admin/admin_groups.h"
#include "harness/systems/kafka/workloads/conformance.h"
#include "harness/systems/kafka/workloads/setup_load.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using protocol::ErrorCode;

// Writes one record per letter, with the letter as its key. An upper-case letter writes a
// tombstone. Returns: the end of the log.
ClientResult<std::int64_t> write_keys(ConformanceTest& test, std::string_view letters,
                                      std::size_t value_bytes = 8) {
  std::int64_t last = -1;
  for (const char letter : letters) {
    const bool deletes = letter < 'a';
    const std::string key(1, deletes ? static_cast<char>(letter - 'A' + 'a') : letter);
    last =
        TRY(test.write(key, deletes ? std::nullopt : std::optional(std::string(value_bytes, '.'))));
    TRY(test.pause(40ms));
  }
  return last + 1;
}

// Waits until a consumer gets keys that `is_final` accepts. Until then, every read must return the
// keys in `kept`, in order.
ClientResult<> await_keys(ConformanceTest& test, std::int64_t end, std::string_view variant,
                          std::string_view what, std::string_view kept,
                          const std::function<bool(const std::string& keys)>& is_final) {
  return test.eventually(variant, what, [&]() -> ClientResult<bool> {
    const std::optional<std::string> keys = TRY(test.keys_below(end));
    if (!keys) return false;
    std::size_t found = 0;
    for (const char key : *keys) found += found < kept.size() && key == kept[found] ? 1u : 0u;
    TRY(test.expect(found == kept.size(), variant,
                    "the records '" + std::string(kept) + "' stay; it read '" + *keys + "'"));
    return is_final(*keys);
  });
}

ClientResult<> test_compaction(ConformanceTest& test) {
  TRY(test.create_topic(1, {{"cleanup.policy", "compact"},
                            {"max.compaction.lag.ms", "100"},
                            {"delete.retention.ms", "200"}}));
  const std::int64_t end = TRY(write_keys(test, "abcaBdcDz"));
  // Kafka never compacts its active segment, and begins another only when it appends.
  const auto is_compacted = [&](const std::string& keys) {
    if (test.state.traits.compacts_active_segment) return keys == "acz";
    static_cast<void>(test.write("z", "."));
    return keys.starts_with("acz") && keys.find_first_not_of('z', 2) == std::string::npos;
  };
  return await_keys(test, end, "compaction",
                    "compaction leaves the last record of each key, and no tombstone", "acz",
                    is_compacted);
}

// Kafka has no segments of less than 1 MiB, so the sizes of a test are in KiB there.
std::size_t size_for(const ConformanceTest& test, std::size_t size) {
  return test.state.traits.has_large_segments ? size * 1024 : size;
}

// Tests the settings that postpone compaction.
ClientResult<> test_compaction_waits(ConformanceTest& test) {
  const bool keeps_all = test.random.chance({1, 2});
  TRY(test.create_topic(1, {{"cleanup.policy", "compact"},
                            {"segment.bytes", std::to_string(size_for(test, 1024))},
                            {"min.cleanable.dirty.ratio", "0.01"},
                            {"min.compaction.lag.ms", keeps_all ? "3600000" : "0"}}));
  const std::int64_t end = TRY(write_keys(test, "abaBcyz", size_for(test, 700)));
  if (keeps_all) TRY(test.pause(2s));
  return await_keys(test, end, "compaction-lag", "dirty segments are compacted",
                    keeps_all ? "ababcyz" : "abcyz",
                    [&](const std::string& keys) { return keeps_all || keys == "abcyz"; });
}

ClientResult<> test_retention_by_size(ConformanceTest& test) {
  TRY(test.create_topic(1, {{"segment.bytes", std::to_string(size_for(test, 1024))},
                            {"retention.bytes", std::to_string(size_for(test, 2000))}}));
  // Each record gets its own segment, and retention keeps three segments.
  const std::int64_t end = TRY(write_keys(test, "abcdefg", size_for(test, 700)));
  return await_keys(test, end, "retention-bytes",
                    "retention deletes the segments beyond retention.bytes", "efg",
                    [](const std::string& keys) { return keys == "efg"; });
}

ClientResult<> test_retention_by_time(ConformanceTest& test) {
  TRY(test.create_topic(1, {{"retention.ms", "300"}}));
  const std::int64_t end = TRY(write_keys(test, "abc"));
  return await_keys(test, end, "retention-time",
                    "retention deletes the records that are older than retention.ms", "",
                    [](const std::string& keys) { return keys.empty(); });
}

class TopicTest {
 public:
  explicit TopicTest(ConformanceTest& test) : test_(test), admin_(test.admin), groups_(test.admin) {
    for (const std::string& name : broker_names(test.state.scenario))
      brokers_.push_back(test.state.id_of(name));
  }

  ClientResult<> run() {
    TRY(test_.create_topic(2));
    const std::int64_t end = TRY(write_keys(test_, "abc"));
    TRY(groups_.set_offsets(test_.name, {{test_.partition, end}}, deadline()));

    TRY(admin_.create_partitions(test_.name, 3, deadline()));
    const std::vector<std::int32_t> before =
        TRY(await_replicas("partitions", "a topic has the partitions that it was given", {}));
    TRY(move(before));
    TRY(await_keys(test_, end, "moved-records", "a partition can be read after a move", "abc",
                   [](const auto&) { return true; }));

    TRY(admin_.delete_topic(test_.name, deadline()));
    return test_.eventually("deleted-topic", "a deleted topic is gone, and so are its offsets",
                            [this]() -> ClientResult<bool> {
                              return !TRY(admin_.list_topics(deadline())).contains(test_.name) &&
                                     TRY(groups_.offsets(test_.name, deadline())).empty();
                            });
  }

 private:
  Time deadline() const { return after(test_.cluster.clock().now(), test_.state.own_timeout()); }

  ClientResult<> reassign(const std::optional<std::vector<std::int32_t>>& replicas) {
    return TRY(admin_.alter_reassignments({{test_.partition, replicas}}, deadline()))
        .at(test_.partition);
  }

  // Waits until all replicas are in sync. If `wanted` is not empty, the first partition's replica
  // list must also equal one of its entries.
  ClientResult<std::vector<std::int32_t>> await_replicas(
      std::string_view variant, std::string_view what,
      const std::vector<std::vector<std::int32_t>>& wanted) {
    std::vector<std::int32_t> replicas;
    TRY(test_.eventually(variant, what, [&]() -> ClientResult<bool> {
      const client::TopicMetadata topic = TRY(admin_.describe_topic(test_.name, deadline()));
      const auto is_whole = [](const auto& one) {
        return one.second.leader >= 0 && one.second.isr.size() == one.second.replicas.size();
      };
      if (topic.partitions.size() != 3 || !std::ranges::all_of(topic.partitions, is_whole))
        return false;
      replicas = topic.partitions.at(0).replicas;
      const auto is_it = [&](const auto& one) {
        return std::ranges::is_permutation(one, replicas);
      };
      return wanted.empty() || std::ranges::any_of(wanted, is_it);
    }));
    return replicas;
  }

  // Reassigns the partition to a random set of brokers, and sometimes cancels the reassignment. The
  // number of replicas may change.
  ClientResult<> move(const std::vector<std::int32_t>& before) {
    std::vector<std::int32_t> target = brokers_;
    for (std::size_t i = 0; i + 1 < target.size(); ++i)
      std::swap(target[i], target[i + test_.random.below(target.size() - i)]);
    target.resize(1 + test_.random.below(std::min<std::size_t>(target.size(), 3)));
    TRY(reassign(target));

    std::vector<std::vector<std::int32_t>> wanted{target};
    if (test_.random.chance({1, 3})) {
      ClientResult<> cancelled = reassign(std::nullopt);
      if (!cancelled && cancelled.error().code != ErrorCode::no_reassignment_in_progress)
        return cancelled;
      // The client may have sent the cancellation twice, so a refusal does not prove that the
      // reassignment had finished.
      if (cancelled) wanted.clear();
      wanted.push_back(before);
    }

    TRY(await_replicas("move",
                       "a move ends with the replicas that were asked for, or with the old ones if "
                       "it was cancelled",
                       wanted));
    return {};
  }

  ConformanceTest& test_;
  client::Admin& admin_;
  client::GroupAdmin groups_;
  std::vector<std::int32_t> brokers_;
};

}  // namespace

ClientResult<> test_cleanup(ConformanceTest& test) {
  constexpr std::array tests{test_compaction, test_compaction_waits, test_retention_by_size,
                             test_retention_by_time};
  return tests[test.random.below(tests.size())](test);
}

ClientResult<> test_topic(ConformanceTest& test) { return TopicTest(test).run(); }

}  // namespace faultline::harness
