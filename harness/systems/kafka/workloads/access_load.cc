#include "harness/systems/kafka/workloads/access_load.h"

#include <algorithm>
#include <vector>

#include "broker/client/admin/admin_users.h"
#include "broker/protocol/messages/create_partitions.h"
#include "broker/protocol/messages/create_topics.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/messages/produce.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

// Only the newest few users are sampled, so that an access attempt often tests a recently changed
// permission.
constexpr std::uint64_t users_in_use = 3;

bool is_held(const checkers::Right& right) {
  return right.grant.acknowledged != no_deadline && right.revocation.invoked == no_deadline;
}

template <class Parts>
client::ClientResult<ErrorCode> code_of_first(const Parts& parts) {
  if (parts.empty()) return Error(Errc::malformed, "the response leaves out the topic");
  return parts.front().error_code;
}

/// Sends a request that requires permission for `operation` on `topic` but has no side effects.
/// Returns: the topic's error code.
client::ClientResult<ErrorCode> ask_for(client::Connection& broker, acl::Operation operation,
                                        const std::string& topic, Time deadline) {
  const client::CallOptions by_name{.deadline = deadline, .version_max = 12};
  if (operation == acl::Operation::write) {
    protocol::ProduceRequest request;
    request.acks = 1;
    request.topic_data.emplace_back().name = topic;
    request.topic_data.back().partition_data.emplace_back();
    return code_of_first(TRY(broker.call(request, by_name)).responses.at(0).partition_responses);
  }

  if (operation == acl::Operation::read) {
    protocol::FetchRequest request;
    request.topics.emplace_back().topic = topic;
    request.topics.back().partitions.emplace_back();
    return code_of_first(TRY(broker.call(request, by_name)).responses.at(0).partitions);
  }

  if (operation == acl::Operation::create) {
    protocol::CreateTopicsRequest request;
    request.validate_only = true;
    request.topics.push_back({topic, 1, 1, {}, {}});
    return code_of_first(TRY(broker.call(request, by_name)).topics);
  }

  protocol::CreatePartitionsRequest request;
  request.topics.push_back({topic, 2, {}});
  return code_of_first(TRY(broker.call(request, by_name)).results);
}

// The admins' nodes make the attempts, and the secure cluster counts them.
class AccessAttemptsWorkload final : public Workload {
 public:
  using Workload::Workload;

  std::vector<Minimum> minimums() const override {
    const SecureCluster* const cluster = state_.security;
    if (cluster == nullptr) return {};
    return {{"users' attempts have both passed and been refused",
             std::min(cluster->attempts_passed, cluster->attempts_refused),
             state_.spec.checks.min_access_attempts}};
  }
};

}  // namespace

std::unique_ptr<Workload> make_access_attempts_workload(ScenarioClients& clients) {
  return std::make_unique<AccessAttemptsWorkload>(clients);
}

Time AccessLoad::deadline() const { return after(env_.clock.now(), state_.own_timeout()); }

SimulatedUser& AccessLoad::sample_user() {
  std::deque<SimulatedUser>& users = state_.security->users();
  return users[users.size() - 1 -
               random_.below(std::min<std::uint64_t>(users.size(), users_in_use))];
}

void AccessLoad::acknowledge(checkers::AccessChange& change, bool succeeded) const {
  if (succeeded) change.acknowledged = std::min(change.acknowledged, state_.now());
}

void AccessLoad::change_access() {
  SecureCluster& cluster = *state_.security;
  const std::uint64_t step = random_.below(40);
  if (step < 3 || cluster.users().empty()) {
    SimulatedUser& user = cluster.add_user();
    for (const auto operation : {acl::Operation::alter, acl::Operation::write, acl::Operation::read,
                                 acl::Operation::create})
      user.acls.push_back({operation, {std::string(to_string(operation)) + " for " + user.name}});
    return change_password(user);
  }
  if (step < 5) return cluster.renew_any_certificate(random_);

  SimulatedUser& user = sample_user();
  if (step < 6) return cluster.distrust(user);
  if (step < 7) return delete_password(user);
  if (step < 12) return change_password(user);
  // The first ACL is never granted.
  change_acl(user, user.acls[1 + random_.below(user.acls.size() - 1)]);
}

// If an earlier password change got no response, this does nothing, because that request may still
// arrive.
void AccessLoad::change_password(SimulatedUser& user) {
  checkers::Right* const old = user.passwords.empty() ? nullptr : &user.passwords.back().right;
  if (old != nullptr && !is_held(*old)) return;

  const std::string name = "password " + std::to_string(user.passwords.size()) + " of " + user.name;
  SimulatedUser::Password& password =
      user.passwords.emplace_back(SimulatedUser::Password{name, {name, {state_.now()}}});
  if (old != nullptr) old->revocation.invoked = state_.now();
  const bool done = client::UserAdmin(admin_, env_.secrets)
                        .set_password({user.name}, password.text, deadline())
                        .has_value();
  acknowledge(password.right.grant, done);
  if (old != nullptr) acknowledge(old->revocation, done);
}

