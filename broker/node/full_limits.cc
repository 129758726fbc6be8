#include "broker/node/full_limits.h"

#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/share/manager.h"

namespace faultline {

std::map<std::string_view, std::vector<TopicPartition>> full_limits(Broker& broker) {
  std::map<std::string_view, std::vector<TopicPartition>> full;
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    if (!partition->leads()) continue;
    const TopicPartition& name = partition->topic_partition();
    if (const std::optional<std::string_view> limit = partition->full_producer_limit())
      full[*limit].push_back(name);
    if (!partition->log().has_capacity_for_transaction())
      full[write_limits::aborted_transactions].push_back(name);

    const LogCommons* commons = partition->log().context().commons;
    if (commons != nullptr && commons->unwritten_bytes.full())
      full[write_limits::unwritten_bytes].push_back(name);
  }

  if (broker.groups().is_full()) full.try_emplace(write_limits::groups);
  if (broker.transactions().is_full()) full.try_emplace(write_limits::transactional_ids);
  if (broker.shares().commons().is_scarce()) full.try_emplace(write_limits::shares);
  if (broker.shares().sessions().is_full()) full.try_emplace(write_limits::share_sessions);
  return full;
}

}  // namespace faultline
