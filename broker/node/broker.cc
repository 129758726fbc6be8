// A broker learns the metadata as a node of the quorum. A cache that brokers poll from the
// controller would be a second way to learn the same thing, without the quorum's proof.
#include "broker/node/broker.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/sort.h"
#include "broker/config/budgets.h"
#include "broker/config/data_directories.h"
#include "broker/config/effective_config.h"
#include "broker/config/group_config.h"
#include "broker/config/kafka_keys.h"
#include "broker/controller/placement.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/node/clean_shutdown.h"
#include "broker/node/first_users.h"
#include "broker/node/format.h"
#include "broker/protocol/messages/allocate_producer_ids.h"
#include "broker/protocol/messages/alter_partition.h"
#include "broker/replica/cleaner.h"
#include "broker/share/manager.h"
#include "quorum/store/directory_owner.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

constexpr TracePoint retention_failed{"node.retention_failed", TraceLevel::warning};
constexpr TracePoint setting_not_in_force{"node.setting_not_in_force", TraceLevel::warning};
constexpr TracePoint formatted{"node.formatted", TraceLevel::info};
constexpr TracePoint unprotected{"node.unprotected", TraceLevel::warning};

// The number of heartbeats that a leader sends per election timeout. The ratio is the same as in
// Kafka, where followers fetch every 500 ms (KafkaRaftClient) and
// controller.quorum.fetch.timeout.ms is 2000.
constexpr int heartbeats_per_timeout = 4;

// A voter with permission to shut down waits this long for other brokers to get their permission,
// and then for its responses to reach them.
constexpr Duration leaving_brokers_timeout = 1s;
constexpr Duration last_words = 100ms;

// While the disk is full, writes wait for retention.
constexpr Duration full_disk_retention_pause = 1s;

Duration milliseconds(std::int64_t count) { return std::chrono::milliseconds(count); }

HeartbeatTimes heartbeat_times(const BrokerConfig& config) {
  const Duration interval = milliseconds(config.broker_heartbeat_interval_ms);
  return {.interval = interval,
          .timeout = std::max(interval, milliseconds(config.broker_session_timeout_ms) / 2)};
}

void set_limits(LogCommons& logs, const BrokerConfig& config) {
  logs.cached_bytes.max = config.log_cache_bytes;
  logs.unwritten_bytes.max = unwritten_bytes_max(config);
  logs.aborted_transactions.max = aborted_transactions_max(config);
  logs.producers.max = config.max_producers_per_broker;
  logs.segments.max = config.max_segments_per_broker;
  logs.closing_segments.max = config.spare_descriptors;
  logs.read_files_max = static_cast<std::size_t>(config.spare_descriptors);
}

/// Checks that the key of a topic or a group exists. For a broker, checks that a request can delete
/// the key, which it cannot if only the broker's file sets it.
Outcome<> check_config_key(metadata::ConfigScope scope, std::string_view key) {
  if (scope == metadata::ConfigScope::topic) {
    if (topic_config_table().find(key) != nullptr) return {};
    return ApiError(ErrorCode::invalid_config,
                    config_detail::unknown_key(key, topic_config_table().names()).detail);
  }
  if (scope == metadata::ConfigScope::group) {
    if (group_config_table().find(key) != nullptr) return {};
    return ApiError(ErrorCode::invalid_config,
                    config_detail::unknown_key(key, group_config_table().names()).detail);
  }

  const std::optional<KeyClass> known = class_of_broker_key(key);
  if (!known || known->is_dynamic) return {};
  return ApiError(ErrorCode::invalid_request,
                  std::string(key) + " cannot be changed while the broker runs");
}

