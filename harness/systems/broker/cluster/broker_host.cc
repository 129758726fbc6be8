#include "harness/systems/broker/cluster/broker_host.h"

#include <algorithm>
#include <utility>

#include "broker/metadata/features.h"
#include "broker/server/run_broker.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "harness/systems/broker_disks/second_disk.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"
#include "quorum/node/recovery.h"

namespace faultline::harness {
namespace {

// An operator takes this long to restart a broker that has exited with an error.
constexpr Duration operator_delay = 500ms;

// If a log could not be opened, an operator waits this long and then restarts the broker. The wait
// doubles each time.
constexpr Duration offline_timeout_min = 500ms;
constexpr Duration offline_timeout_max = 8s;

constexpr TracePoint broker_gave_up{"broker.gave_up", TraceLevel::error};

// The coordinators' logs are replayed at this interval, and once more at the end.
constexpr Duration replay_interval = 3s;

bool is_damage(const Error& error) { return error == Errc::corrupt || error == Errc::incomplete; }

}  // namespace

void BrokerHost::set_node(sim::NodeId node) {
  node_ = node;
  watched_.added(*this);
}

bool BrokerHost::is_absent() const { return state_.absent_brokers.contains(name()); }

void BrokerHost::run(Env& env) {
  if (held_ || is_absent()) return;

  Event stop;
  struct Leave {
    BrokerHost& host;
    ~Leave() {
      host.broker_ = nullptr;
      host.look_ = nullptr;
      host.ready_ = false;
      host.stop_ = nullptr;
    }
  };
  const Leave leave{*this};

  ++incarnation_;
  watched_.started(*this);
  opened_ = false;
  restart_ = {state_.run, operator_delay};
  stop_ = &stop;

  // If the recovery command refuses the directory, the operator starts the server without recovery.
  if (std::exchange(recovers_at_start_, false)) static_cast<void>(recover(env));
  Result<> ended = format(env);
  if (ended) ended = serve(env, stop);
  if (!ended) {
    if (ended.error() == Errc::cancelled) return;
    check_end(ended.error());
    if (is_damage(ended.error())) env.trace.emit(broker_gave_up, {{"why", ended.error().detail}});
    const bool did_not_start = is_damage(ended.error()) && !opened_;
    if (did_not_start && server_.config.process_roles == "controller") replace_disk();
  }

  state_.world.restart(node_, restart_.delay(state_.run));
}

// Formats the disk only once. If the disk is empty later, the machine has lost its data and rejoins
// as a new node.
Result<> BrokerHost::format(Env& env) {
  if (formatted_ || !server_.format) return {};
  Result<> done = format_storage(env, *server_.format,
                                 std::chrono::milliseconds(server_.config.disk_timeout_ms));
  if (!done && !(done.error() == Errc::already_exists)) return done;
  formatted_ = true;
  return {};
}

Result<> BrokerHost::recover(Env& env) {
  const Duration timeout = std::chrono::milliseconds(server_.config.disk_timeout_ms);
  const std::unique_ptr<DataDirectory> directory =
      TRY(DataDirectory::open(env, std::nullopt, timeout));
  return TRY(quorum::Recovery::open(env,
                                    replica_key(directory->node_id(), directory->directory_id())))
      .force();
}

Result<> BrokerHost::serve(Env& env, Event& stop) {
  BrokerConfig config = server_.config;
  config.advertised_listeners = address() + ":" + std::to_string(broker_port);
  if (state_.security != nullptr) {
    config.advertised_listeners.insert(0, "SASL_SSL://");
    state_.security->renew_certificate(node_, hosts());
    state_.security->servers.started(node_id(), state_.now());
  }
  if (incarnation_ == 1) {
    for (const auto& [key, value] : state_.spec.cluster.first_config)
      TRY(apply_server_setting(config, key, value.text));
  }

  Event look;
  mounted_root_ = second_root();
  BrokerWatch watch;
  watch.on_opened = [&](Broker& broker) {
    broker_ = &broker;
    opened_ = true;
    look_ = &look;
    broker.quorum().on_rejection([this, told = false](const Error& why) mutable {
      if (!std::exchange(told, true))
        state_.unexpected_error(name(), "faulty-voter",
                                "a member of the quorum is faulty: " + to_string(why));
    });
    watched_.opened(*this, broker);
  };

  if (state_.has_invariants && config.has_broker_role()) {
    watch.companion = [&](Broker& broker) -> Result<> {
      for (;;) {
        Result<> asked = look.wait(after(env.clock.now(), replay_interval));
        if (!asked && asked.error() != Errc::timed_out) return asked;
        if (!state_.checks_invariants()) return sleep_until(no_deadline);
        watched_.read_running(broker);
        if (!asked) continue;
        watched_.read_at_rest(env, broker);
        look.reset();
      }
    };
  }

  watch.on_ready = [this](Broker&, const BrokerServer&) { ready_ = true; };
  watch.on_going = [&] {
    broker_ = nullptr;
    look_ = nullptr;
    watched_.closing(*this);
  };

  if (state_.spec.cluster.directories.high == 1 || !config.has_broker_role())
    return run_broker(env, config, stop, watch);
  SecondDisk second(env.disk, second_root(), second_failed_);
  second_failed_ = state_.now() < second_fails_until_;
  if (!second_failed_) TRY(mount_second_disk(env));
  config.log_dirs = "first,second";
  return run_broker(env, config, stop, watch, {{"second", static_cast<Disk*>(&second)}});
}

std::string BrokerHost::second_root() const {
  return std::string(second_disk_prefix) + std::to_string(second_disks_lost_);
}

bool BrokerHost::is_unplugged(std::string_view path) const {
  return second_failed_ && path.starts_with(second_disk_prefix);
}

// The broker formats its original disk itself. The operator formats a replacement disk.
Result<> BrokerHost::mount_second_disk(Env& env) {
  const Duration timeout = std::chrono::milliseconds(server_.config.disk_timeout_ms);
  TRY(create_directories(env.disk, second_root(), after(env.clock.now(), timeout)));
  if (second_disks_lost_ == 0) return {};
  SecondDisk disk(env.disk, second_root(), second_failed_);
  Env second_env{env.clock, env.network, disk,        env.random, env.tasks,
                 env.trace, env.buggify, env.secrets, env.jobs};
  StorageFormat format = *server_.format;
  format.directory_id = Uuid::of(second_disks_lost_, incarnation_);
  format.holds_metadata = false;
  const Result<> done = format_storage(second_env, format, timeout);
  return !done && done.error() == Errc::already_exists ? Result<>() : done;
}

bool BrokerHost::lacks_directory() const {
  if (state_.spec.cluster.directories.high == 1 || broker() == nullptr ||
      broker()->log_directories().all().size() == 1)
    return false;
  return second_failed_ || broker()->log_directories().offline_count() > 0;
}

void BrokerHost::fail_directory(Duration lasts, bool is_lost) {
  second_failed_ = true;
  second_fails_until_ = std::max(second_fails_until_, after(state_.now(), lasts));
  if (is_lost) ++second_disks_lost_;
}

void BrokerHost::check_at_rest() {
  if (broker() != nullptr && look_ != nullptr && broker()->config().has_broker_role()) look_->set();
}

// Wipes the disk just before the next scheduled start. A voter with damaged Raft state must not
// vote again (docs/guides/servers/operate.md), and a dedicated controller stores nothing else. The
// node returns with a new directory id, and an admin makes it a voter again.
void BrokerHost::replace_disk() {
  state_.world.schedule(after(state_.now(), restart_.delay(state_.run)), [this] {
    if (state_.world.is_running(node_)) return;
    state_.world.wipe(node_);
    watched_.wiped(*this);
  });
}

// Reports the broker's exit as unexpected unless a fault explains it. An error is explained if it
// was injected, or if it reports corruption and the run has a fault or planted bug that can corrupt
// data.
void BrokerHost::check_end(const Error& error) {
  const Scenario& scenario = state_.scenario;
  const auto endangers = [&](const FaultSpec& fault) {
    return endangers_data(scenario, fault.kind, fault);
  };
  const bool damaged = !scenario.bugs.empty() || watched_.damage().affected_quorum(node_id()) ||
                       std::ranges::any_of(scenario.faults, endangers);
  if (error.injected || (damaged && is_damage(error))) return;
  state_.unexpected_error(name(), "broker-ended/" + std::string(to_string(error.code)),
                          "the broker ended: " + to_string(error));
}

void BrokerHost::tick() {
  Broker* const broker = this->broker();
  if (broker == nullptr || !ready_ || !broker->config().has_broker_role()) return;

  if (level_of(broker->image(), metadata::metadata_version) >
      broker->config().metadata_version_max) {
    state_.unexpected_error(
        name(), "unknown-metadata-version",
        "the cluster uses a level of metadata.version that this broker does not know");
  }
  if (lacks_directory() && state_.now() >= second_fails_until_) return stop(operator_delay);

  // The broker restores a damaged log by itself, and a restart would only interrupt the restore.
  const auto is_being_restored = [&](const TopicIdPartition& log) {
    return broker->replicas().log_state(log).has_value();
  };
  if (std::ranges::all_of(broker->replicas().offline(), is_being_restored)) {
    offline_since_ = no_deadline;
    offline_timeout_ = offline_timeout_min;
    return;
  }

  const Time now = state_.now();
  if (offline_since_ == no_deadline) offline_since_ = now;
  if (now < after(offline_since_, offline_timeout_)) return;

  offline_timeout_ = std::min(offline_timeout_ * 2, offline_timeout_max);
  offline_since_ = no_deadline;
  stop(operator_delay);  // Stop gracefully, because the other logs are healthy.
}

void BrokerHost::stop(Duration restart_after) {
  if (stop_ == nullptr) return;
  ready_ = false;
  restart_ = {state_.run, restart_after};
  stop_->set();
}

std::string BrokerHost::address() const {
  return state_.spec.programs.empty() ? name() + ".at-" + std::to_string(moves_)
                                      : address_for_program(state_.scenario, name());
}

void BrokerHost::move() {
  ++moves_;
  state_.world.rename_hosts(node_, hosts());
}

}  // namespace faultline::harness
