// The Service of a cluster of brokers.
#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "broker/admin/membership.h"
#include "broker/client/admin/visibility.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "broker/health/diagnosis.h"
#include "broker/log/trace_points.h"
#include "broker/node/format.h"
#include "broker/registry/run_registered.h"
#include "broker/server/run_container.h"
#include "harness/systems/broker_disks/log_erasure_monitor.h"
#include "harness/systems/broker_disks/second_disk.h"
#include "harness/systems/operations/broker_commands.h"
#include "harness/systems/operations/deployment.h"
#include "harness/systems/operations/founding_monitor.h"
#include "harness/systems/operations/service.h"
#include "harness/systems/operations/settings.h"
#include "harness/systems/operations/spare_topics.h"

namespace faultline::harness::operations {
namespace {

using admin::Administration;
using client::ClientResult;

constexpr std::int32_t partitions = 3;
constexpr const char* metadata_target = "the metadata";

Uuid id_from(const std::string& text) { return Uuid::of(hash_text(text), hash_text(text, 1)); }

Uuid first_directory(const Site& site, std::int32_t id) {
  return id_from(fmt::format("{} {}", site.name, id));
}

/// Returns the arguments of the `faultline format` that founded the site.
StorageFormat founding_format(const Site& site, std::int32_t id) {
  std::vector<raft::Voter> voters;
  for (const auto& [founder, listed] : site.founders) {
    if (!listed.is_voter) continue;
    voters.push_back(
        {replica_key(founder, first_directory(site, founder)), to_string(listed.address)});
  }
  return format_among(raft::VoterSet(std::move(voters)), id, site.credentials,
                      first_directory(site, id));
}

template <class Value>
Result<Value> as_printed(ClientResult<Value> result) {
  if (!result && result.error().is_cancelled()) return Error(Errc::cancelled);
  if (!result) return Error(Errc::closed, to_string(result.error()));
  if constexpr (std::is_void_v<Value>) {
    return {};
  } else {
    return *std::move(result);
  }
}

class BrokerService final : public Service {
 public:
  BrokerService(Run& run, ErasureMonitor& erasures)
      : cluster_(operations_spec_of(run.scenario).cluster), logs_(run, erasures), foundings_(run) {
    // The clients' topic keeps its records for a day or more, and no run lasts that long.
    run.world.on_points({&RetentionDecided::point}, [&erasures](const sim::TraceEvent& traced) {
      const auto decided = read_event<RetentionDecided>(traced.point, traced.fields);
      if (!decided->directory.starts_with(topic)) return;
      erasures.report(traced.node, "retention",
                      fmt::format("the records of {} below offset {}, which had not expired",
                                  decided->directory, decided->log_start));
    });
    run.world.on_points({&waits_for_unclean_election}, [this](const sim::TraceEvent& traced) {
      asking_for_election_.insert(traced.node);
    });
  }

  Unit unit(const Site& site, const Member& member, Preparation preparation) override {
    ENSURE(preparation != Preparation::recover);
    std::optional<StorageFormat> format;
    const BrokerConfig settings = config_of(site, member);
    // A cluster of one formats its directory by itself.
    if (preparation == Preparation::found && site.members.size() > 1)
      format = founding_format(site, member.id);

    return [this, config = settings, format](const Process& process) mutable -> Result<> {
      if (format) TRY(format_storage(process.env, *format, 10s));
      format.reset();
      BrokerWatch watch;
      watch.on_ready = [&](Broker&, const BrokerServer&) { process.on_ready(); };
      watch.on_opened = [&](Broker& broker) {
        logs_.note_opened(process.node, broker);
        process.on_opened(broker.quorum());
        if (config.in_container && config.has_controller_role())
          foundings_.watch(process.node, broker.quorum());
      };
      if (cluster_.directories.low == 1 || !config.has_broker_role())
        return run_node(process, config, watch, {});

      const std::string root = data_directories().back();
      TRY(create_directories(process.env.disk, root, no_deadline));
      const bool has_failed = false;
      SecondDisk second(process.env.disk, root, has_failed);
      config.log_dirs = "first,second";
      return run_node(process, config, watch, {{"second", static_cast<Disk*>(&second)}});
    };
  }

