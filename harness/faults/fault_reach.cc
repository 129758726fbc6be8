#include "harness/faults/fault_reach.h"

#include <algorithm>
#include <array>

#include "base/topic_partition.h"
#include "broker/catalog/catalog.h"
#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/segment/segment.h"
#include "broker/metadata/topic_name.h"
#include "broker/node/format.h"
#include "broker/replica/repair/durable_extents.h"
#include "harness/faults/targets.h"
#include "harness/scenario/field_reader.h"
#include "harness/scenario/own_system.h"
#include "harness/systems/kafka/cluster_plan.h"

namespace faultline::harness {
namespace {

using Miss = FaultReach::Miss;

bool strikes_clients(FaultKind kind) {
  const bool of_disk = kind >= FaultKind::sync_error && kind <= FaultKind::lying_flush;
  return !of_disk && kind != FaultKind::stop && kind != FaultKind::wipe && kind != FaultKind::rename_host;
}

template <class T>
bool is_nothing(const std::optional<Range<T>>& range) {
  return range && range->low == T{} && range->high == T{};
}

std::optional<Miss> miss_of_values(const FaultParameters& fault) {
  if (fault.share && fault.share->numerator == 0) return Miss{"share", "a share of 0 strikes nothing"};
  if (is_nothing(fault.lasts)) return Miss{"for", "a fault of no length strikes nothing"};
  if (is_nothing(fault.latency)) return Miss{"latency", "0s more is no fault"};
  if (is_nothing(fault.by)) return Miss{"by", "a clock that jumps by 0s does not jump"};
  if (is_nothing(fault.ppm)) return Miss{"ppm", "a clock that is off by 0 is right"};
  return std::nullopt;
}

// Whether each broker votes on the metadata, under every seed and for the whole run.
bool all_brokers_vote(const Scenario& scenario) {
  const Cluster& cluster = scenario.cluster;
  const bool voters_change = std::ranges::any_of(scenario.admins, [](const Admin& admin) {
    return std::ranges::find(admin.actions, AdminAction::change_voters) != admin.actions.end();
  });
  if (voters_change || cluster.dedicated_controllers.high) return false;
  for (std::int64_t brokers = cluster.brokers.low; brokers <= cluster.brokers.high; ++brokers) {
    for (std::int64_t voters = cluster.voters.low; voters <= cluster.voters.high; ++voters) {
      Scenario drawn;
      drawn.cluster.brokers = {brokers, brokers};
      drawn.cluster.voters = {voters, voters};
      if (std::ssize(voter_names(drawn)) < brokers) return false;
    }
  }
  return true;
}

std::optional<Miss> miss_of_coordinator(const Scenario& scenario, const Target& target) {
  const bool of_group = target.kind == Target::Kind::group_coordinator;
  if (!of_group && target.kind != Target::Kind::transaction_coordinator) return std::nullopt;
  std::vector<std::string> keys;
  if (of_group) {
    for (const Members* group : groups_of(scenario)) keys.push_back(group->name);
  } else {
    for (const Pipeline& pipeline : scenario.pipelines) {
      for (std::int64_t i = 0; i < pipeline.count; ++i) keys.push_back(transactional_id_of(pipeline, i));
    }
  }
  if (keys.empty()) return Miss{"node", of_group ? "there is no [[group]] and no [[pipeline]]" : "there is no [[pipeline]]"};
  if (std::ranges::count(keys, target.key) > 0) return std::nullopt;
  return Miss{"node", unknown_word(of_group ? "group" : "transactional id", target.key, {keys.begin(), keys.end()})};
}

// Offsets, epochs and indices are in the names of files: any number may come up.
std::string with_zeros_for_numbers(std::string_view path) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string text;
  for (const char c : path) {
    if (!is_digit(c)) {
      text += c;
    } else if (text.empty() || text.back() != '0') {
      text += '0';
    }
  }
  return text;
}

}  // namespace

FaultReach::FaultReach(const Scenario& scenario)
    : scenario_(scenario),
      brokers_(broker_names(scenario)),
      voters_(voter_names(scenario)),
      clients_(client_names(scenario)),
      nodes_(server_names(scenario)),
      servers_(nodes_.size()),
      all_brokers_vote_(all_brokers_vote(scenario)) {
  nodes_.insert(nodes_.end(), clients_.begin(), clients_.end());
}

std::optional<Miss> FaultReach::miss(FaultKind kind, const FaultParameters& fault) const {
  const FaultInfo& info = info_of(kind);
  if (std::optional<Miss> found = miss_of_values(fault)) return found;
  if (!info.takes_node) return std::nullopt;
  const Probe* awaited = find_probe(broker_probes(), fault.when);
  const bool actor_is_client = fault.node == "actor" && awaited != nullptr && awaited->on_client;
  if (std::optional<Miss> found = miss_of_node(kind, actor_is_client ? "clients" : fault.node)) return found;
  if (info.takes_peer) return miss_of_peer(fault);
  return info.takes_path ? miss_of_path(fault.path) : std::nullopt;
}

