#include "broker/health/diagnosis.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "broker/health/tls_stores.h"
#include "broker/replica/replication/partition_state.h"
#include "quorum/raft/identity.h"
#include "quorum/raft/other_histories.h"

namespace faultline::health {
namespace {

using Problems = std::vector<Problem>;
using replication::contains;

// These are percentages of free disk space. The first value is the threshold of the alert in
// packaging/prometheus. The second is just above 1 %, where the broker refuses writes.
constexpr std::int64_t nearly_full_percent = 15;
constexpr std::int64_t full_percent = 2;
// Voters exchange messages several times a second, both in Faultline and in Apache Kafka.
constexpr std::int64_t voter_silence_ms_max = 5'000;
constexpr std::int64_t voter_lag_max = 1'000;

constexpr std::string_view advertised_fix =
    "give each broker its own address in advertised.listeners, and restart those that you change";

/// Returns text such as "1 partition" or "2 partitions".
std::string counted(std::size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

/// Returns text such as "broker 2" or "brokers 2, 3".
std::string brokers_named(const std::vector<std::int32_t>& ids) {
  return fmt::format("broker{} {}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "));
}

bool has_reported(const client::QuorumDescription& quorum, raft::NodeProblem::Kind kind,
                  std::int32_t node) {
  return std::ranges::any_of(quorum.problems, [&](const auto& reported) {
    return reported.node_id == node && static_cast<raft::NodeProblem::Kind>(reported.kind) == kind;
  });
}

/// Returns whether the voter's node follows the leader with another directory than the voter's.
bool has_new_directory(const client::QuorumDescription& quorum, std::int32_t node) {
  const auto voter = std::ranges::find(quorum.voters, node, &client::QuorumReplica::id);
  if (voter == quorum.voters.end()) return false;
  return std::ranges::any_of(quorum.observers, [&](const client::QuorumReplica& observer) {
    return observer.id == node && observer.directory != voter->directory &&
           observer.last_fetch_ms > voter->last_fetch_ms;
  });
}

std::string fix_for_lagging_voter(const Observation& seen, std::int32_t node) {
  if (has_new_directory(*seen.quorum, node)) {
    return fmt::format(
        "move the vote to the new directory: `faultline quorum remove {0}`, `faultline quorum add "
        "{0} --listener HOST:PORT`",
        node);
  }
  if (contains(seen.quorum->running_nodes, node))
    return fmt::format("wait for node {}, and stop no other node; if this lasts, check its disk",
                       node);
  if (seen.directories.contains(node)) {
    return fmt::format(
        "node {} runs: read its log, and check the network between it and node {}, the leader",
        node, seen.quorum->leader);
  }
  return fmt::format(
      "start node {0}, or check its network and disk; if it is gone permanently: `faultline quorum "
      "remove {0}`",
      node);
}

void check_quorum(const Observation& seen, Problems& problems) {
  const client::QuorumDescription& quorum = *seen.quorum;
  if (quorum.leader < 0) {
    problems.push_back(
        {"no_quorum_leader",
         Severity::critical,
         "no leader of the metadata quorum responds: nothing fails over, and the other findings "
         "may be out of date",
         "start the controllers that are down; a majority of them must run and reach each other",
         {},
         {}});
    return;
  }

  const auto leader = std::ranges::find(quorum.voters, quorum.leader, &client::QuorumReplica::id);
  const std::int64_t now_ms = leader == quorum.voters.end() ? -1 : leader->last_fetch_ms;
  for (const std::int32_t node : quorum.other_history) {
    problems.push_back(other_history(
        fmt::format("node {} has another history than the leader of the metadata quorum", node)));
    problems.back().nodes = {node};
  }

  for (const client::QuorumReplica& voter : quorum.voters) {
    const bool awaits_move =
        has_reported(quorum, raft::NodeProblem::Kind::unconfirmed_move, voter.id);
    if (awaits_move || contains(quorum.other_history, voter.id)) continue;
    const std::int64_t silence_ms = voter.last_fetch_ms < 0 ? 0 : now_ms - voter.last_fetch_ms;
    const std::int64_t lag = quorum.high_watermark - voter.log_end_offset;
    std::string what;
    if (has_new_directory(quorum, voter.id)) {
      what = "runs on a new data directory, which does not vote yet";
    } else if (voter.log_end_offset < 0) {
      what = "has not reached the leader";
    } else if (silence_ms > voter_silence_ms_max) {
      what = fmt::format("has been silent for {} s", silence_ms / 1000);
    } else if (lag > voter_lag_max) {
      what = fmt::format("is {} entries behind", lag);
    } else if (seen.silent_voters.contains(voter.id)) {
      what = "does not respond to the leader";
    } else {
      continue;
    }

    problems.push_back({"lagging_voter",
                        Severity::warning,
                        fmt::format("voter {} of the metadata quorum {}", voter.id, what),
                        fix_for_lagging_voter(seen, voter.id),
                        {voter.id},
                        {}});
  }
}

std::string fix_for(const Observation& seen, raft::NodeProblem::Kind kind, std::int32_t node) {
  const std::string move = fmt::format("`faultline quorum move {} --listener HOST:PORT`", node);
  switch (kind) {
    case raft::NodeProblem::Kind::lagging_voter: return fix_for_lagging_voter(seen, node);
    case raft::NodeProblem::Kind::stale_address:
      return "check DNS and the firewall; if the address is wrong: " + move;
    case raft::NodeProblem::Kind::second_process:
      return "stop the process that is a copy or has a wrong node.id";
    case raft::NodeProblem::Kind::unconfirmed_move:
      return "if it is a copy, stop it; if the node has moved: " + move;
    case raft::NodeProblem::Kind::wrong_advertised_address: return std::string(advertised_fix);
    case raft::NodeProblem::Kind::unresolved_name:
      return "restart no node yet; repair DNS, or if the voter has a new name: " + move;
    case raft::NodeProblem::Kind::sole_voter:
      return "start the other controllers and run `faultline quorum add NODE --listener "
             "HOST:PORT`; if they are gone for good, take them out of that setting";
    case raft::NodeProblem::Kind::no_quorum_in_settings:
      return fmt::format(
          "list the voters in controller.quorum.bootstrap.servers before node {} restarts", node);
    case raft::NodeProblem::Kind::unusable_settings:
      return fmt::format("correct that file before node {} restarts", node);
    case raft::NodeProblem::Kind::unprotected:
    case raft::NodeProblem::Kind::different_voters: break;  // advise() reports these.
  }
  return "read the log of the quorum's leader";
}

/// Adds the problems that only the quorum's leader can see, unless check_quorum() has said more.
void check_leaders_view(const Observation& seen, Problems& problems) {
  using Kind = raft::NodeProblem::Kind;
  const client::QuorumDescription& quorum = *seen.quorum;
  for (const auto& reported : quorum.problems) {
    const auto kind = static_cast<Kind>(reported.kind);
    const bool is_known = std::ranges::any_of(problems, [&](const Problem& known) {
      if (kind == Kind::sole_voter) return known.id == to_string(kind);
      return kind == Kind::lagging_voter && contains(known.nodes, reported.node_id);
    });
    if (is_known) continue;
    problems.push_back({Id::find(to_string(kind)).value_or(Id("quorum_problem")),
                        Severity::warning,
                        reported.what,
                        fix_for(seen, kind, reported.node_id),
                        {reported.node_id},
                        {}});
  }
}

void check_two_voters(const client::QuorumDescription& quorum, Problems& problems) {
  if (quorum.voters.size() != 2) return;
  problems.push_back({"two_voters",
                      Severity::warning,
                      "the metadata quorum has two voters, so it stops when either of them does",
                      "add a third with `faultline quorum add NODE --listener HOST:PORT`",
                      {},
                      {}});
}

/// Warns if the quorum has one voter although other controllers exist. Recovering the quorum leaves
/// it in this state until the operator adds the others.
void check_sole_voter(const client::QuorumDescription& quorum, Problems& problems) {
  if (quorum.voters.size() != 1 || quorum.non_voting_controllers.empty()) return;
  problems.push_back(
      {"sole_voter",
       Severity::warning,
       fmt::format("node {} is the only voter of the metadata quorum; the other controllers ({}) "
                   "only observe",
                   quorum.voters.front().id, fmt::join(quorum.non_voting_controllers, ", ")),
       "make each of them a voter with `faultline quorum add NODE --listener HOST:PORT`",
       quorum.non_voting_controllers,
       {}});
}

/// `problems` has the problems of the quorum, which may be why the broker is absent.
std::string fix_for_absent_broker(const Observation& seen, std::int32_t id,
                                  const Problems& problems) {
  const bool has_known_cause = std::ranges::any_of(problems, [&](const Problem& known) {
    const bool keeps_node_out = known.id == "other_history" || known.id == "unconfirmed_move" ||
                                known.id == "wrong_advertised_address";
    return keeps_node_out && contains(known.nodes, id);
  });
  if (has_known_cause) return fmt::format("fix the problem of node {} above", id);
  if (seen.quorum && contains(seen.quorum->running_nodes, id))
    return "it runs: wait until it has caught up; if this lasts, read its log and its /ready";
  return fmt::format(
      "start it, or read its log; if it is gone permanently: `faultline reassign drain {0}`, "
      "`faultline unregister {0}`",
      id);
}

void check_brokers(const Observation& seen, Problems& problems) {
  for (const auto& [id, error] : seen.unreachable) {
    problems.push_back(
        {"unreachable_broker",
         Severity::critical,
         fmt::format("broker {} is advertised to clients at {}, but does not respond: {}", id,
                     to_string(seen.brokers.at(id)), error),
         "check that it runs, and that clients can reach the address in its advertised.listeners",
         {id},
         {}});
  }

  for (const auto& [id, responder] : seen.wrong_responders) {
    problems.push_back(
        {"wrong_advertised_address",
         Severity::critical,
         fmt::format("broker {} is advertised to clients at {}, but {} responds there", id,
                     to_string(seen.brokers.at(id)), responder),
         std::string(advertised_fix),
         {id},
         {}});
  }

  for (const auto& [id, known] : seen.disagreements) {
    problems.push_back(
        {"foreign_broker",
         Severity::critical,
         fmt::format("the process at {}, which is advertised as broker {}, may belong to another "
                     "cluster: it knows broker {} at {}, not at {}",
                     to_string(seen.brokers.at(id)), id, known.first, to_string(known.second),
                     to_string(seen.brokers.at(known.first))),
         "unless a broker has just moved, correct advertised.listeners before any client connects",
         {id},
         {}});
  }

  std::map<std::int32_t, std::size_t> absent;  // The number of replicas on each absent broker.
  for (const std::int32_t id : seen.fenced) absent[id] = 0;
  for (const auto& [name, topic] : seen.topics) {
    for (const auto& [index, partition] : topic.partitions) {
      for (const std::int32_t replica : partition.replicas) {
        if (!seen.brokers.contains(replica)) ++absent[replica];
      }
    }
  }

  for (const auto& [id, replicas] : absent) {
    const bool is_fenced = seen.fenced.contains(id);
    problems.push_back({is_fenced ? Id("fenced_broker") : Id("missing_broker"),
                        Severity::warning,
                        fmt::format("broker {} is {}; it has {}", id,
                                    is_fenced ? "fenced" : "missing", counted(replicas, "replica")),
                        fix_for_absent_broker(seen, id, problems),
                        {id},
                        {}});
  }
}

/// Returns -1 if the broker has not reported the size.
std::int64_t free_percent_of(const client::LogDirDescription& directory) {
  if (directory.total_bytes <= 0 || directory.usable_bytes < 0) return -1;
  return directory.usable_bytes / std::max<std::int64_t>(directory.total_bytes / 100, 1);
}

void check_directory(std::int32_t broker, const client::LogDirDescription& directory,
                     bool refuses_writes, Problems& problems) {
  const std::string name = fmt::format("data directory {} of broker {}", directory.path, broker);
  if (directory.error != protocol::ErrorCode::none) {
    problems.push_back({"offline_directory",
                        Severity::critical,
                        fmt::format("{} is offline: {}", name, to_string(directory.error)),
                        "repair or replace the disk, and restart the broker; it copies the "
                        "replicas from their leaders",
                        {broker},
                        {}});
    return;
  }

  const std::int64_t percent = free_percent_of(directory);
  const bool is_nearly_full = percent >= 0 && percent < nearly_full_percent;
  if (!is_nearly_full && !refuses_writes) return;

  const bool is_full = refuses_writes || percent < full_percent;
  std::string what = name + (refuses_writes ? " refuses writes" : "");
  if (percent >= 0)
    what += fmt::format("{} has {} % free ({} MiB)", refuses_writes ? ", and" : "", percent,
                        directory.usable_bytes >> 20);
  problems.push_back({is_full ? Id("full_directory") : Id("nearly_full_directory"),
                      is_full ? Severity::critical : Severity::warning,
                      what,
                      is_nearly_full ? "lower retention.ms or retention.bytes of large topics, "
                                       "move replicas with `faultline reassign`, or add space"
                                     : "free more space than disk.reserve.bytes keeps, or lower "
                                       "that; check the volume's quota and its inodes",
                      {broker},
                      {}});
}

void check_directories(const Observation& seen, Problems& problems) {
  for (const auto& [broker, directories] : seen.directories) {
    const auto told = seen.full_directories.find(broker);
    std::vector<std::string> full =
        told == seen.full_directories.end() ? std::vector<std::string>() : told->second;
    for (const client::LogDirDescription& directory : directories)
      check_directory(broker, directory, std::erase(full, directory.path) > 0, problems);

    // A full directory without a description holds no partition logs, so it is the metadata
    // directory.
    for (const std::string& path : full) {
      problems.push_back({"full_directory",
                          Severity::critical,
                          fmt::format("metadata directory {} of broker {} is full: the broker "
                                      "stalls when its reserve is used up",
                                      path, broker),
                          "remove other files from that volume, or add space",
                          {broker},
                          {}});
    }
  }
}

std::string fix_for_limit(const std::string& limit) {
  const std::string raise = fmt::format("raise {} and restart the broker", limit);
  if (limit.starts_with("max.producers."))
    return "let applications reuse their producers (idle ones are forgotten within ten minutes), "
           "or " +
           raise;
  if (limit == "group.coordinator.max.bytes")
    return "delete unused groups with `faultline group delete`, or " + raise;
  if (limit == "transaction.coordinator.max.bytes")
    return "let applications reuse their transactional ids, or " + raise;
  if (limit == "share.leader.max.bytes" || limit == "group.share.max.share.sessions")
    return "stop the share consumers that you do not need, or " + raise;
  if (limit == "aborted_transactions")
    return "find the application that aborts its transactions, and lower the retention of these "
           "topics";
  if (limit == "queued.max.request.bytes")
    return "the disk is slower than the producers: check the disk, or set quotas";
  return "see the broker's resource limits";
}

void check_limits(const Observation& seen, Problems& problems) {
  for (const auto& [broker, limits] : seen.full_limits) {
    for (const protocol::FullLimit& limit : limits) {
      std::vector<TopicPartition> partitions;
      for (const auto& topic : limit.topics) {
        for (const std::int32_t index : topic.partitions)
          partitions.push_back({topic.topic, index});
      }
      problems.push_back(
          {"full_limit",
           Severity::critical,
           fmt::format(
               "broker {} has reached its limit {}: writes that need more of it are refused",
               broker, limit.name),
           fix_for_limit(limit.name),
           {broker},
           partitions});
    }
  }
}

void check_repairs(const Observation& seen, Problems& problems) {
  for (const auto& [broker, directories] : seen.directories) {
    std::vector<TopicPartition> partitions;
    for (const client::LogDirDescription& directory : directories) {
      for (const client::ReplicaSize& replica : directory.replicas) {
        if (replica.unrepaired_offset >= 0) partitions.push_back(replica.partition);
      }
    }
    if (partitions.empty()) continue;
    problems.push_back(
        {"failed_repair",
         Severity::critical,
         fmt::format("broker {} cannot repair damaged records in {}: consumers cannot read past "
                     "them on this broker",
                     broker, counted(partitions.size(), "partition")),
         "start the other replicas; if none has the records, see `faultline salvage --help`",
         {broker},
         partitions});
  }
}

void check_quorum_ports(const Observation& seen, Problems& problems) {
  if (seen.open_quorum_ports.empty()) return;
  const std::vector<std::int32_t> nodes(seen.open_quorum_ports.begin(),
                                        seen.open_quorum_ports.end());
  problems.push_back(
      {"open_quorum_port",
       Severity::warning,
       fmt::format("clients need a login, but the quorum's port of {} admits peers without one",
                   brokers_named(nodes)),
       "give that listener TLS, set listener.name.controller.ssl.client.auth=required, and restart "
       "the nodes one by one",
       nodes,
       {}});
}

/// The partitions that are in the same state, and the brokers of their out-of-sync replicas.
struct Affected {
  std::vector<TopicPartition> partitions;
  std::set<std::int32_t> brokers;