void AccessLoad::delete_password(SimulatedUser& user) {
  checkers::Right& right = user.passwords.back().right;
  if (!is_held(right)) return;
  right.revocation.invoked = state_.now();
  acknowledge(right.revocation, client::UserAdmin(admin_, env_.secrets)
                                    .remove(user.name, sasl::Mechanism::scram_sha_256, deadline())
                                    .has_value());
}

/// Grants or revokes the right. A revocation either deletes the right's ACL or adds an ACL that
/// denies the right.
void AccessLoad::change_acl(SimulatedUser& user, SimulatedUser::Acl& acl) {
  acl::Binding binding{
      .name = user.name, .principal = "User:" + user.name, .host = "*", .operation = acl.operation};
  checkers::Right& right = acl.right;
  if (right.grant.invoked == no_deadline) {
    right.grant.invoked = state_.now();
    return acknowledge(right.grant, admin_.create_acls({binding}, deadline()).has_value());
  }

  if (right.grant.acknowledged == no_deadline || right.revocation.acknowledged != no_deadline)
    return;
  right.revocation.invoked = std::min(right.revocation.invoked, state_.now());
  binding.permission = acl::Permission::deny;
  const bool done = random_.below(2) == 0
                        ? admin_.create_acls({binding}, deadline()).has_value()
                        : admin_
                              .delete_acls({{.name = user.name,
                                             .operation = acl.operation,
                                             .permission = acl::Permission::allow}},
                                           deadline())
                              .has_value();
  acknowledge(right.revocation, done);
}

void AccessLoad::try_access() {
  if (state_.security->users().empty()) return;
  const SimulatedUser& user = sample_user();
  const std::vector<std::string> brokers = broker_names(state_.scenario);
  const std::string& broker = brokers[random_.below(brokers.size())];
  if (random_.below(8) == 0) {
    log_in(user, user.passwords[random_.below(user.passwords.size())], broker);
  } else {
    try_acl(user, user.acls[random_.below(user.acls.size())], broker);
  }
}

/// Returns: nullptr if there is no connection, for whatever reason.
std::unique_ptr<client::Connection> AccessLoad::log_in(const SimulatedUser& user,
                                                       const SimulatedUser::Password& password,
                                                       const std::string& broker) {
  SecureCluster& cluster = *state_.security;
  std::shared_ptr<client::ClientSecurity>& security = by_password_[password.text];
  if (security == nullptr)
    security = std::make_shared<client::ClientSecurity>(
        cluster.credentials(user.name, password.text, user.identity));

  const Time started = cluster.servers.last_start(server_id(broker));
  const Time known_until = cluster.servers.known_until(server_id(broker));
  client::ClientResult<std::unique_ptr<client::Connection>> opened = client::Connection::open(
      env_, connections_, {broker, broker_port},
      {.client_id = node_, .request_timeout = state_.own_timeout(), .security = security},
      deadline());

  // A refused certificate looks much like a broken connection, so only accepted certificates are
  // checked.
  if (!opened && opened.error().code != ErrorCode::sasl_authentication_failed) return nullptr;
  check(user.trusted, broker, started, true);
  check(password.right, broker, known_until, opened.has_value());
  if (!opened) return nullptr;
  cluster.servers.honoured(server_id(broker), password.right);
  return *std::move(opened);
}

// Connections are reused, because a broker may cache its authorization decisions per connection.
void AccessLoad::try_acl(const SimulatedUser& user, const SimulatedUser::Acl& acl,
                         const std::string& broker) {
  std::unique_ptr<client::Connection>& connection = kept_[{user.name, broker}];
  if (connection == nullptr || !connection->usable())
    connection = log_in(user, user.passwords.back(), broker);
  if (connection == nullptr) return;

  checkers::ServerKnowledge& servers = state_.security->servers;
  const Time invoked = state_.now();
  const Time known_until = servers.known_until(server_id(broker));
  const client::ClientResult<ErrorCode> code =
      ask_for(*connection, acl.operation, user.name, deadline());

  if (!code) return state_.check_error(node_, code.error());
  if (*code == ErrorCode::topic_authorization_failed)
    return check(acl.right, broker, known_until, false);
  if (*code != ErrorCode::none && *code != ErrorCode::unknown_topic_or_partition) return;
  // The controller authorizes a forwarded request again, and the controller knows all changes.
  check(acl.right, broker, acl.operation == acl::Operation::create ? invoked : known_until, true);
  servers.honoured(server_id(broker), acl.right);
}

void AccessLoad::check(const checkers::Right& right, const std::string& broker, Time known_until,
                       bool passed) {
  ++(passed ? state_.security->attempts_passed : state_.security->attempts_refused);
  state_.report(rule_sets::accesses,
                check_access(right, {server_id(broker), known_until, state_.now(), passed}));
}

}  // namespace faultline::harness
