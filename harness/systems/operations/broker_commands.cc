#include "harness/systems/operations/broker_commands.h"

#include <algorithm>

#include "broker/admin/membership.h"
#include "broker/client/admin/admin_groups.h"
#include "broker/client/admin/admin_quotas.h"
#include "broker/client/admin/admin_transactions.h"
#include "broker/client/admin/admin_users.h"

namespace faultline::harness::operations {
namespace {

using admin::Administration;
using client::ClientResult;

constexpr const char* spare_topic = "spare";

template <class Value>
ClientResult<> without_value(const ClientResult<Value>& result) {
  return result ? ClientResult<>() : result.error();
}

/// As `faultline unregister --force`, which refuses a broker that the cluster takes for alive.
ClientResult<> unregister_by_force(const Administration& cluster, std::int32_t id) {
  const client::ClusterDescription seen = TRY(cluster.admin.describe_cluster(cluster.deadline()));
  if (seen.brokers.contains(id) && !seen.brokers.at(id).is_fenced)
    return Error(Errc::closed, "the broker is alive");
  TRY(admin::holdings_of(cluster, id));
  if (!TRY(admin::forget_broker(cluster, id))) return Error(Errc::closed, "it is not a broker");
  return without_value(admin::take_vote(cluster, id));
}

ClientResult<> change_cordon(const Administration& cluster, std::int32_t id, bool is_cordoned) {
  client::ConfigChange change{.name = "cordoned.log.dirs", .value = "*"};
  if (!is_cordoned) change = {client::ConfigChange::Operation::remove, change.name, {}};
  return cluster.admin.change_configs({client::ResourceType::broker, std::to_string(id)}, {change},
                                      cluster.deadline());
}

}  // namespace

ClientResult<> ensure_voter(const Administration& cluster, std::int32_t id,
                            const Endpoint& address) {
  const client::QuorumDescription quorum = TRY(cluster.admin.describe_quorum(cluster.deadline()));
  if (std::ranges::count(quorum.voters, id, &client::QuorumReplica::id) > 0) return {};
  return admin::add_voter(cluster, id, address);
}

ClientResult<> drain_broker(const Administration& cluster, std::int32_t id) {
  Error unfinished(Errc::closed, "partitions are being moved");
  if (!TRY(cluster.admin.list_reassignments(cluster.deadline())).empty()) return unfinished;
  const client::Assignment moves =
      TRY(client::plan_drain(TRY(admin::describe_layout(cluster)), {id}, false));
  if (moves.empty()) return {};
  TRY(cluster.admin.alter_reassignments({moves.begin(), moves.end()}, cluster.deadline()));
  return unfinished;
}

ClientResult<> run_broker_command(const Administration& cluster, Command command,
                                  const Member& subject) {
  using enum Command;
  using protocol::ElectionType;
  client::Admin& admin = cluster.admin;
  const Time deadline = cluster.deadline();

  switch (command) {
    case add_voter: return ensure_voter(cluster, subject.id, subject.quorum_address());
    case remove_voter: return admin::remove_voter(cluster, subject.id);
    case move_voter: return admin::move_voter(cluster, subject.id, subject.quorum_address());
    case unregister: return unregister_by_force(cluster, subject.id);
    case drain: return drain_broker(cluster, subject.id);
    case cordon:
    case uncordon: return change_cordon(cluster, subject.id, command == cordon);
    case elect_leaders:
      return without_value(admin.elect_leaders(ElectionType::preferred, {}, deadline));
    case elect_unclean:
      return without_value(admin.elect_leaders(ElectionType::unclean, {}, deadline));
    case create_topic: return admin.create_topic({spare_topic, 1, 3, {}}, deadline);
    case delete_topic: return admin.delete_topic(std::string(spare_topic), deadline);
    case add_partitions: return admin.create_partitions(spare_topic, 3, deadline);
    case set_config:
      return admin.change_configs({client::ResourceType::topic, topic},
                                  {{.name = "segment.ms", .value = "5000"}}, deadline);
    case set_quota:
      return client::QuotaAdmin(admin).alter(
          {{{std::string(protocol::user_entity), "alice"}}, {{"producer_byte_rate", 1e6}}},
          deadline);
    case set_password:
      return client::UserAdmin(admin, cluster.secrets).set_password({"alice"}, "secret", deadline);
    case add_acl:
      return admin.create_acls({{.name = topic, .principal = "User:alice", .host = "*"}}, deadline);
    case delete_group: return client::GroupAdmin(admin).remove("billing", deadline);
    case abort_transaction: return client::TransactionAdmin(admin).fence("billing", 1000, deadline);
    case none:
    case make_observer: break;
  }
  return Error(Errc::unsupported, "brokers have no such command");
}

}  // namespace faultline::harness::operations