/// Checks that the settings are valid together. `values` holds all settings that the resource would
/// have.
Outcome<> check_config(const BrokerConfig& own, metadata::ConfigScope scope,
                       const metadata::ConfigValues& values) {
  if (scope == metadata::ConfigScope::group) {
    const Result<GroupConfig> checked = group_config_of(own, values);
    return checked ? Outcome<>() : ApiError(ErrorCode::invalid_config, checked.error().detail);
  }

  // Unknown keys are limited because each broker reads them again after each metadata change.
  constexpr std::size_t unknown_keys_max = 100;
  const bool of_topic = scope == metadata::ConfigScope::topic;
  TopicConfig topic;
  BrokerConfig broker;
  std::size_t unknown_keys = 0;
  for (const auto& [key, value] : values) {
    if (of_topic) TRY(check_config_key(scope, key));
    if (!of_topic && !broker_key_has_effect(key).has_value()) {
      if (++unknown_keys <= unknown_keys_max) continue;
      return ApiError(ErrorCode::invalid_request,
                      "a broker keeps at most 100 settings that it does not know");
    }
    const Result<> set = of_topic ? topic_config_table().set(topic, key, value)
                                  : set_broker_config(broker, key, value);
    if (!set)
      return ApiError(of_topic ? ErrorCode::invalid_config : ErrorCode::invalid_request,
                      set.error().detail);
  }

  if (topic.min_compaction_lag_ms > topic.max_compaction_lag_ms) {
    return ApiError(ErrorCode::invalid_config,
                    "min.compaction.lag.ms is greater than max.compaction.lag.ms");
  }
  return {};
}

}  // namespace

Broker::Broker(Env& env, const BrokerConfig& config)
    : reserve_(env, config.disk_reserve_bytes, milliseconds(config.disk_timeout_ms)),
      disk_(env.disk, reserve_),
      env_{env.clock, env.network, disk_,       env.random, env.tasks,
           env.trace, env.buggify, env.secrets, env.jobs},
      config_(config),
      further_(env, config_),
      in_force_(config),
      loggers_(env.trace),
      meters_(config.metrics_listener.empty() ? nullptr : std::make_unique<Meters>()),
      tasks_(env.tasks) {}

Broker::~Broker() noexcept(false) = default;

Time Broker::disk_deadline() const {
  return after(env_.clock.now(), milliseconds(config_.disk_timeout_ms));
}

Result<std::unique_ptr<Broker>> Broker::open(Env& env, const BrokerConfig& config,
                                             const Event& stop,
                                             const std::vector<FurtherDisk>& further) {
  TRY(config.validate());
  std::unique_ptr<Broker> broker(new Broker(env, config));
  if (config.has_broker_role()) broker->listeners_ = TRY(client_listeners(config));
  TRY(broker->tls_.open());
  if (!config.authorizer_class_name.empty())
    broker->authorizer_.emplace(config.super_users, config.allow_everyone_if_no_acl_found);

  if (config.has_broker_role()) TRY(broker->further_.open(further));
  TRY(broker->open_directory());
  TRY(broker->open_stores(stop, !further.empty()));
  return broker;
}

Result<> Broker::open_stores(const Event& stop, bool has_further_disks) {
  TRY(reserve_.open(log_directories().first().budget, stop));
  log_directories().first().takes_logs = !has_further_disks || first_directory_takes_logs(config_);
  TRY(further_.attach_to(*directory_));

  TRY(join_quorum());
  if (config_.has_broker_role()) {
    TRY(open_replicas());
    TRY(clock_file_.load([this] { return newest_record_time(); }));
  }
  // Nothing has been appended so far, so a start that is refused does not count as a crash.
  previous_epoch_ = TRY(take_clean_shutdown(env_.disk, env_.trace, disk_deadline()));
  reserve_.node_started();
  return {};
}

std::optional<WallTime> Broker::newest_record_time() const {
  std::int64_t newest_ms = -1;
  for (const std::shared_ptr<Partition>& partition : replicas_->partitions()) {
    for (const SegmentPtr& segment : partition->log().segments().all())
      newest_ms = std::max(newest_ms, segment->index.max_timestamp());
  }
  if (newest_ms < 0) return std::nullopt;
  // Producers choose the timestamps.
  return WallTime(milliseconds(std::min(newest_ms, to_unix_ms(env_.clock.wall_now()))));
}

