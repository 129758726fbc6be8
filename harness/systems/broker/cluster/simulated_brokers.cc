#include "harness/systems/broker/cluster/simulated_brokers.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {

BrokerHost& SimulatedBrokers::add(std::unique_ptr<BrokerHost> added) {
  BrokerHost& host = *hosts_.emplace_back(std::move(added));
  host.set_node(
      run_.world.add_node(host.name(), host.hosts(), [&host](Env& env) { host.run(env); }));
  return host;
}

bool SimulatedBrokers::await_ready() {
  return run_.wait_until([this] { return are_ready(); },
                         after(run_.world.now(), catch_up_bound(run_.scenario)));
}

BrokerHost* SimulatedBrokers::host_named(const std::string& node) const {
  const auto found = std::ranges::find(hosts_, node, &BrokerHost::name);
  return found == hosts_.end() ? nullptr : found->get();
}

bool SimulatedBrokers::on_fault(const FaultSpec& fault, const std::string& node) {
  BrokerHost* const found = host_named(node);
  if (found == nullptr) return false;
  BrokerHost& host = *found;
  switch (fault.kind) {
    case FaultKind::stop: host.stop(fault.restart_after->low); break;
    case FaultKind::rename_host: host.move(); break;
    case FaultKind::directory_failure: host.fail_directory(fault.lasts->low, false); break;
    case FaultKind::directory_loss:
      host.fail_directory(fault.lasts->low, may_lose_directory_(host));
      break;
    case FaultKind::force_recovery: host.recover_at_start(); break;
    case FaultKind::reformat:
    case FaultKind::found_anew: host.format_at_start(); break;
    default: break;
  }
  return true;
}

void SimulatedBrokers::check() {
  run_.result.metrics.push_back({"broker_starts", "starts of servers", starts()});
}

bool SimulatedBrokers::are_ready() const {
  return std::ranges::all_of(hosts_,
                             [](const auto& host) { return host->serves() || host->is_absent(); });
}

std::uint64_t SimulatedBrokers::starts() const {
  std::uint64_t starts = 0;
  for (const auto& host : hosts_) starts += host->starts();
  return starts;
}

// A voter is a node with its disk. The server with the newest log knows the voters.
std::string SimulatedBrokers::lost_quorum() const {
  std::vector<const raft::Core*> cores;
  for (const auto& host : hosts_) {
    if (host->broker() == nullptr) return {};
    cores.push_back(&host->broker()->quorum().core());
  }
  const raft::VoterSet& voters =
      std::ranges::max(cores, {}, [](const raft::Core* core) {
        return std::pair(core->log().last().term, core->log().last().index);
      })->voters();
  const auto kept = std::ranges::count_if(
      cores, [&](const raft::Core* core) { return voters.contains(core->self()); });
  if (voters.empty() || std::cmp_greater_equal(kept, voters.majority())) return {};
  return fmt::format(
      "{} of the {} voters have lost their disks, so the rest is no majority and "
      "can elect no controller",
      std::ssize(voters) - kept, voters.size());
}

}  // namespace faultline::harness
