#include "cli/node/broker_registry.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "broker/node/format.h"
#include "broker/server/run_container.h"
#include "zookeeper/client/connect_string.h"

namespace faultline::cli {
namespace {

using ZnodeError = zookeeper::ErrorCode;
using ZnodeOperation = zookeeper::OpCode;

constexpr TracePoint waits_for_zookeeper{"node.waits_for_zookeeper", TraceLevel::warning};

constexpr const char* roster_path = "/faultline-brokers";
constexpr const char* broker_ids_path = "/brokers/ids";
constexpr Duration registry_session_timeout = 6s;
constexpr Duration registry_call_timeout = 3s;
constexpr Duration registry_retry_pause = 100ms;
constexpr Duration registry_read_interval = 1s;
constexpr Duration registry_warning_interval = 15s;

Error registry_refusal(const std::string& why) {
  return {Errc::invalid_argument, "zookeeper.connect: " + why};
}

}  // namespace

Result<> BrokerRegistry::enter() {
  Time warning_due = after(env_.clock.now(), registry_call_timeout);
  for (;;) {
    Result<> registered = register_once();
    if (registered || registered.error() == Errc::invalid_argument) return registered;
    TRY(sleep_until(after(env_.clock.now(), registry_retry_pause)));
    if (env_.clock.now() < warning_due) continue;
    env_.trace.emit(waits_for_zookeeper, {{"why", to_string(registered.error())}});
    warning_due = after(env_.clock.now(), registry_warning_interval);
  }
}

Result<> BrokerRegistry::keep() {
  for (;;) {
    TRY(sleep_until(after(env_.clock.now(), registry_read_interval)));
    TRY(enter());
  }
}

void BrokerRegistry::leave() {
  if (client_ != nullptr && client_->is_connected())
    static_cast<void>(call({.code = ZnodeOperation::close}, ZnodeError::ok));
}

BrokerConfig BrokerRegistry::completed(BrokerConfig config) const {
  config.node_id = identity_->node_id;
  config.cluster_id = roster_.cluster_id;
  config.process_roles = "broker,controller";
  config.controller_listeners =
      to_string(Endpoint{bound_host_, roster_.find(config.node_id)->quorum_address.port});
  std::vector<std::string> listed;
  for (const auto& [id, address] : roster_.voters())
    listed.push_back(fmt::format("{}@{}", id, to_string(address)));
  config.controller_quorum_bootstrap_servers = fmt::format("{}", fmt::join(listed, ","));
  return config;
}

Result<> BrokerRegistry::open_session() {
  const Result<zookeeper::ConnectString> named =
      zookeeper::parse_connect_string(config_.zookeeper_connect);
  if (!named) return registry_refusal(named.error().detail);
  chroot_ = named->chroot;
  id_taken_since_.reset();
  client_ = std::make_unique<zookeeper::Client>(
      env_,
      zookeeper::ClientConfig{.servers = named->servers,
                              .session_timeout = registry_session_timeout,
                              .backoff = registry_retry_pause},
      env_.random.stream("zookeeper"));
  return {};
}

/// A lost connection ends the session here. A ZooKeeper that has come back empty would never accept
/// it again, because the client has seen a later transaction.
Result<zookeeper::Response> BrokerRegistry::call(zookeeper::Operation operation,
                                                 ZnodeError allowed) {
  if (operation.code == ZnodeOperation::create) operation.acl = zookeeper::open_acl();
  zookeeper::Response response =
      client_->call(operation, after(env_.clock.now(), registry_call_timeout));
  if (response.error == ZnodeError::ok || response.error == allowed) return response;
  if (response.error != ZnodeError::connection_loss &&
      response.error != ZnodeError::session_expired)
    return registry_refusal(fmt::format("{}: {}", operation.path, to_string(response.error)));
  Error lost(Errc::closed, "no session: " + to_string(client_->last_error()));
  client_.reset();
  return lost;
}

Result<> BrokerRegistry::create_parents() {
  const std::string path = chroot_ + broker_ids_path + "/";
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
    TRY(call({.code = ZnodeOperation::create, .path = path.substr(0, end)},
             ZnodeError::node_exists));
  return {};
}

Result<std::set<std::int32_t>> BrokerRegistry::running_ids() {
  const zookeeper::Response listed =
      TRY(call({.code = ZnodeOperation::get_children, .path = chroot_ + broker_ids_path},
               ZnodeError::no_node));
  std::set<std::int32_t> ids;
  for (const std::string& name : listed.names)
    ids.insert(integer_value<std::int32_t>(name).value_or(-1));
  return ids;
}

/// The settings have no port for the quorum, so the broker takes a free one, and keeps it. That
/// port is not published, so an advertised host of another machine is of no use.
Result<Endpoint> BrokerRegistry::choose_quorum_address(const founding::Roster& roster,
                                                       std::int32_t id) {
  if (const auto* const running = roster_.find(id)) return running->quorum_address;
  const std::vector<ListenerConfig> listeners = TRY(client_listeners(config_));
  const ListenerConfig& first = listeners.front();
  bound_host_ = first.bound.host;
  const bool is_own_host = env_.network.listen({first.advertised.host, 0}).has_value();
  const std::string host = is_own_host ? first.advertised.host : config_.host_name;
  if (const auto* const known = roster.find(id)) return Endpoint{host, known->quorum_address.port};

  // Brokers that share a machine have different ports, and so try different ones here.
  constexpr int ports_begin = 12'000, ports = 1'000;
  for (int i = 0; i < ports; ++i) {
    Endpoint address{host,
                     static_cast<std::uint16_t>(ports_begin + (first.bound.port + i) % ports)};
    const bool is_taken =
        std::ranges::count(roster.brokers, address, &founding::Roster::Entry::quorum_address) > 0 ||
        std::ranges::any_of(listeners,
                            [&](const auto& own) { return own.bound.port == address.port; });
    if (!is_taken && env_.network.listen({bound_host_, address.port})) return address;
  }
  return Error(Errc::address_in_use, "cannot listen on " + bound_host_);
}

/// The znode of a killed process goes with its session. One that stays is of another process.
Result<> BrokerRegistry::claim_id(const founding::Roster::Entry& own) {
  const std::string path = fmt::format("{}{}/{}", chroot_, broker_ids_path, own.id);
  const zookeeper::Response present =
      TRY(call({.code = ZnodeOperation::exists, .path = path}, ZnodeError::no_node));
  if (present.error == ZnodeError::ok) {
    if (present.stat.ephemeral_owner == client_->session()) return {};
    if (!id_taken_since_) id_taken_since_ = env_.clock.now();
    if (env_.clock.now() - *id_taken_since_ > 2 * client_->timeout())
      return registry_refusal(fmt::format(
          "a running broker has the id {}: give each broker its own broker.id", own.id));
    return Error(Errc::already_exists, path + " belongs to another session");
  }

  TRY(create_parents());
  const std::string address = fmt::format(R"({{"version":1,"host":"{}","port":{},"jmx_port":-1}})",
                                          own.advertised.host, own.advertised.port);
  const zookeeper::Response created = TRY(call({.code = ZnodeOperation::create,
                                                .path = path,
                                                .data = Slice::copy_of(address),
                                                .mode = zookeeper::CreateMode::ephemeral},
                                               ZnodeError::node_exists));
  return created.error == ZnodeError::ok ? Result<>() : Error(Errc::already_exists, path);
}

Result<founding::Roster> BrokerRegistry::with_this_broker(founding::Roster roster) {
  // As in Kafka, the settings do not choose the id. Only a random one tells two clusters apart.
  if (roster.cluster_id.empty()) {
    RandomStream ids = env_.random.stream("cluster id");
    roster.cluster_id = identity_ ? identity_->cluster_id : to_string(sample_id(ids));
    roster.created_ms = to_unix_ms(env_.clock.wall_now());
  }
  if (identity_ && identity_->cluster_id != roster.cluster_id) {
    return registry_refusal(
        fmt::format("the brokers there are cluster {}, but this one has the data of cluster {}. "
                    "Give each cluster its own ZooKeeper or chroot",
                    roster.cluster_id, identity_->cluster_id));
  }
  if (identity_ && identity_->node_id != config_.node_id)
    return Error(Errc::invalid_argument,
                 fmt::format("the data directory belongs to node {}, this is node {}",
                             identity_->node_id, config_.node_id));

  const Endpoint advertised = TRY(client_listeners(config_)).front().advertised;
  std::int32_t id = config_.node_id;
  if (config_.generates_node_id) id = roster.generated_id(advertised, TRY(running_ids()));
  const founding::Roster::Entry own{id, TRY(choose_quorum_address(roster, id)), advertised};
  roster.put(own);
  if (roster.brokers.front().id != id) TRY(key_among_nodes(config_));
  TRY(claim_id(own));
  config_.node_id = id;
  config_.generates_node_id = false;
  return roster;
}

Result<> BrokerRegistry::register_once() {
  if (client_ == nullptr) TRY(open_session());
  const std::string controller = chroot_ + "/controller";
  if (roster_.brokers.empty() &&
      TRY(call({.code = ZnodeOperation::exists, .path = controller}, ZnodeError::no_node)).error ==
          ZnodeError::ok)
    return registry_refusal(
        controller +
        " exists, so Apache Kafka runs on this ZooKeeper. Change the image of all its brokers");

  const std::string path = chroot_ + roster_path;
  const zookeeper::Response read =
      TRY(call({.code = ZnodeOperation::get_data, .path = path}, ZnodeError::no_node));
  const Result<founding::Roster> listed =
      founding::decode_roster(as_text(read.data.value_or(Slice())));
  if (!listed) return registry_refusal(path + ": " + listed.error().detail);
  // A running broker gives an emptied ZooKeeper the whole list back, so that the voters stay.
  // If an empty broker has begun a cluster there meanwhile, the younger cluster yields.
  const bool is_new = read.error == ZnodeError::no_node;
  const bool is_older = !roster_.brokers.empty() && listed->cluster_id != roster_.cluster_id &&
                        roster_.created_ms < listed->created_ms;
  const founding::Roster roster = TRY(with_this_broker(is_new || is_older ? roster_ : *listed));

  if (roster != *listed) {
    const zookeeper::Response written =
        TRY(call({.code = is_new ? ZnodeOperation::create : ZnodeOperation::set_data,
                  .path = path,
                  .data = Slice::copy_of(encode_roster(roster)),
                  .version = read.stat.version},
                 is_new ? ZnodeError::node_exists : ZnodeError::bad_version));
    if (written.error != ZnodeError::ok)
      return Error(Errc::already_exists, "another broker has registered meanwhile");
  }
  roster_ = roster;
  identity_ = {config_.node_id, roster.cluster_id};
  return {};
}

}  // namespace faultline::cli
