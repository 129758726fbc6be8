#include "harness/systems/kafka/odd/odd_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "broker/client/coordinator.h"
#include "harness/systems/kafka/scripts/messages.h"
#include "harness/systems/kafka/scripts/routing.h"
#include "runtime/sync.h"

namespace faultline::harness::odd {
namespace {

using client::ClientResult;
using protocol::ApiKey;
using script::Value;

constexpr TracePoint odd_request_point{"odd.request", TraceLevel::info};

constexpr const char* closed_symptom = "closed";
constexpr int requests_per_round = 60;
// A rebalance may wait for the session of a member, which is at most this long (plausible.cc).
constexpr Duration rebalance_time_max = 7s;

/// A kind of group, and the requests whose first forms make one.
struct GroupKind {
  std::string_view name;
  std::vector<ApiKey> requests;
};

const GroupKind& sample_group_kind(RandomStream& random) {
  using enum ApiKey;
  static const std::array<GroupKind, 6> kinds{{
      {"a classic group", {join_group, sync_group, offset_commit}},
      {"a consumer group", {consumer_group_heartbeat, offset_commit}},
      {"a classic group that a new consumer has joined",
       {join_group, sync_group, consumer_group_heartbeat}},
      {"a consumer group that a classic member has joined", {consumer_group_heartbeat, join_group}},
      {"a share group", {alter_share_group_offsets, share_group_heartbeat, share_fetch}},
      {"no group", {}},
  }};
  return random.pick(std::span<const GroupKind>(kinds));
}

std::size_t count_fields(const codec::WireType& type) {
  if (type.element != nullptr) return count_fields(*type.element);
  std::size_t count = 0;
  for (const codec::Field& field : type.fields)
    count += field.tag < codec::own_tags ? 1 + count_fields(*field.type) : 0;
  return count;
}

// Each field is about as likely as any other, but the effect of a coordinator's request also
// depends on the state of the group or the transaction.
const protocol::ApiInfo& sample_api(RandomStream& random) {
  static const auto weighted = [] {
    std::vector<const protocol::ApiInfo*> all;
    for (const protocol::ApiInfo& api : protocol::apis) {
      if (last_client_version(api) < 0) continue;
      const std::size_t weight = recipient_of(api.key) == Recipient::any_broker ? 2 : 3;
      all.insert(all.end(), weight * count_fields(protocol::request_of(api.key).type), &api);
    }
    return all;
  }();
  return *weighted[random.below(weighted.size())];
}

// Returns the first text of a field with this name, at any depth.
std::string first_text(const Value& value, std::string_view field) {
  if (value.name == field) return value.text;
  for (const Value& item : value.items) {
    if (std::string text = first_text(item, field); !text.empty()) return text;
  }
  return {};
}

bool has_error(const Value& response, std::string_view error) {
  return std::ranges::contains(response.find("errors")->items, error, &Value::text);
}

/// Keeps the later requests plausible.
void learn(script::Variables& variables, const Request& request, const Value& response) {
  const auto take = [&](const char* variable, std::string_view field) {
    if (const std::string text = response.text_of(field); !text.empty()) variables[variable] = text;
  };
  const auto next_after = [&](std::string_view field) {
    return std::to_string(std::clamp<std::int64_t>(request.fields.number_of(field, 0), -1, 999) +
                          1);
  };
  if (request.fields.text_of("group_id", variables["name"]) != variables["name"]) return;
  if (has_error(response, "MEMBER_ID_REQUIRED")) take("member", "member_id");
  if (request.api == ApiKey::share_fetch || request.api == ApiKey::share_acknowledge) {
    if (response.text_of("error_code") == "NONE")
      variables["share_epoch"] = next_after("share_session_epoch");
  }
  if (!response.find("errors")->items.empty()) return;

  take("member", "member_id");
  take("generation", "generation_id");
  take("generation", "member_epoch");
  if (response.number_of("session_id", 0) != 0) {
    take("fetch_session", "session_id");
    variables["fetch_epoch"] = next_after("session_epoch");
  }
  if (request.fields.text_of("transactional_id") != variables["name"]) return;
  if (response.number_of("producer_id", -1) >= 0) {
    take("producer", "producer_id");
    take("epoch", "producer_epoch");
    variables["sequence"] = "0";
  } else if (request.api == ApiKey::produce) {
    const auto sequence = integer_value<std::int64_t>(variables["sequence"]).value();
    variables["sequence"] =
        std::to_string(sequence + std::ssize(first_text(request.fields, "keys")));
  }
}

class OddRound {
 public:
  OddRound(Env& env, RunState& state, const std::string& node, client::Admin& admin,
           RandomStream& random, Ledger& ledger)
      : env_(env),
        state_(state),
        node_(node),
        admin_(admin),
        random_(random),
        ledger_(ledger),
        name_(ledger.new_name()),
        group_(sample_group_kind(random)),
        broker_(sample_of(broker_names(state.scenario))),
        variables_(first_variables(name_, state.id_of(broker_))),
        tasks_(env.tasks) {
    variables_["replicas"] = std::to_string(replication_of(state.scenario, Topic()));
  }

