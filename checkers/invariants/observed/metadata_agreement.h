// The brokers of a healed cluster must come to tell the same metadata. Unlike metadata_watch.h,
// this rule needs only what a client can ask.
//
// Brokers cannot be asked at the same instant, and the metadata may keep changing. So they are
// asked in rounds, and an item counts as different only if it has differed in every round.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// One broker's responses to Metadata, ApiVersions and DescribeConfigs.
struct ToldMetadata {
  struct Partition {
    std::int32_t leader = -1;
    std::int32_t leader_epoch = -1;
    std::vector<std::int32_t> replicas{};  // The order counts: the first is the preferred leader.
    std::set<std::int32_t> isr{};
  };
  struct Topic {
    std::map<std::int32_t, Partition> partitions{};
    /// Only those that were set for the topic, because two releases may have other defaults.
    std::map<std::string, std::string> settings{};
  };
  using NameAndId = std::pair<std::string, std::string>;

  std::string node;
  std::set<std::int32_t> brokers{};
  std::map<std::string, std::int16_t> features{};  // The finalized levels. 0 is the same as none.
  std::map<NameAndId, Topic> topics{};
};

class MetadataAgreement {
 public:
  /// Takes one round, in which each broker has responded.
  void observe(std::span<const ToldMetadata> round);
  std::uint64_t rounds() const { return rounds_; }
  bool is_reached() const { return rounds_ > 0 && differences_.empty(); }
  /// Returns `metadata-differ`, with the nodes and their latest values. `lasted` says since when
  /// they differ. Requires: there was a round, and the agreement is not reached.
  Finding finding(const std::string& lasted) const;

  /// The kinds are in the order in which they are reported: a missing topic explains the most.
  enum class Kind : std::uint8_t { topic, feature, brokers, partition, setting };
  using Item = std::pair<Kind, std::string>;
  using NodesByValue = std::map<std::string, std::vector<std::string>>;

 private:
  std::uint64_t rounds_ = 0;
  std::map<Item, NodesByValue> differences_;
};

}  // namespace faultline::checkers
