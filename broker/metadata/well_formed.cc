#include "broker/metadata/well_formed.h"

#include <algorithm>
#include <variant>

#include "broker/metadata/image.h"
#include "broker/metadata/topic_name.h"

namespace faultline::metadata {
namespace {

bool is_well_formed(const BrokerRecord& broker) {
  return broker.broker_id >= 0 && broker.broker_epoch >= 0 && !broker.endpoints.empty();
}

// The topic name is checked because it is used in directory names.
bool is_well_formed(const TopicRecord& topic) {
  return !topic.topic_id.is_zero() && check_topic_name(topic.name).has_value();
}

bool is_well_formed(const PartitionRecord& partition) {
  const auto are_replicas = [&](const std::vector<BrokerId>& ids) {
    return std::ranges::all_of(ids, [&](BrokerId id) {
      return id >= 0 && std::ranges::count(partition.replicas, id) == 1;
    });
  };
  return !partition.replicas.empty() && are_replicas(partition.replicas) &&
         are_replicas(partition.isr) && are_replicas(partition.elr) &&
         (partition.leader == no_broker || contains(partition.isr, partition.leader)) &&
         partition.leader_epoch >= 0 && partition.partition_epoch >= 0;
}

bool is_well_formed(const AclRecord& record) { return acl::check(record.binding).has_value(); }

bool is_well_formed(const auto& /*other*/) { return true; }

}  // namespace

Result<> check_well_formed(std::span<const Record> records) {
  for (const Record& record : records) {
    if (!std::visit([](const auto& body) { return is_well_formed(body); }, record))
      return Error(Errc::malformed, "no controller makes the record " + to_string(record));
  }
  return {};
}

}  // namespace faultline::metadata
