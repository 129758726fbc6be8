#include "cli/admin/unregister.h"

#include <fmt/core.h>

#include <cstdio>

#include "broker/admin/membership.h"
#include "cli/common/print_line.h"

namespace faultline::cli {

using client::ClientResult;

ClientResult<bool> may_remove(const Administration& cluster, std::string_view command,
                              std::int32_t node, bool force) {
  const admin::Holdings held = TRY(admin::holdings_of(cluster, node));
  if (held.replicas == 0) return true;

  if (!force) {
    print_line(stderr,
               "faultline {0}: node {1} holds {2} replicas: `faultline reassign drain {1}` moves "
               "them, --force gives them up",
               command, node, held.replicas);
  }
  if (!held.only_copies.empty()) {
    constexpr std::size_t names_max = 10;
    std::string names;
    for (std::size_t i = 0; i < held.only_copies.size() && i < names_max; ++i)
      names += (i == 0 ? "" : ", ") + to_string(held.only_copies[i]);
    if (held.only_copies.size() > names_max)
      names += fmt::format(" and {} more", held.only_copies.size() - names_max);
    print_line(stderr, "faultline {}: node {} has the only complete copy of {}", command, node,
               names);
  }
  return force;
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
        if (!TRY(may_remove(cluster, "unregister", id, options.force))) return ExitCode::failed;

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