  Result<> check_health(Env& env, const Site& site) override {
    std::vector<health::Problem> problems;
    TRY(command(env, site, [&](const Administration& cluster) -> ClientResult<> {
      const health::Observation seen = TRY(health::observe(cluster.admin, cluster.deadline));
      if (!seen.missing_rights.empty()) grant_rights(cluster);
      problems = health::diagnose(seen);
      return {};
    }));
    // The ledger knows whether an unclean election has lost anything.
    std::erase_if(problems, [](const health::Problem& problem) {
      return problem.id == health::recent_unclean_election;
    });
    return problems.empty() ? Result<>() : Error(Errc::closed, problems.front().what);
  }

  Result<> add_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    return command(env, site,
                   [&](const Administration& cluster) { return ensure_voter(cluster, id, at); });
  }

  Result<> remove_voter(Env& env, const Site& site, std::int32_t id) override {
    return command(env, site, [&](const Administration& cluster) -> ClientResult<> {
      TRY(admin::take_vote(cluster, id));
      return {};
    });
  }

  Result<> move_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    return command(env, site, [&](const Administration& cluster) {
      return admin::move_voter(cluster, id, at);
    });
  }

  Result<> drain(Env& env, const Site& site, std::int32_t id) override {
    return command(env, site,
                   [&](const Administration& cluster) { return drain_broker(cluster, id); });
  }

  Result<> unregister(Env& env, const Site& site, std::int32_t id) override {
    return command(env, site, [&](const Administration& cluster) -> ClientResult<> {
      TRY(admin::holdings_of(cluster, id));
      TRY(admin::forget_broker(cluster, id));
      return {};
    });
  }

  Result<> run(Env& env, const Site& site, Command which, const Member& subject) override {
    return command(env, site, [&](const Administration& cluster) {
      return run_broker_command(cluster, which, subject);
    });
  }

  Result<> revoke_rights(Env& env, const Site& site) override {
    // An ACL closes a topic to all that it does not allow.
    const acl::Binding allowed{
        .name = topic, .principal = std::string(acl::all_users), .host = "*"};
    return command(env, site, [&](const Administration& cluster) {
      return cluster.admin.create_acls({allowed, operators_denial()}, cluster.deadline());
    });
  }

  bool asks_for_election(const Member& member) const override {
    return asking_for_election_.contains(member.machine->node());
  }

  Result<std::set<std::int32_t>> voters(Env& env, const Site& site) override {
    std::set<std::int32_t> ids;
    TRY(command(env, site, [&](const Administration& cluster) -> ClientResult<> {
      const client::QuorumDescription quorum =
          TRY(cluster.admin.describe_quorum(cluster.deadline()));
      if (quorum.leader < 0) return Error(Errc::closed, "the quorum has no leader");
      for (const client::QuorumReplica& voter : quorum.voters) ids.insert(voter.id);
      return {};
    }));
    return ids;
  }

  std::string change_topics(Env& env, const Site& site, RandomStream& random) override {
    std::string tried;
    const Result<> done = command(env, site, [&](const Administration& cluster) {
      return change_spare_topic(env, cluster, site, random, tried);
    });
    return done ? tried : tried + ", which failed: " + done.error().detail;
  }

  std::vector<std::string> data_directories() const override {
    if (cluster_.directories.low == 1) return {""};
    return {"", std::string(second_disk_prefix) + "0"};
  }

  void check_files(const Member& member) override { logs_.check_offsets(member.machine->node()); }

  Result<> check_freed(Env& env, const Site& site) override {
    std::vector<LogErasureMonitor::Disks> brokers;
    for (const Member& member : site.members)
      brokers.push_back({member.machine->node(), data_directories()});
    const auto is_unfreed = [&](const auto& disks) {
      return logs_.unfreed_folder(disks).has_value();
    };
    const Time give_up = after(env.clock.now(), outage_max);
    while (std::ranges::any_of(brokers, is_unfreed) && env.clock.now() < give_up)
      TRY(sleep_until(after(env.clock.now(), write_pause)));
    logs_.report_unfreed(brokers);
    return {};
  }