// A node with a new directory becomes the only voter of its own cluster, or joins a cluster as a
// non-voter. The new directory has no record of the votes that the node cast with an earlier
// directory.
Result<> Broker::open_directory() {
  const Duration disk_timeout = milliseconds(config_.disk_timeout_ms);
  TRY(quorum::check_directory_owner(env_.disk, env_.clock, quorum::ServerKind::broker,
                                    disk_timeout));
  Result<std::unique_ptr<DataDirectory>> directory =
      DataDirectory::open(env_, config_.node_id, disk_timeout);
  if (!directory && directory.error() == Errc::not_found) {
    // New metadata would have no topics, and the logs in the other directories would become
    // strays.
    if (config_.is_alone() && further_.any_is_formatted()) {
      return Error(Errc::invalid_argument,
                   "the first data directory is empty, but another one is formatted: mount or "
                   "restore the first");
    }

    RandomStream ids = env_.random.stream("storage ids");
    StorageFormat format;
    format.node_id = config_.node_id;
    format.directory_id = sample_id(ids);
    format.cluster_id = config_.cluster_id;
    if (config_.is_alone()) {
      if (format.cluster_id.empty()) format.cluster_id = to_string(sample_id(ids));
      format.voters = raft::VoterSet({{.key = replica_key(config_.node_id, format.directory_id),
                                       .endpoint = config_.controller_listeners}});
    } else if (format.cluster_id.empty()) {
      return Error(Errc::invalid_argument,
                   "cluster.id: a new data directory must be told which cluster it belongs to");
    }

    TRY(format_storage(env_, format, disk_timeout));
    env_.trace.emit(
        formatted, {{"cluster", format.cluster_id}, {"directory", to_string(format.directory_id)}});
    directory = DataDirectory::open(env_, config_.node_id, disk_timeout);
  }

  directory_ = TRY(std::move(directory));
  if (!directory_->holds_metadata())
    return Error(Errc::invalid_argument,
                 "the first data directory has only logs: name the one with the metadata first");
  log_directories().first().path = data_directories(config_).front();
  if (!config_.cluster_id.empty() && config_.cluster_id != directory_->cluster_id()) {
    return Error(Errc::invalid_argument, "the data directory belongs to cluster " +
                                             directory_->cluster_id() + ", not to " +
                                             config_.cluster_id);
  }

  return check_cluster_key();
}

Result<> Broker::check_cluster_key() const {
  if (!config_.trusts_all_peers()) return {};
  if (!config_.cluster_key && directory_->needs_cluster_key()) {
    return Error(Errc::invalid_argument,
                 "the data directory has no cluster.key; give it that of another node with "
                 "`faultline key install`");
  }
  if (authorizer_) {
    return Error(Errc::invalid_argument,
                 "authorizer.class.name: any peer could speak as a node and pass all ACLs, because "
                 "this node does not require the cluster's key; see `faultline key --help`");
  }
  env_.trace.emit(
      unprotected,
      {{"fix",
        "any peer can speak as a member until a key is required: see `faultline key --help`"}});
  return {};
}

