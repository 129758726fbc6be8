// The identifiers that `faultline health` prints for scripts, with what the reference says of each.
// An Id can only be made from this table, so the reference lacks none.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace faultline::health {

struct IdInfo {
  std::string_view id;
  std::string_view severity;  // That of the Problem, or "risk" for an Advice.
  std::string_view server;
  std::string_view meaning;
};

inline constexpr std::array id_infos{
    IdInfo{"no_quorum_leader", "critical", "broker",
           "no controller responds, so nothing fails over, and the brokers' metadata may be out of "
           "date"},
    IdInfo{"other_history", "critical", "both",
           "a node's quorum log belongs to another history than that of the majority"},
    IdInfo{"unreachable_broker", "critical", "broker",
           "the metadata offer a broker to clients that does not respond"},
    IdInfo{"wrong_advertised_address", "critical or warning", "broker",
           "another node responds at a broker's advertised address, or two brokers advertise the "
           "same one. It is critical if the command itself was sent to the wrong node"},
    IdInfo{"foreign_broker", "critical", "broker",
           "the process at a broker's advertised address knows other brokers at other addresses, "
           "as when a restored copy advertises its original"},
    IdInfo{"offline_partitions", "critical", "broker", "partitions have no leader"},
    IdInfo{"under_min_isr", "critical", "broker",
           "partitions have fewer in-sync replicas than `min.insync.replicas`"},
    IdInfo{"offline_directory", "critical", "broker", "a data directory has failed"},
    IdInfo{"full_directory", "critical", "broker",
           "a data directory refuses writes for lack of space, or less than 2 % of its volume is "
           "free"},
    IdInfo{
        "full_limit", "critical", "both",
        "a server has reached a limit that refuses writes. In ZooKeeper these are `maxTreeBytes`, "
        "`maxSessions` and a full disk. The problem ends when the limit has capacity again"},
    IdInfo{"failed_repair", "critical", "broker",
           "replicas have damaged records that no other replica could replace. The problem ends "
           "when those are repaired or deleted"},
    IdInfo{"hanging_transactions", "critical", "broker",
           "transactions are open in a partition, and unknown to their coordinator"},
    IdInfo{"stopped_queue", "critical", "broker",
           "a share group cannot write a partition's dead letters for 2 s, or its state for 30 s"},
    IdInfo{"no_server_serves", "critical", "ZooKeeper", "none of the named servers serves clients"},
    IdInfo{"several_ensembles", "critical", "ZooKeeper",
           "the named servers belong to different ensembles"},
    IdInfo{"several_leaders", "critical", "ZooKeeper", "several of the named servers lead"},
    IdInfo{"recent_unclean_election", "warning", "broker",
           "in the last 5 minutes, a replica that may lack acknowledged records became a leader. A "
           "broker forgets that when it restarts"},
    IdInfo{"fenced_broker", "warning", "broker", "a broker is registered, and does not serve"},
    IdInfo{"missing_broker", "warning", "broker",
           "a broker has replicas, and is not listed. Older versions of Kafka do not list fenced "
           "brokers"},
    IdInfo{"under_replicated", "warning", "broker",
           "partitions have a replica that is not in sync, other than one that a reassignment is "
           "adding"},
    IdInfo{"lagging_voter", "warning", "both",
           "a voter does not respond to the leader right now, has not caught up, or runs on a new "
           "directory. With Apache Kafka: it has not fetched within 1.5 s of the command's "
           "request, or is more than 1,000 entries behind"},
    IdInfo{"two_voters", "warning", "both",
           "the quorum has two voters, so it stops when either does"},
    IdInfo{"stale_address", "warning", "both",
           "a voter runs, but does not answer at its address in the quorum's log, or at its line "
           "of a `zoo.cfg`"},
    IdInfo{"second_process", "warning", "both", "the quorum refuses a copy of a running node"},
    IdInfo{"unconfirmed_move", "warning", "both", "the quorum refuses a voter at a new address"},
    IdInfo{"sole_voter", "warning", "both",
           "the quorum has one voter, although other controllers observe, as after a recovery, or "
           "a node's settings list several"},
    IdInfo{"unresolved_name", "warning", "both",
           "a node cannot resolve a voter's name, so it would not find that voter after a restart; "
           "or a broker cannot resolve the name that another one advertises"},
    IdInfo{"no_quorum_in_settings", "warning", "both",
           "a node's settings file describes a cluster of one, and the quorum has other voters"},
    IdInfo{"unusable_settings", "warning", "both",
           "a node would refuse to start with its present settings file or `myid`: it has another "
           "node's or cluster's id, or values that contradict each other"},
    IdInfo{"nearly_full_directory", "warning", "broker",
           "less than 15 % of a data directory's volume is free"},
    IdInfo{"unusable_store", "warning", "both",
           "a server could not load a key store or a trust store at its next restart. In ZooKeeper "
           "also: clients would refuse its certificate"},
    IdInfo{"refused_certificate", "warning", "broker",
           "other nodes would refuse a node's certificate at the next restart or election"},
    IdInfo{"access_denied", "warning", "broker",
           "the command's user lacks a right, which the message names. Enabling ACLs without "
           "adding any has this effect"},
    IdInfo{"failed_check", "warning", "broker",
           "a request of the command has failed, and no other problem explains that"},
    IdInfo{"unknown_topics", "warning", "broker",
           "the brokers have not told whether the user sees all topics"},
    IdInfo{"open_quorum_port", "warning", "broker",
           "a broker's clients need a login or a certificate, and its port for the quorum needs "
           "neither"},
    IdInfo{"quorum_problem", "warning", "broker",
           "the quorum's leader reports a kind of problem that this version does not know"},
    IdInfo{"unreachable_server", "warning", "ZooKeeper", "a server does not respond"},
    IdInfo{"server_not_serving", "warning", "ZooKeeper",
           "a server responds, and serves no clients"},
    IdInfo{"server_not_ready", "warning", "ZooKeeper",
           "a participant does not vote yet, or a server has not yet checked the names and "
           "addresses of its peers"},
    IdInfo{"voters_not_checked", "warning", "ZooKeeper",
           "the leader is not among the named servers"},
    IdInfo{"server_problem", "warning", "ZooKeeper",
           "a server reports a problem that this version does not know"},
    IdInfo{"one_replica", "risk", "broker", "a partition has one replica"},
    IdInfo{"min_isr_of_one", "risk", "broker",
           "`min.insync.replicas` is 1, so a leader may acknowledge alone"},
    IdInfo{
        "min_isr_of_all", "risk", "broker",
        "`min.insync.replicas` is as high as the replication factor, so each restart stops writes"},
    IdInfo{"unclean_election", "risk", "broker", "`unclean.leader.election.enable` is true"},
    IdInfo{"one_rack", "risk", "broker", "all replicas of a partition are in one of several racks"},
    IdInfo{"different_store", "risk", "both",
           "a node's next start would load other TLS stores than it uses, and they work"},
    IdInfo{"stray_logs", "risk", "broker", "a broker keeps logs that no client can read"},
    IdInfo{"few_voters", "risk", "broker",
           "several brokers have a quorum of fewer than three voters"},
    IdInfo{"different_voters", "risk", "broker",
           "a node's `controller.quorum.bootstrap.servers` has other voters or addresses than the "
           "quorum's log, or its file cannot be loaded. The log decides, so this matters when the "
           "node starts with an empty directory"},
    IdInfo{"unprotected", "risk", "both",
           "containers, or servers of an ensemble, run without a cluster key"},
    IdInfo{
        "members_differ", "risk", "ZooKeeper",
        "without `reconfigEnabled`: a server's `zoo.cfg` has other participants than the ensemble"},
    IdInfo{"restart_pending", "risk", "ZooKeeper",
           "a `zoo.cfg` has been corrected, but its server still runs with the old one"},
    IdInfo{"not_a_member", "risk", "ZooKeeper",
           "without `reconfigEnabled`: the other files have removed this server, or do not have it "
           "yet"},
    IdInfo{"participant_without_vote", "risk", "ZooKeeper", "a participant has not joined yet"},
    IdInfo{"server_risk", "risk", "ZooKeeper",
           "a server reports a risk that this version does not know"},
};

class Id : public std::string_view {
 public:
  /// An `id` that the table lacks does not compile.
  consteval Id(const char* id) : Id(find(id).value()) {}

  static constexpr std::optional<Id> find(std::string_view id) {
    const auto* found = std::ranges::find(id_infos, id, &IdInfo::id);
    if (found == id_infos.end()) return std::nullopt;
    return Id(*found);
  }

 private:
  constexpr explicit Id(const IdInfo& info) : std::string_view(info.id) {}
};

}  // namespace faultline::health