  void note_restore() override { logs_.note_restore(); }
  void note_emptied(const Member& member) override { foundings_.forget(member.machine->node()); }
  void note_moved(const Member& from, const Member& to) override {
    foundings_.move(from.machine->node(), to.machine->node());
  }
  void note_zookeeper_emptied() override { foundings_.allow_other_clusters(); }

  Result<> prepare(Env& env, const Site& site) override {
    return command(env, site, [&](const Administration& cluster) -> ClientResult<> {
      if (TRY(cluster.admin.list_topics(cluster.deadline())).contains(topic)) return {};
      const auto replicas = static_cast<std::int16_t>(
          std::min<std::int64_t>(cluster_.replicas.low, std::ssize(site.client_addresses())));
      return cluster.admin.create_topic({topic, partitions, replicas, {}}, cluster.deadline());
    });
  }

  std::vector<std::string> targets() const override {
    std::vector<std::string> names;
    for (std::int32_t i = 0; i < partitions; ++i) names.push_back(fmt::format("{}-{}", topic, i));
    if (cluster_.admin_client.low) names.emplace_back(metadata_target);
    return names;
  }

  Result<> write(Env& env, const std::vector<Endpoint>& servers, const std::string& target,
                 Ledger& ledger) override {
    if (target == metadata_target) return change_metadata(env, servers, ledger);

    client::ProducerConfig config;
    config.cluster = client_config(servers);
    client::Producer producer(env, config, next_client_name());
    client::ProducerRecord record;
    record.topic = topic;
    record.partition = integer_value<std::int32_t>(target.substr(target.rfind('-') + 1));
    for (;;) {
      const std::int64_t value = ledger.begin_write(target);
      record.value = Slice::copy_of(std::to_string(value));
      if (producer.send_and_wait(record)) ledger.acknowledge(value);
      TRY(sleep_until(after(env.clock.now(), write_pause)));
    }
  }

  Result<std::set<std::int64_t>> read_all(Env& env, const Site& site) override {
    if (cluster_.partial_rights) {
      TRY(command(env, site, [&](const Administration& cluster) {
        grant_rights(cluster);
        return ClientResult<>();
      }));
    }
    return as_printed(consume(env, site));
  }

 private:
  /// No client logs in, so the ACL tells the operator by its host.
  static acl::Binding operators_denial() {
    return {.name = topic,
            .principal = std::string(acl::all_users),
            .host = operator_node,
            .permission = acl::Permission::deny};
  }

  /// If this fails, the next command names the missing right again.
  void grant_rights(const Administration& cluster) const {
    if (!cluster_.partial_rights) return;
    static_cast<void>(
        cluster.admin.delete_acls({{.permission = acl::Permission::deny}}, cluster.deadline()));
  }

  /// No key is mounted in a container. The site's key stands for the one that a sole node makes.
  static Result<> run_node(const Process& process, BrokerConfig config, const BrokerWatch& watch,
                           const std::vector<FurtherDisk>& further) {
    if (!config.in_container) return run_broker(process.env, config, process.stop, watch, further);
    const ClusterKey key = *std::exchange(config.cluster_key, std::nullopt);
    return run_container_node(process.env, config, {.own_key = [key] { return key; }}, process.stop,
                              watch, further);
  }