  bool all_brokers_respond(const Observation& seen) const {
    return std::ranges::all_of(brokers,
                               [&](std::int32_t id) { return seen.directories.contains(id); });
  }

  /// `fix` contains a placeholder for the brokers.
  void report(Id id, Severity severity, std::string_view state, std::string_view fix,
              Problems& problems) const {
    if (partitions.empty()) return;
    const std::vector<std::int32_t> nodes(brokers.begin(), brokers.end());
    problems.push_back({id, severity,
                        fmt::format("{} {}", counted(partitions.size(), "partition"), state),
                        fmt::format(fmt::runtime(fix), brokers_named(nodes)), nodes, partitions});
  }
};

void check_partitions(const Observation& seen, Problems& problems) {
  Affected offline;
  Affected below_minimum;
  Affected under_replicated;
  for (const auto& [name, topic] : seen.topics) {
    const std::int32_t min_isr = seen.min_isr.contains(name) ? seen.min_isr.at(name) : 1;
    for (const auto& [index, partition] : topic.partitions) {
      const auto move = seen.reassignments.find({name, index});
      const std::vector<std::int32_t> adding =
          move == seen.reassignments.end() ? std::vector<std::int32_t>() : move->second.adding;
      Affected* affected = nullptr;
      if (partition.leader < 0) {
        affected = &offline;
      } else if (partition.isr.size() <
                 replication::effective_min_isr(min_isr, partition.replicas.size())) {
        affected = &below_minimum;
      } else if (partition.isr.size() + adding.size() < partition.replicas.size()) {
        affected = &under_replicated;
      }
      if (affected == nullptr) continue;

      affected->partitions.push_back({name, index});
      for (const std::int32_t replica : partition.replicas) {
        if (affected == &offline || !contains(partition.isr, replica))
          affected->brokers.insert(replica);
      }
    }
  }

  offline.report("offline_partitions", Severity::critical,
                 "without a leader: clients can neither read nor write",
                 offline.all_brokers_respond(seen)
                     ? "check log.dirs and the disks of {}, and read the log there; as a last "
                       "resort `faultline leaders elect --unclean` may lose records"
                     : "bring back the replicas on {}; as a last resort `faultline leaders elect "
                       "--unclean` may lose records",
                 problems);
  below_minimum.report("under_min_isr", Severity::critical,
                       "below min.insync.replicas: writes with acks=all are refused",
                       "bring back the replicas on {}; a broker that runs needs time to catch up",
                       problems);
  under_replicated.report(
      "under_replicated", Severity::warning, "with replicas that are not in sync",
      under_replicated.all_brokers_respond(seen)
          ? "stop no broker until the replicas on {} have caught up; if this lasts, read the log "
            "there"
          : "bring back the replicas on {}, and stop no other broker until they have caught up",
      problems);
}

void check_transactions(const Observation& seen, Problems& problems) {
  if (seen.hanging.empty()) return;
  std::set<TopicPartition> partitions;
  for (const client::OpenTransaction& open : seen.hanging) partitions.insert(open.partition);
  problems.push_back({"hanging_transactions",
                      Severity::critical,
                      counted(seen.hanging.size(), "hanging transaction") +
                          ": consumers with read_committed are blocked",
                      "end them with `faultline transaction abort --hanging --topic TOPIC`",
                      {},
                      {partitions.begin(), partitions.end()}});
}

void check_queues(const Observation& seen, Problems& problems) {
  for (const auto& [broker, queues] : seen.stopped_queues) {
    for (const protocol::StoppedQueue& queue : queues) {
      const TopicPartition partition{queue.topic, queue.partition};
      problems.push_back(
          {"stopped_queue",
           Severity::critical,
           fmt::format("share group {} cannot finish the records of {}, because {}", queue.group,
                       to_string(partition), queue.why),
           "remove that cause, and the group goes on by itself; to drop records that wait for a "
           "dead letter, unset the group's errors.deadletterqueue.topic.name",
           {broker},
           {partition}});
    }
  }
}

void check_elections(const Observation& seen, Problems& problems) {
  if (seen.unclean_elections.empty()) return;
  std::vector<TopicPartition> partitions;
  Duration newest = Duration::max();
  for (const auto& [partition, age] : seen.unclean_elections) {
    partitions.push_back(partition);
    newest = std::min(newest, age);
  }
  problems.push_back(
      {recent_unclean_election,
       Severity::warning,
       fmt::format(
           "{} had an unclean election, the last {} s ago: acknowledged records may be lost",
           counted(partitions.size(), "partition"), newest / 1s),
       "check whether producers have to send records again; this is reported for five minutes",
       {},
       partitions});
}

// Metadata omits the topics that a client may not describe, and the quorum is hidden too. So a
// cluster that denies everything would otherwise look like an empty, healthy one.
void check_access(const Observation& seen, Problems& problems) {
  if (!seen.denied.empty()) {
    problems.push_back(
        {"access_denied",
         Severity::warning,
         fmt::format("this client may not check {}, so it is not known whether a node may stop",
                     fmt::join(seen.denied, ", ")),
         "log in as a user with Describe on the cluster, and with Describe and DescribeConfigs on "
         "all topics; if you have just set authorizer.class.name, add the ACLs of your clients "
         "before you restart another node",
         {},
         {}});
  } else if (!seen.missing_rights.empty()) {
    problems.push_back({"access_denied",
                        Severity::warning,
                        fmt::format("a part of the cluster cannot be checked: {}",
                                    fmt::join(seen.missing_rights, "; ")),
                        "grant that with `faultline acl add`, or log in as another user",
                        {},
                        {}});
  }

  if (seen.unknown_total) {
    problems.push_back(
        {"unknown_topics",
         Severity::warning,
         "it is not known whether this user sees all topics: " + *seen.unknown_total,
         "run the command again; the brokers must serve ListConfigResources or DescribeAcls",
         {},
         {}});
  }
}

/// Another problem is the likely cause of a failed check, and forbids "healthy" by itself.
void check_failed_requests(const Observation& seen, Problems& problems) {
  if (seen.failed.empty() || !problems.empty()) return;
  problems.push_back({"failed_check",
                      Severity::warning,
                      fmt::format("the command could not check {}", fmt::join(seen.failed, ", ")),
                      "run it again; if this lasts, read the brokers' logs",
                      {},
                      {}});
}

}  // namespace

std::vector<Problem> diagnose(const Observation& seen) {
  Problems problems;
  check_access(seen, problems);
  if (seen.quorum) {
    check_quorum(seen, problems);
    check_sole_voter(*seen.quorum, problems);
    check_leaders_view(seen, problems);
    check_two_voters(*seen.quorum, problems);
  }
  check_brokers(seen, problems);
  check_directories(seen, problems);
  check_limits(seen, problems);
  check_repairs(seen, problems);
  check_partitions(seen, problems);
  check_transactions(seen, problems);
  check_queues(seen, problems);
  check_elections(seen, problems);
  check_quorum_ports(seen, problems);
  check_tls(seen, problems);
  check_failed_requests(seen, problems);

  Problems ordered;
  for (const Severity severity : {Severity::critical, Severity::warning})
    std::ranges::copy_if(problems, std::back_inserter(ordered),
                         [&](const Problem& one) { return one.severity == severity; });
  return ordered;
}

}  // namespace faultline::health
