#include "broker/monitor/next_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/node/broker.h"
#include "quorum/node/voter_names.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

using FindingKind = raft::NodeProblem::Kind;

constexpr Duration settings_read_interval = 1s;
constexpr const char* bootstrap_key = "controller.quorum.bootstrap.servers";

/// Returns phrases such as "lacks voter 4".
std::vector<std::string> differences_from(const raft::VoterSet& voters,
                                          const std::map<std::int32_t, Endpoint>& listed) {
  std::vector<std::string> differences;
  for (const raft::Voter& voter : voters) {
    const std::int32_t id = voter.key.node.value();
    const Result<Endpoint> logged = parse_endpoint(voter.endpoint);
    if (!listed.contains(id)) {
      differences.push_back(fmt::format("lacks voter {}", id));
    } else if (logged && *logged != listed.at(id)) {
      differences.push_back(fmt::format("has voter {} at {}, but the log has {}", id,
                                        to_string(listed.at(id)), voter.endpoint));
    }
  }
  for (const auto& [id, address] : listed) {
    if (voters.find(raft::NodeId(id)) == nullptr)
      differences.push_back(fmt::format("lists node {}, which does not vote", id));
  }
  return differences;
}

}  // namespace

std::vector<raft::NodeProblem> compare_with_voters(const BrokerConfig& settings,
                                                   const raft::VoterSet& voters) {
  const raft::NodeId self(settings.node_id);
  const Result<std::map<std::int32_t, Endpoint>> listed = settings.bootstrap_servers();
  if (voters.empty() || !listed) return {};

  if (settings.is_alone()) {
    if (voters.size() == 1 && voters.find(self) != nullptr) return {};
    return {{FindingKind::no_quorum_in_settings, self,
             fmt::format("the settings of node {} describe a cluster of one, but the quorum has "
                         "other voters",
                         self.value())}};
  }

  // The settings of a mere broker do not say how many controllers are wanted.
  if (voters.size() == 1 && listed->size() > 1 && settings.has_controller_role()) {
    return {{FindingKind::sole_voter, self,
             fmt::format("node {} is the only voter of the metadata quorum, but {} of node {} "
                         "lists {} controllers",
                         voters.begin()->key.node.value(), bootstrap_key, self.value(),
                         listed->size())}};
  }

  const std::vector<std::string> differences = differences_from(voters, *listed);
  if (differences.empty()) return {};
  return {{FindingKind::different_voters, self,
           fmt::format("{} {}", bootstrap_key, fmt::join(differences, "; "))}};
}

std::string refusal_of_start(BrokerConfig next, const BrokerConfig& running) {
  if (next.node_id != running.node_id)
    return fmt::format("node.id is {}, but the data directory belongs to this node", next.node_id);
  const bool names_clusters = !next.cluster_id.empty() && !running.cluster_id.empty();
  if (names_clusters && next.cluster_id != running.cluster_id)
    return "cluster.id is not that of the data directory";

  next.cluster_key = running.cluster_key;
  const Result<> valid = next.validate();
  return valid ? "" : valid.error().detail;
}

std::map<std::int32_t, std::string> NextStart::possible_leaders(Broker& broker) const {
  std::map<std::int32_t, std::string> addresses;
  if (!running_.has_broker_role()) return addresses;
  for (const auto& [id, record] : broker.image().brokers()) {
    if (id == running_.node_id || !record.active() || record.endpoints.empty()) continue;
    const metadata::Endpoint& first = record.endpoints.front();
    addresses[id] = to_string(Endpoint{first.host, static_cast<std::uint16_t>(first.port)});
  }
  return addresses;
}

Result<> NextStart::run(Broker& broker, const ReadSettings& read) {
  if (running_.is_alone()) return sleep_until(no_deadline);  // It dials no voter.
  TaskGroup reading(env_.tasks);
  if (read) reading.spawn("settings", [&] { static_cast<void>(follow_settings(read)); });
  const auto addresses = [&] {
    std::vector<std::string> all = quorum::addresses_of(broker.quorum().core().voters());
    for (const auto& [id, address] : possible_leaders(broker)) all.push_back(address);
    return all;
  };
  return quorum::watch_names(
      env_, addresses, [this](quorum::LookupErrors errors) { unresolved_ = std::move(errors); });
}

Result<> NextStart::follow_settings(const ReadSettings& read) {
  for (;;) {
    const Result<BrokerConfig> settings = read();
    can_read_settings_ = settings && settings->bootstrap_servers();
    next_ = can_read_settings_ ? *settings : running_;
    refusal_ = can_read_settings_ ? refusal_of_start(next_, running_) : "";
    next_.node_id = running_.node_id;
    TRY(sleep_until(after(env_.clock.now(), settings_read_interval)));
  }
}

std::vector<raft::NodeProblem> NextStart::findings(Broker& broker) const {
  const raft::Core& core = broker.quorum().core();
  std::vector<raft::NodeProblem> found = compare_with_voters(next_, core.voters());
  if (!refusal_.empty()) {
    found.insert(found.begin(),
                 {FindingKind::unusable_settings, core.self().node,
                  fmt::format("node {} would refuse to start with its settings file: {}",
                              running_.node_id, refusal_)});
  }
  // The file may be meant for the next version, so this is no reason to stop an upgrade. The error
  // is left out, because it may quote a password.
  if (!can_read_settings_) {
    found.insert(found.begin(),
                 {FindingKind::different_voters, core.self().node,
                  "the running program cannot load the settings file as it is now, so its voters "
                  "are not known"});
  }

  std::ranges::move(
      quorum::unresolved_names(core.self().node, core.voters(), "the quorum's log", unresolved_),
      std::back_inserter(found));
  for (const auto& [id, address] : possible_leaders(broker)) {
    const auto error = unresolved_.find(address);
    const auto is_same = [node = raft::NodeId(id)](const raft::NodeProblem& known) {
      return known.kind == FindingKind::unresolved_name && known.node == node;
    };
    if (error == unresolved_.end() || std::ranges::any_of(found, is_same)) continue;
    found.push_back({FindingKind::unresolved_name, raft::NodeId(id),
                     fmt::format("broker {} advertises {}, which node {} cannot resolve ({}): it "
                                 "cannot follow a partition that broker {} comes to lead",
                                 id, address, running_.node_id, error->second, id)});
  }
  return found;
}

}  // namespace faultline