Result<> Broker::join_quorum() {
  quorum::NodeConfig node;
  node.cluster_id = directory_->cluster_id();
  node.self = replica_key(config_.node_id, directory_->directory_id());
  node.key = config_.cluster_key;
  node.dial = tls_.dial_to(controller_listener_name(config_));
  node.io_timeout = milliseconds(config_.disk_timeout_ms);
  node.snapshot_after_bytes =
      static_cast<std::uint64_t>(config_.metadata_log_max_record_bytes_between_snapshots);

  node.raft.election_timeout = milliseconds(config_.controller_quorum_fetch_timeout_ms);
  node.raft.heartbeat_interval = node.raft.election_timeout / heartbeats_per_timeout;
  node.raft.max_append_bytes = static_cast<std::size_t>(config_.controller_quorum_fetch_max_bytes);
  node.raft.snapshot_chunk_bytes =
      std::clamp(node.raft.max_append_bytes, std::size_t{256}, node.raft.snapshot_chunk_bytes);
  node.notices_departures = config_.own.fast_failover;
  node.raft.votes_only = !config_.has_controller_role();

  if (config_.has_broker_role()) node.client_address = listeners_.front().advertised;
  if (config_.has_controller_role() && !config_.is_alone())
    node.listener = TRY(config_.controller_listen_endpoint());
  node.how_to_confirm_move = "run `faultline quorum move NODE --listener HOST:PORT`";

  for (const auto& [id, endpoint] : TRY(config_.bootstrap_servers())) {
    node.bootstrap[raft::NodeId(id)] = endpoint;
    node.raft.bootstrap.push_back(raft::NodeId(id));
  }

  Result<std::unique_ptr<quorum::Node>> opened =
      quorum::Node::open(env_, std::move(node), metadata_);
  if (!opened && opened.error() == Errc::not_found) {
    return Error(Errc::incomplete,
                 "the data directory is formatted, but what its node has voted and its metadata "
                 "are not there: " +
                     opened.error().detail + "; restore it, or start on a new directory");
  }
  quorum_ = TRY(std::move(opened));

  if (config_.has_controller_role()) {
    controller::ControllerConfig controller = controller_config();
    controller.first_users = read_first_users(env_, milliseconds(config_.disk_timeout_ms));
    TRY(add_first_users(controller.first_users, config_.first_passwords, env_.secrets));
    service_ = std::make_unique<control::ControllerService>(env_, *quorum_, metadata_,
                                                            std::move(controller), authorizer());
  }

  client::ConnectionConfig connections;
  connections.client_id = "broker-" + std::to_string(config_.node_id);
  connections.request_timeout = milliseconds(config_.broker_session_timeout_ms);
  connections.setup_timeout = heartbeat_times(config_).timeout;
  connections.history = [this] { return quorum_->introduction(); };
  channel_ = std::make_unique<control::ControllerChannel>(env_, *quorum_, metadata_, service_.get(),
                                                          connections);
  return {};
}

controller::ControllerConfig Broker::controller_config() const {
  controller::ControllerConfig config;
  config.cluster_id = directory_->cluster_id();

  // A broker's session must survive any pause that is shorter than the setting. The pause may begin
  // just before a heartbeat is due, and the heartbeat then still needs time to arrive.
  config.session_timeout = milliseconds(config_.broker_session_timeout_ms);
  if (config_.own.fast_failover)
    config.session_timeout += heartbeat_times(config_).interval * 3 / 2;
  config.fast_failover = config_.own.fast_failover;
  config.eligible_leaders = config_.own.eligible_leaders;
  config.compares_logs = config_.own.compares_logs;
  config.leader_balance_interval =
      std::chrono::seconds(config_.leader_imbalance_check_interval_seconds);
  config.leader_balance = config_.auto_leader_rebalance_enable;

  config.default_partitions = config_.num_partitions;
  config.default_replication = config_.default_replication_factor;
  config.offsets_replication = config_.offsets_topic_replication_factor;
  config.transactions_replication = config_.transaction_state_log_replication_factor;
  config.is_alone = config_.is_alone();
  config.default_min_insync_replicas = config_.topic_defaults.min_insync_replicas;
  config.default_unclean_election = config_.topic_defaults.unclean_leader_election_enable;
  config.default_flush_messages = config_.topic_defaults.flush_messages;

  config.producer_id_secret = config_.producer_id_secret;
  config.limits = {.partitions = config_.max_partitions,
                   .partitions_per_broker = config_.max_partitions_per_broker,
                   .config_value_bytes = static_cast<std::size_t>(config_.max_config_value_bytes),
                   .acls = static_cast<std::size_t>(config_.max_acls)};
  config.features = metadata::supported_features(config_.metadata_version_max);
  config.check_config = std::bind_front(check_config, std::cref(config_));
  config.check_config_key = check_config_key;
  return config;
}

