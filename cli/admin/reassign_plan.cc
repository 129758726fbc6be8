#include "cli/admin/reassign_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "broker/admin/membership.h"
#include "broker/client/admin/visibility.h"
#include "cli/admin/cordon.h"
#include "cli/admin/throttled_moves.h"
#include "cli/common/print_line.h"
#include "cli/common/table.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using client::ClientResult;

constexpr std::size_t moves_shown_max = 20;

std::set<std::int32_t> brokers_with_replicas(const client::ClusterLayout& layout) {
  std::set<std::int32_t> brokers;
  for (const auto& [name, replicas] : layout.partitions)
    brokers.insert(replicas.begin(), replicas.end());
  return brokers;
}

Result<client::Assignment> plan_moves(const ReassignOptions& options, client::ClusterLayout layout,
                                      const std::set<std::int32_t>& cordoned) {
  const std::set<std::int32_t> holders = brokers_with_replicas(layout);
  for (const std::int32_t id : cordoned) layout.serving.erase(id);
  if (options.action == ReassignOptions::Action::balance) {
    for (const std::int32_t id : holders) {
      if (!layout.serving.contains(id) && !cordoned.contains(id))
        return Error(
            Errc::closed,
            fmt::format(
                "broker {0} has replicas, but is not serving: start it, or `reassign drain {0}`",
                id));
    }
    return client::plan_balance(layout);
  }

  for (const std::int32_t id : options.brokers) {
    if (!holders.contains(id) && !layout.racks.contains(id))
      return Error(Errc::invalid_argument, fmt::format("there is no broker {}", id));
  }
  auto targets =
      client::plan_drain(layout, {options.brokers.begin(), options.brokers.end()}, options.shrink);
  if (targets) return targets;
  return Error(Errc::closed,
               targets.error().detail + ": add a broker, or accept fewer replicas with --shrink");
}

/// Fails if a partition in `targets` has no leader. Its reassignment would never end, because a new
/// replica copies from the leader.
ClientResult<> check_leaders(const Administration& cluster, const client::Assignment& targets) {
  for (const auto& [topic, description] :
       TRY(client::list_all_topics(cluster.admin.cluster(), cluster.deadline()))) {
    for (const auto& [index, partition] : description.partitions) {
      if (partition.leader >= 0 || !targets.contains({topic, index})) continue;
      return Error(Errc::closed,
                   fmt::format("{0}-{1} has no leader: start one of its brokers, give up records "
                               "with `leaders elect --unclean {0}:{1}`, or delete the topic",
                               topic, index));
    }
  }
  return {};
}

void print_loads(const PlannedMoves& moves) {
  struct Load {
    int replicas = 0;
    int leaders = 0;
  };

  // The load of each broker before and after the moves.
  std::map<std::int32_t, std::array<Load, 2>> loads;
  for (const std::int32_t id : moves.layout.serving) loads[id] = {};
  for (const auto& [name, before] : moves.layout.partitions) {
    const std::array sides{&before,
                           moves.targets.contains(name) ? &moves.targets.at(name) : &before};
    for (std::size_t side = 0; side < sides.size(); ++side) {
      for (const std::int32_t id : *sides[side]) {
        ++loads[id][side].replicas;
        if (id == sides[side]->front()) ++loads[id][side].leaders;
      }
    }
  }

  Table table({"BROKER", "RACK", "REPLICAS", "PREFERRED LEADERS"});
  for (const auto& [id, load] : loads) {
    const auto rack = moves.layout.racks.find(id);
    table.add({std::to_string(id),
               rack == moves.layout.racks.end() || rack->second.empty() ? "-" : rack->second,
               fmt::format("{} -> {}", load[0].replicas, load[1].replicas),
               fmt::format("{} -> {}", load[0].leaders, load[1].leaders)});
  }
  table.print();
}

void print_moves(const PlannedMoves& moves) {
  Table table({"TOPIC", "PARTITION", "FROM", "TO", "COPIES"});
  std::size_t rows = 0;
  std::size_t copies = 0;
  std::int64_t bytes = 0;
  for (const auto& [name, replicas] : moves.targets) {
    copies += moves.added(name).size();
    bytes += moves.bytes_to_copy(name);
    if (++rows > moves_shown_max) continue;
    table.add({name.topic, std::to_string(name.partition),
               fmt::format("{}", fmt::join(moves.layout.partitions.at(name), ",")),
               fmt::format("{}", fmt::join(replicas, ",")),
               moves.added(name).empty() ? "-" : size_in_words(moves.bytes_to_copy(name))});
  }

  fmt::print("partitions that change: {}; replicas to copy: {}, with {}\n\n", rows, copies,
             size_in_words(bytes));
  print_loads(moves);
  if (rows == 0) return;

  fmt::print("\n");
  table.print();
  if (rows > moves_shown_max)
    fmt::print("and {} more, which --json shows\n", rows - moves_shown_max);
}