  ClientResult<> run() {
    TRY(set_up());
    if (may_deny() && random_.chance({1, 8})) TRY(deny());
    for (int i = 0; i < requests_per_round && !state_.stopping; ++i) TRY(send_odd_request());
    return {};
  }

  /// The brokers may have created a topic for each name that a request has mentioned.
  ClientResult<> clean_up() {
    TRY(restore_rights(env_, state_, node_, admin_, ledger_));
    for (const char* const topic : {"name", "other", "unknown"})
      static_cast<void>(admin_.delete_topic(variables_[topic], soon()));
    return {};
  }

 private:
  /// Both members are empty if the request needs no response, or if a fault explains why none came.
  struct Outcome {
    std::optional<Value> response{};
    std::optional<Failure> failure{};
  };

  Time soon() const { return after(env_.clock.now(), state_.attempt_timeout()); }
  std::string sample_of(const std::vector<std::string>& names) {
    return names[random_.below(names.size())];
  }

  // --- the round ---

  ClientResult<> set_up() {
    using enum ApiKey;
    TRY(send_first_form(create_topics));
    variables_["new_topic"] = variables_["other"];
    const client::Leader leader = TRY(admin_.cluster().leader({name_, 0}, soon()));
    variables_["topic_id"] = to_string(leader.topic_id);
    servers_[Recipient::leader] = state_.node_of(leader.broker);
    for (const auto& [recipient, kind] :
         {std::pair(Recipient::group_coordinator, client::CoordinatorKind::group),
          std::pair(Recipient::transaction_coordinator, client::CoordinatorKind::transaction)}) {
      client::Coordinator coordinator(admin_.cluster(), kind, name_);
      const Time deadline = soon();
      const auto id =
          admin_.cluster().retrying(deadline, [&] { return coordinator.find(deadline); });
      if (!id && id.error().is_transport() && !is_unlisted(id.error())) return id.error();
      if (id) servers_[recipient] = state_.node_of(*id);
    }

    TRY(send_first_form(produce));
    for (const ApiKey api : group_.requests) TRY(send_first_form(api));
    for (const ApiKey api : {init_producer_id, add_partitions_to_txn, add_offsets_to_txn})
      TRY(send_first_form(api));
    return {};
  }

  // The round goes on after a refusal, because requests about missing things are of interest too.
  ClientResult<> send_first_form(ApiKey api) {
    const Endpoint server = broker_for(api);
    // In later versions, a member needs two requests to join.
    const protocol::Version wanted = api == ApiKey::join_group
                                         ? protocol::Version{3}
                                         : last_client_version(protocol::api_info(api));
    const ClientResult<protocol::Version> version =
        TRY(connection_to(server))->version_of(api, wanted);
    if (!version) return {};
    const Request request = plausible_request(api, *version, variables_, nullptr);
    for (const Time give_up = soon(); env_.clock.now() < give_up;) {
      const Outcome outcome = TRY(send(request, server));
      if (outcome.failure) note(request, {}, *outcome.failure, server);
      if (!outcome.response || !has_transient_error(*outcome.response)) break;
      TRY(sleep_until(after(env_.clock.now(), 50ms)));
    }
    return {};
  }