Result<> Broker::open_replicas() {
  peers_ = std::make_unique<PeerConnections>(env_, metadata_.image(), *quorum_, tls_,
                                             heartbeat_times(config_).timeout);

  ReplicasConfig replicas;
  replicas.broker_id = config_.node_id;
  replicas.topic_defaults = config_.topic_defaults;
  replicas.disk_timeout = milliseconds(config_.disk_timeout_ms);
  replicas.lag_time_max = milliseconds(config_.replica_lag_time_max_ms);
  replicas.fetch_wait_max = milliseconds(config_.replica_fetch_wait_max_ms);
  // This matches Kafka's replica.fetch.backoff.ms.
  if (!config_.own.fast_failover) replicas.fetch_backoff = 1s;
  replicas.awaits_first_batches = config_.own.defers_after_refusal;
  replicas.fetch_bytes_max = config_.replica_fetch_response_max_bytes;
  replicas.follower_bytes_per_second = config_.follower_replication_throttled_rate;
  replicas.leader_bytes_per_second = config_.leader_replication_throttled_rate;
  replicas.scrub_interval = milliseconds(config_.log_scrub_interval_ms);
  replicas.partitions_max = static_cast<std::size_t>(config_.max_partitions_per_broker);
  replicas.producers_max = static_cast<std::size_t>(config_.max_producers_per_partition);
  set_limits(directory_->partitions().commons(), config_);
  directory_->partitions().commons().wall = &clock_file_.wall();
  directory_->partitions().commons().has_retention_grace = config_.own.has_retention_grace;
  replicas.history = [this] {
    return std::pair(quorum_->core().history().lineage, metadata_.position());
  };
  // The defaults are derived once for each image, because that copies all settings of the broker.
  replicas.topic_config = [this, defaults = TopicConfig(), as_of = std::int64_t{-1}](
                              const metadata::ClusterImage& image, std::string_view topic) mutable {
    if (std::exchange(as_of, image.applied()) != image.applied())
      defaults = effective_broker_config(config_, image).topic_defaults;
    return with_overrides(defaults, image.config(metadata::ConfigScope::topic, topic));
  };

  Peers peers;
  peers.fetch = [this](metadata::BrokerId broker, const protocol::FetchRequest& request,
                       Time deadline) { return peers_->fetch(broker, request, deadline); };
  peers.read = [this](metadata::BrokerId broker, const protocol::FetchRequest& request,
                      Time deadline) { return peers_->read(broker, request, deadline); };
  if (config_.own.fast_failover)
    peers.interrupt_fetch = [this](metadata::BrokerId broker) { peers_->interrupt_fetch(broker); };
  peers.alter_partition = [this](const protocol::AlterPartitionRequest& request, Time deadline,
                                 bool& repeated) {
    return channel_->call(request, deadline, &repeated);
  };

  replicas_ = TRY(Replicas::open(env_, directory_->partitions(), replicas, std::move(peers)));
  replicas_->batch_checker().limit_decompression(
      static_cast<std::size_t>(decompressed_bytes_max(config_)));
  producer_ids_ =
      std::make_unique<ProducerIds>([this](Time deadline) -> Outcome<ProducerIds::Block> {
        protocol::AllocateProducerIdsRequest request;
        request.broker_id = config_.node_id;
        request.broker_epoch = lifecycle_->epoch();
        const Result<protocol::AllocateProducerIdsResponse> response =
            channel_->call(request, deadline);
        if (!response)
          return ApiError(ErrorCode::coordinator_load_in_progress, to_string(response.error()));
        if (response->error_code != ErrorCode::none)
          return ApiError(ErrorCode::coordinator_load_in_progress);
        return ProducerIds::Block{response->producer_id_start, response->producer_id_len};
      });

  groups_ = std::make_unique<coordinator::GroupCoordinator>(coordinator_host(), config_);
  open_transactions();
  open_shares();
  lifecycle_ =
      std::make_unique<Lifecycle>(env_, *channel_, identity(), reports(), heartbeat_times(config_));
  replicas_->on_applied([this](std::int64_t applied) { lifecycle_->carried_out(applied); });
  replicas_->on_failure([this] { lifecycle_->report_failure(); });
  return {};
}

