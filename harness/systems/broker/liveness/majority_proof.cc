#include "harness/systems/broker/liveness/majority_proof.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/broker/liveness/convergence.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

// This is the usual replication factor. A smaller core uses one replica per broker.
constexpr std::size_t proof_replicas = 3;

}  // namespace

CoreProof::CoreProof(const WatchedCluster& cluster, std::uint32_t number)
    : state_(cluster.state()), hosts_(cluster.hosts()), damage_(cluster.damage()) {
  reader_ = state_.run.add_node("core-reader", [this, number](Env& env) {
    run_final_reads(env, state_, "core-reader", number, demanded_, reads_);
  });
  admin_ = state_.run.add_node("core-admin", [this](Env& env) {
    const std::size_t replicas = std::min(core_.brokers(), proof_replicas);
    run_metadata_changes(env, state_, static_cast<std::int16_t>(replicas), metadata_changed_);
  });
}

void CoreProof::sample() {
  core_ = sample_core(state_, damage_, newest_image(running_servers(hosts_)));
}

bool CoreProof::run() {
  for (const auto& host : hosts_) {
    if (!core_.has(host->name())) freeze(*host);
  }
  failure_ = missing_at(after(state_.now(), catch_up_bound(state_.scenario)));
  return failure_.empty();
}

/// Returns the progress that is still missing at the deadline. The result is empty if all progress
/// was made in time.
LivenessFailure CoreProof::missing_at(Time deadline) {
  LivenessFailure missing;
  const auto nothing_missing = [&](LivenessFailure what) {
    missing = std::move(what);
    return missing.empty();
  };
  if (!state_.run.wait_until([&] { return nothing_missing(not_settled()); }, deadline))
    return missing;

  demanded_ = demanded(state_, damage_, core_, *newest_image(core_servers()));
  excused_ = excuses(state_, damage_, core_, *newest_image(core_servers()));
  state_.world.restart(admin_, Duration{});
  state_.world.restart(reader_, Duration{});

  if (!state_.run.wait_until([this] { return metadata_changed_; }, deadline))
    return {"no-metadata-change", "no topic could be created and deleted"};
  if (!await_final_reads(state_.run, reads_, deadline)) {
    return {"final-reads",
            fmt::format("of {} partitions that had to make progress, {} had accepted a write and "
                        "{} were read; the last error was: {}",
                        demanded_.size(), reads_.written, reads_.read,
                        reads_.last_error.empty() ? "none" : reads_.last_error)};
  }

  const auto in_core = [this](std::int32_t broker) { return core_.has_broker(broker); };
  state_.run.wait_until(
      [&] { return nothing_missing(not_converged(demanded_, core_servers(), in_core)); },
      deadline_after_reads(state_, reads_, deadline));
  return missing;
}

LivenessFailure CoreProof::not_settled() const {
  for (const auto& host : hosts_) {
    if (!core_.has(host->name())) continue;
    // A broker whose disk has failed is about to exit. The state of its logs is known only after it
    // has restarted.
    Broker* const broker = host->broker();
    const bool is_ending = broker != nullptr && broker->config().has_broker_role() &&
                           broker->replicas().disk_failure();
    if (!host->serves() || is_ending || host->lacks_directory())
      return {"server-down", host->name() + " did not start"};
  }
  const metadata::ClusterImage* image = newest_image(core_servers());
  if (image == nullptr) return {"no-metadata", "no running server knows the cluster's metadata"};
  return harness::not_settled(core_, *image);
}

std::vector<RunningServer> CoreProof::core_servers() const {
  std::vector<RunningServer> servers = running_servers(hosts_);
  std::erase_if(servers, [this](const RunningServer& server) {
    return !core_.has(std::string(server.name));
  });
  return servers;
}

// A server that is already down stays down.
void CoreProof::freeze(BrokerHost& host) {
  sim::World& world = state_.world;
  const sim::NodeId node = host.node();
  const Freeze way =
      world.is_running(node) ? sample_freeze(state_.seed, host.name()) : Freeze::killed;
  if (way == Freeze::paused) return world.pause(node);
  if (way == Freeze::cut_off || way == Freeze::unplugged)
    cuts_.push_back(world.partition({node}, all_but(node)));
  if (way == Freeze::cut_off) return;
  host.hold();
  if (way == Freeze::unplugged) world.crash(node);
  if (way == Freeze::killed) world.kill(node);
}

std::vector<sim::NodeId> CoreProof::all_but(sim::NodeId one) const {
  std::vector<sim::NodeId> others;
  for (std::size_t i = 0; i < state_.world.node_count(); ++i) {
    const sim::NodeId node(static_cast<sim::NodeId::rep>(i));
    if (node != one) others.push_back(node);
  }
  return others;
}

void CoreProof::thaw() {
  for (const sim::NetworkPartition cut : cuts_) state_.world.heal(cut);
  for (const auto& host : hosts_) {
    if (core_.has(host->name())) continue;
    host->release();
    state_.world.resume(host->node());
  }
}

void CoreProof::add_to(RunResult& result) const {
  result.metrics.push_back({"servers_frozen", "servers frozen", core_.rest.size()});
  result.metrics.push_back({"partitions_demanded",
                            "partitions that had to make progress without them", demanded_.size()});
  result.exemptions = excused_;
}

}  // namespace faultline::harness