  // Without logins all clients have one principal, and other admins need their rights.
  bool may_deny() const {
    const auto is_odd = [](const Admin& admin) {
      return admin.actions == std::vector{AdminAction::odd_requests};
    };
    return ledger_.denial().node.empty() &&
           state_.spec.cluster.config.contains("authorizer.class.name") &&
           state_.spec.actions.empty() && std::ranges::all_of(state_.spec.admins, is_odd);
  }

  // A broker builds a refusal from the request, with other code than a result.
  ClientResult<> deny() {
    using acl::Operation;
    using acl::ResourceType;
    const auto binding = [&](ResourceType type, Operation operation) {
      const bool is_cluster = type == ResourceType::cluster;
      return acl::Binding{type,
                          is_cluster ? std::string(acl::cluster_name) : name_,
                          is_cluster ? acl::PatternType::literal : acl::PatternType::prefixed,
                          std::string(acl::all_users),
                          std::string(acl::wildcard),
                          operation,
                          acl::Permission::deny};
    };
    // A resource with any ACL is closed to all others.
    acl::Binding rest = binding(ResourceType::cluster, Operation::all);
    rest.permission = acl::Permission::allow;

    std::vector<acl::Binding> bindings{rest};
    for (const ResourceType type :
         {ResourceType::topic, ResourceType::group, ResourceType::transactional_id})
      bindings.push_back(binding(type, Operation::all));
    for (const Operation operation : {Operation::describe, Operation::describe_configs,
                                      Operation::alter_configs, Operation::create})
      bindings.push_back(binding(ResourceType::cluster, operation));

    // The denials must never be in force without `rest`, even if their request arrives late.
    ledger_.denial() = {node_, bindings};
    TRY(admin_.create_acls({rest}, soon()));
    TRY(admin_.create_acls(bindings, soon()));
    is_denied_ = true;
    return {};
  }

  const char* rights() const {
    if (is_denied_) return ", without rights,";
    return ledger_.denial().node.empty() ? "" : ", perhaps without rights on the cluster,";
  }

  ClientResult<> send_odd_request() {
    const protocol::ApiInfo& api = sample_api(random_);
    const Endpoint server = sample_server(api.key);
    const protocol::Version last = last_client_version(api);
    const auto wanted = static_cast<protocol::Version>(
        random_.chance({1, 3}) ? last : random_.between(std::int64_t{api.min_version}, last));
    const ClientResult<protocol::Version> version =
        TRY(connection_to(server))->version_of(api.key, wanted);
    if (!version) return {};

    const Request plausible = plausible_request(api.key, *version, variables_, &random_);
    std::vector<Oddity> oddities = sample_oddities(oddities_of(plausible, variables_), random_);
    std::erase_if(oddities, [&](const Oddity& one) { return ledger_.is_known(api.key, one); });
    const std::optional<Failure> failure = TRY(failure_of(plausible, oddities, server));
    if (!failure) return {};

    std::vector<std::span<const Oddity>> fewer;
    if (!oddities.empty()) fewer.emplace_back();
    for (std::size_t i = 0; i < oddities.size() && oddities.size() > 1; ++i)
      fewer.emplace_back(&oddities[i], 1);
    for (const std::span<const Oddity> some : fewer) {
      const auto again = failure_of(plausible, some, server);
      if (!again || !*again || (*again)->symptom != failure->symptom) continue;
      note(plausible, some, **again, server);
      return {};
    }
    note(plausible, oddities, *failure, server);
    return {};
  }