coordinator::CoordinatorHost Broker::coordinator_host() {
  return {env_, *replicas_, metadata_.image(), milliseconds(config_.offsets_commit_timeout_ms)};
}

void Broker::open_transactions() {
  coordinator::TransactionHost host{
      coordinator_host(),
      [this](coordinator::Route route, Time deadline) {
        return peers_->lane(route.broker, route.lane, deadline);
      },
      [this] { return new_producer_id(); },
      [this](std::int32_t index) { return groups_->shards().of_partition(index); }};
  transactions_ = std::make_unique<coordinator::TransactionCoordinator>(std::move(host), config_);
}

void Broker::open_shares() {
  const auto connect = [this](coordinator::Route route, Time deadline) {
    return peers_->lane(route.broker, route.lane, deadline);
  };
  const auto create_topics = [this](const protocol::CreateTopicsRequest& request, Time deadline) {
    return channel_->call(request, deadline);
  };
  shares_ = std::make_unique<share::Manager>(
      share::Host{env_, in_force_, image(), *replicas_, *groups_, connect, create_topics});
}

Outcome<std::int64_t> Broker::new_producer_id() {
  constexpr Duration controller_timeout = 5s;  // Clients retry after a timeout error.
  const Time deadline = after(env_.clock.now(), controller_timeout);
  for (;;) {
    const std::int64_t number = TRY(producer_ids_->next(deadline));
    // Wait until the metadata include this number's block. They then show whether the cluster had a
    // secret when the block was allocated.
    if (!metadata_.wait_until([&] { return number < image().next_producer_id(); }, deadline))
      return ApiError(ErrorCode::coordinator_load_in_progress);
    const std::int64_t id = producer_id_of(image().producer_ids(), number);
    if (!is_earlier_producer(id)) return id;
  }
}

// Restored metadata give out old ids again. The first batch of such a producer would be taken for a
// duplicate, and be acknowledged without being written.
bool Broker::is_earlier_producer(std::int64_t id) {
  if (!earlier_producers_) {
    std::vector<std::int64_t>& ids = earlier_producers_.emplace();
    for (const std::shared_ptr<Partition>& partition : replicas_->partitions()) {
      for (const auto& [producer, entry] : partition->log().producers().entries())
        ids.push_back(producer);
    }
    sort_range(ids);
  }
  return std::ranges::binary_search(*earlier_producers_, id);
}

BrokerIdentity Broker::identity() {
  return {.broker_id = config_.node_id,
          .cluster_id = directory_->cluster_id(),
          .directory_id = directory_->directory_id(),
          .rack = config_.rack,
          .features = metadata::supported_features(config_.metadata_version_max)};
}

BrokerReports Broker::reports() {
  const auto add_losses = [this](protocol::BrokerRegistrationRequest& request) {
    const Replicas::Losses& losses = replicas_->begin_registration();
    for (const TopicIdPartition& log : losses.damaged)
      request.damaged.push_back({log.topic_id, log.partition});
    for (const TopicIdPartition& log : losses.torn)
      request.torn.push_back({log.topic_id, log.partition});
    request.all_torn = losses.all_torn;
  };
  // The controller reads "*" from the metadata itself. Reporting that too would delay its removal.
  const auto cordoned = [this] {
    return !controller::is_cordoned_in(metadata_.image(), config_.node_id) &&
           are_all_cordoned(in_force_.cordoned_log_dirs, config_.log_dirs);
  };
  return {.applied = [this] { return replicas_->applied(); },
          .disk_failure = [this] { return replicas_->disk_failure(); },
          .log_state =
              [this](const TopicIdPartition& partition) { return replicas_->log_state(partition); },
          .add_losses = add_losses,
          .must_register = [this] { return replicas_->must_register(); },
          .is_cordoned = cordoned};
}

