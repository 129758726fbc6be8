#include "cli/admin/quorum.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/admin/membership.h"
#include "cli/admin/admin_command.h"
#include "cli/common/print_line.h"
#include "cli/common/table.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using namespace client;
using nlohmann::ordered_json;

std::string number_or_dash(std::int64_t number) {
  return number < 0 ? "-" : std::to_string(number);
}

void print_table(const QuorumDescription& quorum) {
  fmt::print("leader {} epoch {} high watermark {}\n", number_or_dash(quorum.leader),
             quorum.leader_epoch, quorum.high_watermark);

  Table table({"NODE", "ROLE", "LOG END", "LAG", "DIRECTORY", "LISTENER"});
  const auto end_of_leader = [&]() -> std::int64_t {
    const auto found = std::ranges::find(quorum.voters, quorum.leader, &QuorumReplica::id);
    return found == quorum.voters.end() ? -1 : found->log_end_offset;
  }();
  const auto add = [&](const QuorumReplica& replica, std::string_view role) {
    const bool known = end_of_leader >= 0 && replica.log_end_offset >= 0;
    const auto endpoint = quorum.endpoints.find(replica.id);
    table.add({std::to_string(replica.id), std::string(role),
               number_or_dash(replica.log_end_offset),
               known ? std::to_string(end_of_leader - replica.log_end_offset) : "-",
               to_string(replica.directory),
               endpoint == quorum.endpoints.end() ? "-" : to_string(endpoint->second)});
  };

  for (const QuorumReplica& voter : quorum.voters)
    add(voter, voter.id == quorum.leader ? "leader" : "voter");
  for (const QuorumReplica& observer : quorum.observers) add(observer, "observer");
  table.print();
}

ordered_json json_of(const std::vector<QuorumReplica>& replicas,
                     const std::map<std::int32_t, Endpoint>& endpoints) {
  ordered_json list = ordered_json::array();
  for (const QuorumReplica& replica : replicas) {
    const auto endpoint = endpoints.find(replica.id);
    list.push_back(
        {{"node", replica.id},
         {"directory", to_string(replica.directory)},
         {"log_end_offset", replica.log_end_offset},
         {"last_fetch_ms", replica.last_fetch_ms},
         {"last_caught_up_ms", replica.last_caught_up_ms},
         {"listener", endpoint == endpoints.end() ? ordered_json()
                                                  : ordered_json(to_string(endpoint->second))}});
  }
  return list;
}

void print_json(const QuorumDescription& quorum) {
  const ordered_json json{{"leader", quorum.leader},
                          {"epoch", quorum.leader_epoch},
                          {"high_watermark", quorum.high_watermark},
                          {"voters", json_of(quorum.voters, quorum.endpoints)},
                          {"observers", json_of(quorum.observers, {})}};
  fmt::print("{}\n", reports::json_text(json, 2));
}

Result<std::optional<Uuid>> given_directory(const QuorumOptions& options) {
  if (options.directory.empty()) return std::optional<Uuid>();
  const Result<Uuid> given = parse_uuid(options.directory);
  if (!given) return Error(Errc::invalid_argument, "--directory: " + given.error().detail);
  return std::optional(*given);
}

Result<Endpoint> given_listener(const QuorumOptions& options) {
  Result<Endpoint> listener = parse_endpoint(options.listener);
  if (!listener) return Error(Errc::invalid_argument, "--listener: " + listener.error().detail);
  return listener;
}

ClientResult<ExitCode> add(const QuorumOptions& options, const Administration& cluster) {
  const Endpoint listener = TRY(given_listener(options));
  TRY(admin::add_voter(cluster, options.node, listener, TRY(given_directory(options))));
  fmt::print("node {} votes\n", options.node);
  return ExitCode::ok;
}

ClientResult<ExitCode> move_voter(const QuorumOptions& options, const Administration& cluster) {
  const Endpoint listener = TRY(given_listener(options));
  TRY(admin::move_voter(cluster, options.node, listener, TRY(given_directory(options))));
  fmt::print("node {} votes at {}\n", options.node, to_string(listener));
  return ExitCode::ok;
}

ClientResult<ExitCode> remove(const QuorumOptions& options, const Administration& cluster) {
  TRY(admin::remove_voter(cluster, options.node, TRY(given_directory(options))));
  fmt::print("node {} is no longer a voter\n", options.node);
  return ExitCode::ok;
}

ClientResult<ExitCode> describe(const QuorumOptions& options, const Administration& cluster) {
  const QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  if (options.json) {
    print_json(quorum);
  } else {
    print_table(quorum);
  }
  return ExitCode::ok;
}

ClientResult<ExitCode> print_registered_brokers(const Administration& cluster) {
  const ClusterDescription described = TRY(cluster.admin.describe_cluster(cluster.deadline()));
  print_line(stdout, "cluster {}", described.cluster_id);
  Table table({"BROKER", "STATE", "ADDRESS", "RACK"});
  for (const auto& [id, broker] : described.brokers)
    table.add({std::to_string(id), broker.is_fenced ? "fenced" : "active",
               to_string(broker.endpoint), broker.rack.value_or("-")});
  table.print();
  return ExitCode::ok;
}

}  // namespace

ExitCode quorum(const QuorumOptions& options) {
  return administer("quorum", options.client,
                    [&](const Administration& cluster) -> ClientResult<ExitCode> {
                      switch (options.action) {
                        case QuorumOptions::Action::describe: return describe(options, cluster);
                        case QuorumOptions::Action::brokers:
                          return print_registered_brokers(cluster);
                        case QuorumOptions::Action::add: return add(options, cluster);
                        case QuorumOptions::Action::move: return move_voter(options, cluster);
                        case QuorumOptions::Action::remove: return remove(options, cluster);
                      }
                      return ExitCode::internal;
                    });
}

}  // namespace faultline::cli