  ClientResult<std::optional<Failure>> failure_of(const Request& plausible,
                                                  std::span<const Oddity> oddities,
                                                  const Endpoint& server) {
    const Request request = with_oddities(plausible, oddities);
    // The monitors would take a new topic of the same name for one that has lost its records.
    const bool may_recreate = may_have_deleted_topic_ && request.api == ApiKey::metadata &&
                              request.fields.text_of("allow_auto_topic_creation") != "false";
    if (state_.stopping || may_recreate ||
        !is_harmless(request, name_, state_.traits.is_sole_broker))
      return std::optional<Failure>();
    may_have_deleted_topic_ = may_have_deleted_topic_ || request.api == ApiKey::delete_topics;
    return TRY(send(request, server)).failure;
  }

  void note(const Request& plausible, std::span<const Oddity> oddities, const Failure& failure,
            const Endpoint& server) {
    const bool is_of_group = recipient_of(plausible.api) == Recipient::group_coordinator;
    ledger_.add(
        with_oddities(plausible, oddities), oddities, failure,
        fmt::format("{}{}{} sent to {}", node_, rights(),
                    is_of_group ? fmt::format(" (with {})", group_.name) : "", to_string(server)),
        state_.run.since_begin(state_.now()));
  }

  // --- the wire ---

  Endpoint broker_for(ApiKey api) const {
    const auto found = servers_.find(recipient_of(api));
    return {found == servers_.end() ? broker_ : found->second, broker_port};
  }

  // An admin client may also ask a controller (KIP-919), which lacks the checks of a broker.
  Endpoint sample_server(ApiKey api) {
    const bool may_ask = recipient_of(api) == Recipient::any_broker && has_controller_;
    if (!may_ask || !random_.chance({1, 3})) return broker_for(api);
    if (controller_.host.empty()) controller_.host = sample_of(voter_names(state_.scenario));
    const ClientResult<client::Connection*> connection = connection_to(controller_);
    has_controller_ = connection.has_value();
    return connection && (*connection)->version_of(api) ? controller_ : broker_for(api);
  }

  ClientResult<client::Connection*> connection_to(const Endpoint& server) {
    if (const std::uint64_t count = state_.view->stability().disturbances;
        std::exchange(disturbances_, count) != count)
      connections_.clear();
    std::unique_ptr<client::Connection>& kept = connections_[to_string(server)];
    if (kept == nullptr || !kept->usable()) {
      kept = TRY(client::Connection::open(env_, tasks_, server,
                                          admin_.cluster().config().connection, soon()));
    }
    return kept.get();
  }

  ClientResult<Value> call(const Request& request, const Endpoint& server, Duration timeout) {
    const protocol::AnyMessage& kind = protocol::request_of(request.api);
    const protocol::AnyMessage::Object message =
        message_of(kind, request.fields, to_unix_ms(env_.clock.wall_now())).value();
    const Slice body =
        TRY(TRY(connection_to(server))
                ->call(request.api, request.version, kind.type, message.get(),
                       {.deadline = after(env_.clock.now(), timeout), .broker_may_wait = timeout}));
    codec::Reader reader(body);
    const protocol::AnyMessage& response = protocol::response_of(request.api);
    const Result<protocol::AnyMessage::Object> decoded = response.decode(reader, request.version);
    if (!decoded)
      return client::ClientError(Error(Errc::malformed, to_string(decoded.error())))
          .indefinite_if(true);
    return value_of(response, *decoded, request.version);
  }

  /// Errors: the request was not sent.
  ClientResult<Outcome> send(const Request& request, const Endpoint& server) {
    Outcome outcome = TRY(send_once(request, server));
    if (!outcome.failure || outcome.response) return outcome;
    // The cause may be older than the request: a broker may close the connection after its last
    // response, or at the end of an orderly stop. So a new connection decides.
    const bool had_faults = state_.run.faults_begun() > 0;
    if (!had_faults && outcome.failure->symptom != closed_symptom) return outcome;
    ClientResult<Outcome> again = send_once(request, server);
    if (again || state_.run.faults_begun() > 0) return again;
    return Outcome{
        .failure = {{"server gone",
                     "was in flight when its server went away, perhaps beside others", true}}};
  }

