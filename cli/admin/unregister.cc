#include "cli/admin/unregister.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>

#include "broker/admin/membership.h"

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
        if (!TRY(admin::forget_broker(cluster, id)))
          return refuse("is not a registered broker; `faultline quorum remove` removes a voter");
        fmt::print("broker {} is unregistered\n", id);
        if (TRY(admin::take_vote(cluster, id))) fmt::print("node {} is no longer a voter\n", id);
        return ExitCode::ok;
      });
}

}  // namespace faultline::cli
