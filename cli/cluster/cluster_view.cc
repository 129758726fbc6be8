#include "cli/cluster/cluster_view.h"

#include <fmt/core.h>

#include <algorithm>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/visibility.h"
#include "cli/client/client_session.h"

namespace faultline::cli {
namespace {

using namespace client;

ClientResult<> look(Admin& admin, Time deadline, ClusterView& view) {
  for (const auto& [id, broker] : TRY(admin.describe_cluster(deadline)).brokers)
    view.brokers[id].is_fenced = broker.is_fenced;

  const TopicListing listing = TRY(list_visible_topics(admin.cluster(), deadline));
  if (!listing.completeness) {
    if (!is_denial(listing.completeness.error())) return listing.completeness.error();
    view.hidden = listing.completeness.error().detail;
  }
  for (const auto& [name, topic] : listing.topics) {
    for (const auto& [index, partition] : topic.partitions) {
      if (partition.leader < 0) ++view.leaderless;
      if (partition.leader >= 0) ++view.brokers[partition.leader].leads;
      for (const std::int32_t replica : partition.replicas) {
        BrokerShare& share = view.brokers[replica];
        ++share.replicas;
        const bool in_sync = std::ranges::find(partition.isr, replica) != partition.isr.end();
        if (!in_sync) share.out_of_sync.push_back(fmt::format("{}-{}", name, index));
      }
    }
  }

  const ClientResult<QuorumDescription> quorum = admin.describe_quorum(deadline);
  if (quorum && quorum->leader >= 0) view.quorum_leader = quorum->leader;
  return {};
}

}  // namespace

std::string bootstrap_of(const std::vector<Endpoint>& addresses) {
  std::string list;
  for (const Endpoint& address : addresses) list += (list.empty() ? "" : ",") + to_string(address);
  return list;
}

ClusterView look_at_cluster(const std::vector<Endpoint>& addresses, std::int64_t timeout_ms,
                            const std::string& client_file) {
  ClusterView view;
  if (addresses.empty()) {
    view.failure_reason = "no broker is running";
    return view;
  }
  ClientSession session("cluster", {bootstrap_of(addresses), timeout_ms, client_file});
  session.run([&](Env& env) {
    Admin admin(env, session.cluster());
    const ClientResult<> looked = look(admin, session.deadline(env), view);
    if (!looked) view.failure_reason = to_string(looked.error());
    return ExitCode::ok;
  });
  return view;
}

}  // namespace faultline::cli