  ClientResult<Outcome> send_once(const Request& request, const Endpoint& server) {
    using enum ApiKey;
    const bool needs_response = request.fields.text_of("acks") != "0";
    const bool rebalances = request.api == join_group || request.api == sync_group;
    const Duration timeout =
        needs_response ? 4 * state_.own_timeout() + (rebalances ? rebalance_time_max : 0s) : 50ms;
    const bool was_healthy = state_.view->stability().is_healthy;
    const std::uint64_t faults = state_.run.faults_begun();

    const std::string line = to_string(request);
    env_.trace.emit(odd_request_point, {{"to", to_string(server)}, {"request", line}});
    const ClientResult<Value> response = call(request, server, timeout);
    if (!response) connections_.erase(to_string(server));

    if (!response && (response.error().definite || response.error().is_cancelled()))
      return response.error();
    if (!needs_response) return Outcome{};
    if (response) {
      ledger_.count_checked_request();
      learn(variables_, request, *response);
      return Outcome{*response, failure_in(*response)};
    }

    const Error& error = response.error().transport;
    const bool is_explained =
        error != Errc::malformed && (!was_healthy || state_.run.faults_begun() != faults);
    if (state_.run.skips(is_explained, "odd requests that a fault has left without a response"))
      return Outcome{};
    ledger_.count_checked_request();
    if (error == Errc::malformed)
      return Outcome{.failure = {{"unreadable", "got an unreadable response: " + error.detail}}};
    if (error == Errc::timed_out)
      return Outcome{
          .failure = {{"silence", fmt::format("got no response in {} s", timeout / 1s)}}};
    return Outcome{.failure = {{closed_symptom, "got no response, and its connection was closed"}}};
  }

  static std::optional<Failure> failure_in(const Value& response) {
    const std::string error = "UNKNOWN_SERVER_ERROR";
    if (!has_error(response, error)) return std::nullopt;
    const std::string message = first_text(response, "error_message");
    return Failure{
        error, message.empty() ? "got " + error : fmt::format("got {} with {:?}", error, message)};
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const std::string& node_;
  client::Admin& admin_;
  RandomStream& random_;
  Ledger& ledger_;
  const std::string name_;
  const GroupKind& group_;
  const std::string broker_;  // It gets the requests that are for any broker.
  // These members change, and exist only in memory.
  script::Variables variables_;
  std::map<Recipient, std::string> servers_;
  Endpoint controller_{"", controller_port};
  bool has_controller_ = state_.traits.asks_controllers;  // Until it has refused a connection.
  bool is_denied_ = false;
  bool may_have_deleted_topic_ = false;
  std::uint64_t disturbances_ = 0;  // The count when the connections were opened.
  TaskGroup tasks_;
  std::map<std::string, std::unique_ptr<client::Connection>> connections_;  // By endpoint.
};

}  // namespace

ClientResult<> play_round(Env& env, RunState& state, const std::string& node, client::Admin& admin,
                          RandomStream& random, Ledger& ledger) {
  OddRound round(env, state, node, admin, random, ledger);
  ClientResult<> outcome = round.run();
  TRY(round.clean_up());
  return outcome;
}

ClientResult<> restore_rights(Env& env, RunState& state, const std::string& node,
                              client::Admin& admin, Ledger& ledger) {
  if (ledger.denial().node != node) return {};
  std::vector<acl::Filter> all;
  for (const acl::Binding& one : ledger.denial().bindings)
    all.push_back({one.resource_type, one.name, one.pattern_type, one.principal, one.host,
                   one.operation, one.permission});
  std::vector<acl::Filter> denials = all;
  std::erase_if(denials, [](const auto& one) { return one.permission != acl::Permission::deny; });

  // The denials go first, because they alone would close the cluster to everybody.
  for (const std::vector<acl::Filter>& filters : {denials, all}) {
    for (;;) {
      const auto deleted =
          admin.delete_acls(filters, after(env.clock.now(), state.attempt_timeout()));
      if (deleted) break;
      if (!deleted.error().retriable()) return deleted.error();
      TRY(sleep_until(after(env.clock.now(), 50ms)));
    }
  }
  ledger.denial() = {};
  return {};
}

}  // namespace faultline::harness::odd
