#include "cli/admin/leaders.h"

#include <fmt/core.h>

#include <set>

#include "cli/admin/admin_command.h"

namespace faultline::cli {
namespace {

using namespace client;

/// Returns the named partitions. A topic name alone selects all partitions of the topic. Without
/// names, returns std::nullopt, which means all partitions of the cluster.
ClientResult<std::optional<std::vector<TopicPartition>>> chosen(
    const Administration& cluster, const std::vector<std::string>& names) {
  if (names.empty()) return std::optional<std::vector<TopicPartition>>();
  const std::set<TopicPartition> partitions = TRY(named_partitions(cluster, names));
  return std::optional(std::vector(partitions.begin(), partitions.end()));
}

}  // namespace

ExitCode leaders(const LeadersOptions& options) {
  using protocol::ElectionType;
  return administer(
      "leaders", options.client, [&](const Administration& cluster) -> ClientResult<ExitCode> {
        const auto partitions = TRY(chosen(cluster, options.partitions));
        // Without names the broker would elect a leader for every partition that has none, and lose
        // records in all of them at once.
        if (options.unclean && !partitions)
          return Error(Errc::invalid_argument,
                       "--unclean may lose records: name the topics or partitions");
        const ElectionType type = options.unclean ? ElectionType::unclean : ElectionType::preferred;
        const PartitionOutcomes outcomes =
            TRY(cluster.admin.elect_leaders(type, partitions, cluster.deadline()));
        if (outcomes.empty() && !options.json) fmt::print("no partition needs an election\n");
        return print_outcomes(outcomes, "elected", options.json);
      });
}

}  // namespace faultline::cli