FaultReach::Names FaultReach::nodes_of(const std::string& word) const {
  if (word.empty() || word == "brokers") return brokers_;
  if (word == "controllers") return voters_;
  if (word == "clients") return clients_;
  if (word == "servers") return Names(nodes_).first(servers_);
  const std::optional<Target> target = parse_target(word);
  if (!target) {
    const std::vector<std::string> members = members_meant_by(scenario_, word);
    if (!members.empty()) return Names(std::ranges::find(nodes_, members.front()), members.size());
    const auto found = std::ranges::find(nodes_, word);
    return found == nodes_.end() ? Names() : Names(found, 1);
  }
  switch (target->kind) {
    case Target::Kind::active_controller:
    case Target::Kind::next_controller:
    case Target::Kind::all_voters:
    case Target::Kind::majority_of_voters: return voters_;
    case Target::Kind::actor:
    case Target::Kind::subject:
    case Target::Kind::all_servers: return Names(nodes_).first(servers_);
    default: return brokers_;
  }
}

std::optional<Miss> FaultReach::miss_of_node(FaultKind kind, const std::string& node) const {
  const Names struck = nodes_of(node);
  if (struck.empty()) return Miss{"node", node == "clients" ? "there are no clients" : "there is no node '" + node + "'"};
  if (is_client(struck.front()) && !strikes_clients(kind)) {
    return Miss{"node", "'" + std::string(info_of(kind).name) +
                            "' strikes servers only: clients have no disk, no address and are not asked to stop"};
  }
  const std::optional<Target> target = parse_target(node);
  if (!target) return std::nullopt;
  if (target->kind == Target::Kind::replaceable_broker && all_brokers_vote_) {
    return Miss{"node",
                "every broker votes on the metadata, and one that votes is not replaceable (cluster.voters says how many do)"};
  }
  if (std::optional<Miss> found = miss_of_coordinator(scenario_, *target)) return found;
  if (target->kind != Target::Kind::follower) return std::nullopt;
  for (const Topic& topic : scenario_.topics) {
    if (replication_of(scenario_, topic) > 1) continue;
    for (std::int64_t i = 0; i < topic.partitions.high; ++i) {
      if (to_string(TopicPartition{topic.name, static_cast<std::int32_t>(i)}) != target->partition) continue;
      return Miss{"node", "'" + target->partition + "' has one replica, so that nothing follows its leader"};
    }
  }
  return std::nullopt;
}

std::optional<Miss> FaultReach::miss_of_peer(const FaultParameters& fault) const {
  const Names struck = nodes_of(fault.node);
  const Names peers = fault.peer.empty() ? Names(nodes_) : nodes_of(fault.peer);
  if (peers.empty())
    return Miss{"peer", fault.peer == "clients" ? "there are no clients" : "there is no node '" + fault.peer + "'"};
  bool others = false;
  for (const std::string& node : struck) {
    for (const std::string& peer : peers) {
      if (are_connected(node, peer)) return std::nullopt;
      others = others || node != peer;
    }
  }
  if (!others) return Miss{"peer", "'" + struck.front() + "' has no link to itself: name another node"};
  const bool among_clients = is_client(struck.front()) && is_client(peers.front());
  return Miss{"peer", among_clients ? "clients do not talk to each other"
                                    : "clients talk to brokers, not to controllers that are processes of their own"};
}

std::optional<Miss> FaultReach::miss_of_path(const std::string& path) const {
  if (path.empty() || is_own_system(scenario_)) return std::nullopt;
  std::vector<std::string> directories;
  for (const Topic& topic : scenario_.topics) directories.push_back(to_string(TopicPartition{topic.name, 0}));
  if (!groups_of(scenario_).empty()) directories.push_back(std::string(metadata::offsets_topic) + "-0");
  if (!scenario_.pipelines.empty()) directories.push_back(std::string(metadata::transactions_topic) + "-0");
  for (const Admin& admin : scenario_.admins) directories.push_back(admin.name + "-0-scratch-0-0");
  const std::array<std::string, 8> of_partitions{
      segment_file_name(0),         "partition.metadata",
      std::string(checkpoint_file), std::string(epoch_file),
      std::string(damage_file),     std::string(producer_file),
      std::string(compaction_file), SegmentName{0, 1, 1}.text() + std::string(draft_suffix)};
  std::vector<std::string> files{"quorum/vote",
                                 "quorum/log",
                                 "quorum/promises",
                                 "quorum/snapshot-0-0",
                                 std::string(meta_file),
                                 std::string(meta_copy_file),
                                 std::string(extents_file)};
  const std::vector<std::string> of_servers = files;
  for (const std::string& directory : directories) {
    for (const std::string& file : of_partitions) files.push_back(directory + "/" + file);
  }
  const std::string wanted = with_zeros_for_numbers(path);
  const auto holds = [&](const std::string& file) { return with_zeros_for_numbers(file).find(wanted) != std::string::npos; };
  if (std::ranges::any_of(files, holds)) return std::nullopt;
  std::vector<std::string_view> known{".log"};
  known.insert(known.end(), directories.begin(), directories.end());
  known.insert(known.end(), of_partitions.begin() + 1, of_partitions.end());
  known.insert(known.end(), of_servers.begin(), of_servers.end());
  return Miss{"path", "no file of a server has it in its path: " + unknown_word("path", path, known)};
}

bool FaultReach::is_client(const std::string& node) const { return std::ranges::find(clients_, node) != clients_.end(); }

bool FaultReach::are_connected(const std::string& node, const std::string& peer) const {
  if (node == peer) return false;
  const bool is_one = is_client(node);
  if (is_one && is_client(peer)) return false;
  if (!is_one && !is_client(peer)) return true;
  return !scenario_.cluster.dedicated_controllers.low || is_broker(is_one ? peer : node);
}

}  // namespace faultline::harness
