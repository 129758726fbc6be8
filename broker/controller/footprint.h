// Footprint: measures and limits the cluster metadata that clients create
// (docs/guides/servers/limits.md).
//
// Each controller decision is one entry in the quorum's log. When brokers fail, a decision may
// rewrite each partition once per replica, and cannot be refused. So a new partition is charged for
// these bytes in advance; the charge is called its weight. The weight of all metadata stays below
// the maximum size of an entry. A snapshot is even smaller.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"

namespace faultline::controller {

struct MetadataLimits {
  std::int64_t partitions = INT64_MAX;             // max.partitions
  std::int64_t partitions_per_broker = INT64_MAX;  // max.partitions.per.broker
  std::size_t config_value_bytes = SIZE_MAX;       // max.config.value.bytes
  std::size_t acls = SIZE_MAX;                     // max.acls
  std::int64_t weight = 15 << 20;
};

/// The footprint of an image, or the difference that a decision would make. `times` is 1 for an
/// addition and -1 for a removal.
class Footprint {
 public:
  /// `pause` is called between topics.
  static Footprint of(
      const metadata::ClusterImage& image, const std::function<void()>& pause = [] {});

  void add_name(std::string_view topic, int times = 1);
  void add_partition(const std::vector<metadata::BrokerId>& replicas, int times = 1);
  void add_settings(std::string_view resource, const metadata::ConfigValues& values, int times = 1);
  void add_acl(const acl::Binding& binding, int times = 1);
  /// Updates the footprint for `record`, which is about to be applied to `image`.
  void follow(const metadata::ClusterImage& image, const metadata::Record& record);

  /// Checks that every quantity that grows stays within its limit. Errors: POLICY_VIOLATION.
  Outcome<> check_growth(const Footprint& growth, const MetadataLimits& limits) const;

 private:
  void add_topic(const metadata::ClusterImage& image, const metadata::TopicImage& topic, int times);

  std::int64_t weight_ = 0;
  std::int64_t partitions_ = 0;
  std::map<metadata::BrokerId, std::int64_t> replicas_;
};

/// Returns an upper bound for the encoded size of a topic, partition, setting, credential, ACL or
/// quota record.
std::int64_t record_bytes_max(const metadata::Record& record);

}  // namespace faultline::controller