  BrokerConfig config_of(const Site& site, const Member& member) const {
    BrokerConfig config;
    for (const auto& [key, value] : broker_settings().edited_file_of(cluster_, site, member))
      ENSURE(set_broker_config(config, key, value).has_value());
    std::ranges::copy(id_from(site.credentials).bytes, config.cluster_key.emplace().secret.begin());
    config.reports_changes = true;
    config.in_container = cluster_.containers;
    if (cluster_.zookeeper.low) {
      const BrokerConfig unset;
      config.zookeeper_connect = to_string(Endpoint{zookeeper_host, client_port});
      config.host_name = member.host;
      config.cluster_id = unset.cluster_id;
      config.process_roles = unset.process_roles;
      config.controller_listeners = unset.controller_listeners;
      config.controller_quorum_bootstrap_servers = unset.controller_quorum_bootstrap_servers;
      config.generates_node_id = cluster_.automatic_ids.low;
      if (config.generates_node_id) config.node_id = unset.node_id;
    }
    if (cluster_.slow_copies.low) {
      // The clients write about a quarter of this rate.
      config.follower_replication_throttled_rate = 4000;
      config.replica_fetch_response_max_bytes = 500;
    }
    if (cluster_.small_files.low) {
      config.topic_defaults.segment_bytes = 1024;
      config.metadata_log_max_record_bytes_between_snapshots = 1024;
      config.log_retention_check_interval_ms = config.log_cleaner_backoff_ms = 2000;
      config.offsets_retention_check_interval_ms = 2000;
      // The default of 50 partitions would leave few mistakes for the other folders.
      config.offsets_topic_num_partitions = 1;
    }
    return config;
  }

  static client::ClusterConfig client_config(const std::vector<Endpoint>& servers) {
    client::ClusterConfig config;
    config.bootstrap = servers;
    config.connection.request_timeout = 2s;
    config.connection.setup_timeout = 1s;
    config.auto_create_topics_allowed = false;
    return config;
  }

  // A client's name selects its random streams, and so the broker that it asks first.
  std::string next_client_name() { return "client " + std::to_string(++clients_); }

  /// Runs `body` with new connections, as a process of its own would.
  Result<> command(Env& env, const Site& site,
                   const std::function<ClientResult<>(const Administration&)>& body) {
    const client::ClusterConfig config = client_config(site.client_addresses());
    client::Admin connections(env, config, next_client_name());
    const auto deadline = [&env] { return after(env.clock.now(), command_timeout); };
    const Administration cluster{connections, deadline, env.clock, env.secrets, config};
    ClientResult<> done = body(cluster);
    if (!done && client::is_denial(done.error())) grant_rights(cluster);
    return as_printed(std::move(done));
  }

  Result<> change_metadata(Env& env, const std::vector<Endpoint>& servers, Ledger& ledger) {
    client::Admin connections(env, client_config(servers), next_client_name());
    for (;;) {
      const std::int64_t value = ledger.begin_write(metadata_target);
      const client::ConfigChange change{.name = "retention.ms",
                                        .value = std::to_string(Duration(24h) / 1ms + value)};
      if (connections.change_configs({client::ResourceType::topic, topic}, {change},
                                     after(env.clock.now(), command_timeout)))
        ledger.acknowledge(value, /*is_readable=*/false);
      TRY(sleep_until(after(env.clock.now(), 2 * write_pause)));
    }
  }

  ClientResult<std::set<std::int64_t>> consume(Env& env, const Site& site) {
    client::ConsumerConfig config;
    config.cluster = client_config(site.client_addresses());
    config.offset_reset = client::OffsetReset::earliest;
    client::Consumer consumer(env, config, next_client_name());
    const Time deadline = after(env.clock.now(), command_timeout);
    const std::vector<TopicPartition> all = TRY(consumer.partitions_of(topic, deadline));
    const std::map<TopicPartition, std::int64_t> ends = TRY(consumer.end_offsets(all, deadline));
    consumer.assign(all);

    std::set<std::int64_t> values;
    const auto is_read = [&](const auto& end) {
      return consumer.position(end.first) >= end.second;
    };
    while (!std::ranges::all_of(ends, is_read)) {
      if (env.clock.now() >= deadline) return Error(Errc::timed_out, "the topic cannot be read");
      for (const client::ConsumerRecord& record : TRY(consumer.poll(100ms)).records)
        values.insert(integer_value<std::int64_t>(client::text_of(record.value)).value_or(-1));
    }
    return values;
  }

  const Cluster& cluster_;
  LogErasureMonitor logs_;
  FoundingMonitor foundings_;
  std::set<sim::NodeId> asking_for_election_;
  std::uint64_t clients_ = 0;
};

}  // namespace

std::unique_ptr<Service> broker_service(Run& run, ErasureMonitor& erasures) {
  return std::make_unique<BrokerService>(run, erasures);
}

}  // namespace faultline::harness::operations
