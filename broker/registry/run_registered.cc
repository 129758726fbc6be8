#include "broker/registry/run_registered.h"

#include <fmt/format.h>

#include <tuple>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/registry/broker_registry.h"
#include "broker/registry/takeover.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

/// Tells the registry when the broker has voted, or has stored an entry or a record. An idle broker
/// then writes nothing, neither to its volume nor to ZooKeeper. Errors: cancelled.
Result<> report_progress(Env& env, Broker& broker, BrokerRegistry& registry) {
  const raft::Core& core = broker.quorum().core();
  for (std::tuple<raft::Term, raft::Index, std::uint64_t> reported;;) {
    std::uint64_t log_ends = 0;
    for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions())
      log_ends += static_cast<std::uint64_t>(partition->log_end_offset());
    const std::tuple state(core.term(), core.durable_index(), log_ends);
    if (std::exchange(reported, state) != state) registry.note_progress();
    TRY(sleep_until(after(env.clock.now(), 500ms)));
  }
}

/// Tells the registry when this volume has its broker's vote. Errors: cancelled.
Result<> report_vote(Env& env, Broker& broker, BrokerRegistry& registry) {
  TRY(broker.wait_ready(no_deadline));
  const raft::Core& core = broker.quorum().core();
  while (!core.voters_at_commit().contains(core.self()))
    TRY(sleep_until(after(env.clock.now(), 250ms)));
  registry.note_vote();
  registry.refresh();
  return sleep_until(no_deadline);
}

void confirm_moves_by(BrokerRegistry& registry, quorum::Node& node) {
  // Known bug: only an operator's command confirms a move, and the roster of the start stays.
  if (bug(bugs::address_is_identity)) return;
  const auto find = [&registry](raft::NodeId id) -> std::optional<Endpoint> {
    const founding::Roster::Entry* const entry = registry.roster().find(id.value());
    return entry != nullptr ? std::optional(entry->quorum_address) : std::nullopt;
  };
  node.use_registry({find, [&registry] { registry.refresh(); }});
}

/// Says what the cluster lacks of its roster.
AwaitedByNode awaited_of_roster(const founding::Roster& roster, Broker& broker) {
  // The second broker asks for its vote only when the third has arrived.
  const raft::VoterSet& voters = broker.quorum().core().voters_at_commit();
  const founding::Voters wanted = roster.voters();
  for (const auto& [id, address] : wanted) {
    if (wanted.size() > 1 && broker.image().active(id) && voters.find(raft::NodeId(id)) == nullptr)
      return {fmt::format("broker {} does not vote yet", id)};
  }

  const Takeover takeover = plan_takeover(roster, broker.image(), broker.node_id());
  if (!takeover.stranded.empty()) {
    return {fmt::format("{} cannot be copied, because its last leader is absent. Start that broker "
                        "on its volume. "
                        "If that is lost, run `faultline leaders elect --unclean`",
                        to_string(takeover.stranded.front())),
            /*needs_unclean_election=*/true};
  }
  const std::size_t count = takeover.moves.size() + takeover.under_way;
  if (count == 0) return {};
  return {fmt::format("{} partitions of an absent broker are still being copied", count)};
}

}  // namespace

Result<> run_container_node(Env& env, BrokerConfig config, ContainerHost host, Event& stop,
                            BrokerWatch watch, const std::vector<FurtherDisk>& further) {
  const std::optional<founding::Identity> identity =
      TRY(founding::read_identity(env, std::chrono::milliseconds(config.disk_timeout_ms)));
  if (identity && config.generates_node_id) {
    config.node_id = identity->node_id;
    config.generates_node_id = false;
  }
  // During a migration to KRaft, Kafka's brokers name both. The voters are enough then.
  if (config.zookeeper_connect.empty() || !config.controller_quorum_bootstrap_servers.empty())
    return run_container(env, config, host, stop, watch, further);

  BrokerRegistry registry(env, config, identity, host.own_key);
  Companions entering(env.tasks);
  entering.start("stop", [&] { return stop.wait(); });
  entering.start("registration", [&] { return registry.enter(); });
  TRY(entering.wait());
  TRY(entering.end());
  if (stop.is_set()) return {};

  const founding::Roster& roster = registry.roster();
  host.known = {[&] { return roster.voters(); }, [&] { return roster.witnesses(); },
                /*has_all_voters=*/true};
  // Known bug: three emptied voters begin a second history beside a fourth broker.
  if (bug(bugs::voters_found_alone)) host.known.witnesses = [] { return founding::Voters(); };
  host.awaited = [&](Broker& broker) { return awaited_of_roster(roster, broker); };
  watch.read_settings = [&, read = watch.read_settings]() -> Result<BrokerConfig> {
    if (!read) return registry.completed(config);
    return registry.completed(TRY(read()));
  };
  watch.on_opened = [&, opened = watch.on_opened](Broker& broker) {
    confirm_moves_by(registry, broker.quorum());
    if (opened) opened(broker);
  };
  ENSURE(!watch.companion);
  watch.companion = [&](Broker& broker) -> Result<> {
    Companions beside(env.tasks);
    beside.start("progress", [&] { return report_progress(env, broker, registry); });
    beside.start("vote", [&] { return report_vote(env, broker, registry); });
    beside.start("takeover", [&] { return take_over(env, broker, roster); });
    TRY(beside.wait());
    return beside.end();
  };

  Companions parts(env.tasks);
  parts.start("registration", [&] { return registry.keep(); });
  parts.start("node", [&] {
    Result<> ended = run_container(env, registry.completed(config), host, stop, watch, further);
    registry.write_last_generation();
    return ended;
  });
  TRY(parts.wait());
  Result<> ended = parts.end();
  registry.leave();
  return ended;
}

}  // namespace faultline