/// Prints the moves in the format that `reassign start --plan` and Kafka's tool read.
void print_moves_as_json(const PlannedMoves& moves) {
  nlohmann::ordered_json partitions = nlohmann::ordered_json::array();
  for (const auto& [name, replicas] : moves.targets)
    partitions.push_back(
        {{"topic", name.topic}, {"partition", name.partition}, {"replicas", replicas}});
  fmt::print("{}\n",
             reports::json_text(
                 nlohmann::ordered_json{{"version", 1}, {"partitions", std::move(partitions)}}, 2));
}

ClientResult<PlannedMoves> make_plan(const ReassignOptions& options,
                                     const Administration& cluster) {
  if (!TRY(cluster.admin.list_reassignments(cluster.deadline())).empty())
    return Error(Errc::closed,
                 "partitions are being moved: `reassign wait` waits for them, `reassign cancel` "
                 "ends the moves");
  PlannedMoves moves;
  moves.layout = TRY(admin::describe_layout(cluster));
  const std::set<std::int32_t> cordoned = TRY(find_cordoned(cluster, moves.layout.serving));
  moves.targets = TRY(plan_moves(options, moves.layout, cordoned));
  TRY(check_leaders(cluster, moves.targets));
  moves.sizes = describe_sizes(cluster, moves.layout.serving);
  return moves;
}

/// Prints the error. A step of a plan returns Errc::closed if the state of the cluster prevents the
/// step. In that case the error's detail is the whole message.
ExitCode plan_failed(const client::ClientError& error, std::string_view more) {
  const bool is_own =
      error.is_transport() && error.transport == Errc::closed && !error.transport.detail.empty();
  print_line(stderr, "faultline reassign: {}", is_own ? error.transport.detail : to_string(error));
  fmt::print(stderr, "{}", more);
  return ExitCode::failed;
}

/// Fails if a drained broker has a replica, as of a topic that was created before the cordon. The
/// check is repeated, because a broker's metadata can lag behind the controller's.
ClientResult<ExitCode> confirm_drained(const ReassignOptions& options,
                                       const Administration& cluster) {
  if (options.action != ReassignOptions::Action::drain) return ExitCode::ok;
  const Time give_up = cluster.deadline();
  for (const std::int32_t id : options.brokers) {
    while (TRY(admin::holdings_of(cluster, id)).replicas > 0) {
      if (cluster.clock.now() >= give_up) {
        print_line(stderr, "faultline reassign: broker {} has got new replicas: drain it again",
                   id);
        return ExitCode::failed;
      }
      TRY(sleep_until(after(cluster.clock.now(), 250ms)));
    }
  }
  return ExitCode::ok;
}

}  // namespace

ClientResult<ExitCode> reassign_by_plan(const ReassignOptions& options,
                                        const Administration& cluster) {
  const ClientResult<PlannedMoves> moves = make_plan(options, cluster);
  if (!moves && moves.error().is_transport() && moves.error().transport == Errc::closed)
    return plan_failed(moves.error(), "");
  if (!moves) return moves.error();

  options.json ? print_moves_as_json(*moves) : print_moves(*moves);
  if (options.execute && options.action == ReassignOptions::Action::drain) {
    std::fflush(stdout);
    for (const std::int32_t id : options.brokers) {
      // A broker that is no longer registered gets no replicas anyway.
      if (moves->layout.racks.contains(id)) cordon(cluster, id, moves->layout.serving.contains(id));
    }
  }
  if (moves->targets.empty())
    return options.execute ? confirm_drained(options, cluster) : ExitCode::ok;
  if (!options.json)
    fmt::print("\n{}",
               options.execute ? "" : "Nothing was changed. Add --execute to run this plan.\n");
  if (!options.execute) return ExitCode::ok;

  std::fflush(stdout);
  const ClientResult<> done = carry_out(cluster, *moves, options.throttle_bytes_per_second);
  if (done) return confirm_drained(options, cluster);
  return plan_failed(done.error(),
                     "Moves that have begun go on. `faultline reassign wait` waits for them, and "
                     "removes the throttles.\n");
}

}  // namespace faultline::cli