/// Runs after each quorum step that changes the image, and when this incarnation receives its
/// broker epoch.
void Broker::follow_metadata() {
  const BrokerConfig before =
      std::exchange(in_force_, effective_broker_config(config_, metadata_.image()));
  for (const auto& [name, key] : in_force_.stored_in_vain) {
    if (before.stored_in_vain.contains({name, key})) continue;
    env_.trace.emit(setting_not_in_force,
                    {{"key", key},
                     {"why", "the metadata has this setting, but no broker applies it from there"},
                     {"fix", "faultline config unset broker " + (name.empty() ? "default" : name) +
                                 " " + key}});
  }
  // Nodes without a key count as clients, so lower limits could lock them out permanently.
  if (config_.trusts_all_peers()) {
    in_force_.max_connections = std::max(in_force_.max_connections, config_.max_connections);
    in_force_.max_connections_per_ip =
        std::max(in_force_.max_connections_per_ip, config_.max_connections_per_ip);
  }

  for (LogDirectory& directory : log_directories().all())
    directory.is_cordoned = is_cordoned(in_force_.cordoned_log_dirs, directory.path);
  replicas_->follower_throttle().set_rate(in_force_.follower_replication_throttled_rate);
  replicas_->leader_throttle().set_rate(in_force_.leader_replication_throttled_rate);
  if (meters_ != nullptr) meters_->forget_deleted_topics(metadata_.image());
  replicas_->learn(metadata_.image(), lifecycle_->epoch());
}

Result<> Broker::run() {
  Companions parts(env_.tasks);
  parts.start("quorum", [this] { return quorum_->run(); });
  if (reserve_.is_kept()) parts.start("disk reserve", [this] { return reserve_.run(); });
  if (tls_.is_used()) parts.start("certificates", [this] { return tls_.run(); });
  if (log_directories().all().size() > 1)
    parts.start("directories", [this] { return further_.run(log_directories()); });
  if (service_ != nullptr) parts.start("controller", [this] { return service_->run(); });

  if (replicas_ != nullptr) {
    metadata_.on_records([this](const std::vector<metadata::Record>& records) {
      replicas_->expect(metadata_.image(), records);
      if (meters_ != nullptr) meters_->forget_topics_removed_by(records, metadata_.image());
    });
    metadata_.on_change([this] { follow_metadata(); });
    metadata_.on_change([this] { lifecycle_->follow_term(quorum_->core().term()); });
    parts.start("lifecycle", [this] {
      return lifecycle_->run(listeners_, previous_epoch_,
                             [this](metadata::BrokerEpoch) { follow_metadata(); });
    });
    parts.start("groups", [this] { return groups_->run(); });
    parts.start("transactions", [this] { return transactions_->run(); });
    parts.start("maintenance", [this] { return maintain(); });
    parts.start("clock", [this] { return clock_file_.run(); });
    parts.start("cleaner", [this] {
      return Cleaner(env_, in_force_, [this] { return maintained_partitions(); }).run();
    });
    parts.start("history", [this] { return resign_when_left_out(); });
  }

  TRY(parts.wait());
  return parts.end();
}

// Ends all roles once this node is excluded from the cluster. The process keeps running, so that
// the operator can learn what happened from its log, its metrics and its handshakes with other
// nodes.
Result<> Broker::resign_when_left_out() {
  TRY(quorum_->wait_until_left_out());
  resign();
  return sleep_until(no_deadline);
}

/// A broker that is excluded from the cluster keeps its data unchanged.
std::vector<std::shared_ptr<Partition>> Broker::maintained_partitions() const {
  if (quorum_->is_left_out()) return {};
  return replicas_->partitions();
}

Result<> Broker::wait_ready(Time deadline) {
  if (lifecycle_ == nullptr) return {};
  return lifecycle_->wait_active(deadline);
}

Result<> Broker::wait_caught_up(Time deadline) { return lifecycle_->wait_caught_up(deadline); }

Result<> Broker::wait_metadata(std::int64_t applied, Time deadline) {
  return replicas_->wait_applied(applied, deadline);
}

