#include "broker/client/admin/layout.h"

#include "broker/client/admin/visibility.h"

namespace faultline::client {

ClientResult<ClusterLayout> describe_layout(Admin& admin, Time deadline) {
  ClusterLayout layout;
  for (const auto& [id, broker] : TRY(admin.describe_cluster(deadline)).brokers) {
    layout.racks[id] = broker.rack.value_or("");
    if (!broker.is_fenced) layout.serving.insert(id);
  }
  for (const auto& [name, topic] : TRY(list_all_topics(admin.cluster(), deadline))) {
    for (const auto& [index, partition] : topic.partitions)
      layout.partitions[{name, index}] = partition.replicas;
  }
  return layout;
}

}  // namespace faultline::client
