#include "cli/admin/unregister.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>

namespace faultline::cli {

using client::ClientResult;

ClientResult<bool> check_drained(const Administration& cluster, std::string_view command,
                                 std::int32_t node) {
  std::int64_t held = 0;
  for (const auto& [name, topic] : TRY(cluster.admin.list_topics(cluster.deadline()))) {
    for (const auto& [index, partition] : topic.partitions)
      held += std::ranges::count(partition.replicas, node);
  }
  if (held > 0) {
    fmt::print(stderr,
               "faultline {0}: node {1} holds {2} replicas: `faultline reassign drain {1}` moves "
               "them, --force gives them up\n",
               command, node, held);
  }
  return held == 0;
}

ClientResult<bool> take_vote(const Administration& cluster, std::int32_t node) {
  const client::QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  const auto voter = std::ranges::find(quorum.voters, node, &client::QuorumReplica::id);
  if (voter == quorum.voters.end()) return false;
  TRY(cluster.admin.remove_voter(node, voter->directory, cluster.deadline()));
  return true;
}

ClientResult<bool> forget_broker(const Administration& cluster, std::int32_t broker) {
  const ClientResult<> done = cluster.admin.unregister_broker(broker, cluster.deadline());
  if (!done && done.error().code != protocol::ErrorCode::broker_id_not_registered)
    return done.error();
  return done.has_value();
}

// The voter is removed last, because an Apache Kafka cluster with controller.quorum.voters refuses
// that step.
ExitCode unregister_command(const UnregisterOptions& options) {
  return administer(
      "unregister", options.client, [&](const Administration& cluster) -> ClientResult<ExitCode> {
        const std::int32_t id = options.broker;
        const auto refuse = [id](std::string_view why) {
          fmt::print(stderr, "faultline unregister: node {} {}\n", id, why);
          return ExitCode::failed;
        };

        const client::ClusterDescription members =
            TRY(cluster.admin.describe_cluster(cluster.deadline()));
        if (members.brokers.contains(id) && !members.brokers.at(id).is_fenced)
          return refuse("is alive: stop it first");
        if (!options.force && !TRY(check_drained(cluster, "unregister", id)))
          return ExitCode::failed;

        // Stop if the node is not a broker. It may be a running dedicated controller, which must
        // remain a voter.
        if (!TRY(forget_broker(cluster, id)))
          return refuse("is not a registered broker; `faultline quorum remove` removes a voter");
        fmt::print("broker {} is unregistered\n", id);
        if (TRY(take_vote(cluster, id))) fmt::print("node {} is no longer a voter\n", id);
        return ExitCode::ok;
      });
}

}  // namespace faultline::cli