void Broker::leave(Duration timeout) {
  if (quorum_->is_left_out()) return resign();
  // A lost controller is replaced within about two election timeouts. After that time, the broker
  // assumes that there is no controller to ask.
  const Duration unheard = 2 * milliseconds(config_.controller_quorum_fetch_timeout_ms);
  if (lifecycle_ != nullptr) lifecycle_->leave(after(env_.clock.now(), timeout), unheard);
  resign();
  if (!config_.has_controller_role()) return;
  wait_for_others();
  hand_over_quorum();
}

void Broker::resign() {
  const Result<Mutex::Guard> guard = resigning_.lock();
  if (guard && replicas_ != nullptr) replicas_->resign();
}

bool Broker::others_leave() const {
  return std::ranges::any_of(metadata_.image().brokers(), [this](const auto& entry) {
    return entry.first != config_.node_id && entry.second.shutting_down && !entry.second.fenced;
  });
}

// Waits for other brokers that are also shutting down. The quorum must commit each broker's
// permission to stop. If all brokers stopped at once without this wait, no majority would be left
// for the last of them.
void Broker::wait_for_others() {
  if (!others_leave()) return;
  static_cast<void>(metadata_.wait_until([this] { return !others_leave(); },
                                         after(env_.clock.now(), leaving_brokers_timeout)));
  // The responses to the other brokers may still be on their way.
  static_cast<void>(sleep_until(after(env_.clock.now(), last_words)));
}

// If the active controller stops without a handover, the cluster cannot decide anything for an
// election timeout. A handover takes a few syncs, so this function waits at most half of that
// timeout.
void Broker::hand_over_quorum() {
  std::set<raft::NodeId> leaving;
  for (const auto& [id, broker] : metadata_.image().brokers()) {
    if (!broker.active()) leaving.insert(raft::NodeId(id));
  }
  if (quorum_->transfer_leadership(std::nullopt, std::move(leaving)).rejection !=
      raft::Rejection::none)
    return;

  const auto has_successor = [&core = quorum_->core()] { return core.leader() && !core.leads(); };
  const Duration timeout = milliseconds(config_.controller_quorum_fetch_timeout_ms) / 2;
  static_cast<void>(metadata_.wait_until(has_successor, after(env_.clock.now(), timeout)));
}

Result<> Broker::wait_for_full_disk(Time deadline) {
  const std::deque<LogDirectory>& all = log_directories().all();
  if (all.size() == 1) return reserve_.wait_until_full(deadline);
  const auto is_full = [](const LogDirectory& one) { return one.budget.full && !one.failure; };
  while (env_.clock.now() < deadline && std::ranges::none_of(all, is_full))
    TRY(sleep_until(std::min(deadline, after(env_.clock.now(), full_disk_retention_pause))));
  return {};
}

Result<> Broker::maintain() {
  for (;;) {
    const Time due = after(env_.clock.now(), milliseconds(config_.log_retention_check_interval_ms));
    TRY(sleep_until(std::min(due, after(env_.clock.now(), full_disk_retention_pause))));
    if (env_.clock.now() < due) TRY(wait_for_full_disk(due));
    for (const std::shared_ptr<Partition>& partition : maintained_partitions()) {
      maybe_yield();
      const Result<> tidied = partition->tidy(milliseconds(in_force_.producer_id_expiration_ms));
      if (tidied) continue;
      if (tidied.error() == Errc::cancelled) return tidied;
      env_.trace.emit(retention_failed,
                      {{"log", partition->name()}, {"error", to_string(tidied.error().code)}});
    }
  }
}

Result<> Broker::close() {
  if (replicas_ == nullptr) return {};
  TRY(replicas_->close());
  // The logs of a failed directory were not synced, and the controller may not know about the
  // failure yet.
  if (lifecycle_->epoch() == metadata::no_broker_epoch || log_directories().offline_count() > 0)
    return {};
  // The controller trusts a clean shutdown, and only the extents show that a log has gone since.
  if (!directory_->partitions().extents().sync()) return {};
  env_.trace.emit(closes_cleanly);
  return note_clean_shutdown(env_.disk, lifecycle_->epoch(), disk_deadline());
}

}  // namespace faultline
