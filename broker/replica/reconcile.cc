// Reconciles the replicas with the metadata. compare() derives the desired state (the target) of
// each partition that may have changed. It ends obsolete roles, applies the changes that need no
// disk I/O, and leaves the rest to one fiber per partition. That fiber always works towards the
// latest target, so it skips changes that have been superseded.
//
// compare() yields between partitions, and the image may change meanwhile. Each partition is
// compared with the image of that moment, and the next comparison covers the change. After a
// failover of thousands of partitions, producers wait for few of them, so those go first.
#include <algorithm>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/replica/replicas.h"
#include "runtime/held_permits.h"

namespace faultline {
namespace {

constexpr TracePoint step_failed{"replicas.step_failed", TraceLevel::warning};
constexpr TracePoint epoch_behind{"replicas.metadata_behind_log", TraceLevel::warning};

// A step that has failed, for example because the disk is full, is retried after this pause.
constexpr Duration job_retry_pause = 1s;
// An idle partition waits at most this long for others to take over, whose disk may have stalled.
constexpr Duration takeover_turn_timeout = 2s;

replication::PartitionState state_of(const metadata::PartitionRecord& record) {
  return {.leader = record.leader,
          .leader_epoch = record.leader_epoch,
          .partition_epoch = record.partition_epoch,
          .replicas = record.replicas,
          .isr = record.isr,
          .recovering = record.recovering};
}

/// Returns whether the controller may use this broker's log to elect the partition's next leader,
/// because the broker once had all committed records.
bool awaits_comparison(const metadata::ClusterImage& image, const TopicIdPartition& id,
                       BrokerId self) {
  const metadata::PartitionRecord* record = image.partition(id.topic_id, id.partition);
  return record != nullptr && record->leader == replication::no_broker &&
         replication::contains(record->last_known_elr, self);
}

}  // namespace

void Replicas::learn(const metadata::ClusterImage& image, metadata::BrokerEpoch self_epoch) {
  image_ = &image;
  self_epoch_ = self_epoch;
  news_.set();
  host_.changed.notify_all();
}

bool Replicas::is_registered() const {
  const metadata::BrokerRecord* self =
      image_ == nullptr ? nullptr : image_->broker(config_.broker_id);
  return self != nullptr && self->broker_epoch == self_epoch_;
}

void Replicas::follow_metadata() {
  while (news_.wait()) {
    news_.reset();
    compare();
    spawn_jobs();
    maybe_yield_briefly();
  }
}

void Replicas::spawn_jobs() {
  for (const auto& job : std::exchange(new_jobs_, {})) {
    jobs_.spawn("replicas.change", [this, job] { work_on(job.first, job.second); });
    maybe_yield_briefly();
  }
}

void Replicas::compare() {
  const std::int64_t applied = image_->applied();
  const metadata::BrokerEpoch epoch = self_epoch_;
  if (std::exchange(compared_epoch_, epoch) != epoch) uncompared_.note_everything();

  const std::vector<metadata::PartitionRange> ranges = uncompared_.take(*image_);
  bool is_complete =
      compare_all(ranges, Which::in_use) && compare_all(ranges, Which::all) && self_epoch_ == epoch;
  if (is_complete) {
    forget_unassigned_logs();
    note_reports_done();
    std::vector<metadata::PartitionRange> again;
    for (const TopicIdPartition& id : std::exchange(stuck_, {})) again.push_back({id, id});
    is_complete = compare_all(again, Which::all);
    directory_.inventory().save_soon();
  }
  if (!is_complete) uncompared_.note_everything();

  if (!is_registered()) {
    for (auto& [id, slot] : slots_) {
      if (slot.partition != nullptr) slot.partition->end_role();
    }
  }
  // If the registration has changed meanwhile, learn() has asked for another comparison.
  if (is_complete || !is_registered()) compared_ = applied;
  move_applied();
}

/// Compares the partitions in `ranges`. Suspends. Returns false, and stops, if the metadata lack
/// this broker's registration, or the broker resigns.
bool Replicas::compare_all(const std::vector<metadata::PartitionRange>& ranges, Which which) {
  if (!follow_image()) return false;
  KnownSettings settings;
  for (const metadata::PartitionRange& range : ranges) {
    for (std::optional<TopicIdPartition> id = first_to_compare(range.first);
         id && *id <= range.last; id = first_to_compare({id->topic_id, id->partition + 1})) {
      if (which == Which::all) {
        compare_partition(*id, settings);
      } else if (const auto slot = slots_.find(*id); slot != slots_.end()) {
        slot->second.is_in_use = has_grown(slot->second);
        if (slot->second.is_in_use) compare_partition(*id, settings);
      }

      const std::pair before(image_->applied(), self_epoch_);
      spawn_jobs();
      maybe_yield_briefly();
      if (tasks_.cancelled()) return false;
      if (std::pair(image_->applied(), self_epoch_) != before && !follow_image()) return false;
      if (*id == range.last || id->partition == INT32_MAX) break;
    }
  }
  return true;
}

/// Returns whether the log has got records since its last comparison.
bool Replicas::has_grown(const Slot& slot) {
  return slot.partition != nullptr && slot.partition->log_end_offset() != slot.compared_end;
}

/// Updates what all partitions share. Returns whether this broker is registered.
bool Replicas::follow_image() {
  const bool registered = is_registered();
  learn_brokers();
  isr_updates_.set_broker_epoch(registered ? self_epoch_ : metadata::no_broker_epoch);
  for (auto& [leader, fetcher] : fetchers_) fetcher->set_broker_epoch(self_epoch_);
  if (!registered) return false;

  const auto [lineage, position] = config_.history();
  directory_.inventory().follow(*lineage, position);
  return true;
}

// Copies the status of all brokers from the metadata.
void Replicas::learn_brokers() {
  if (brokers_as_of_ == image_->brokers_as_of()) return;
  brokers_as_of_ = image_->brokers_as_of();

  bool same = true;
  for (const auto& [id, record] : image_->brokers()) {
    const replication::BrokerStatus status{record.broker_epoch, record.fenced,
                                           record.shutting_down};
    const auto [known, is_new] = host_.brokers.try_emplace(id, status);
    same = same && !is_new && known->second == status;
    known->second = status;
  }

  const auto is_gone = [&](const auto& known) { return image_->broker(known.first) == nullptr; };
  if (std::erase_if(host_.brokers, is_gone) > 0 || !same) ++broker_changes_;
}

/// Returns the first partition, from `from` on, that is in the metadata or on this broker.
std::optional<TopicIdPartition> Replicas::first_to_compare(const TopicIdPartition& from) const {
  const auto slot = slots_.lower_bound(from);
  if (slot != slots_.end() && slot->first == from) return from;
  const std::optional<TopicIdPartition> in_image = metadata::first_partition_from(*image_, from);
  if (slot == slots_.end()) return in_image;
  return std::min(in_image.value_or(slot->first), slot->first);
}

/// Does not suspend.
void Replicas::compare_partition(const TopicIdPartition& id, KnownSettings& settings) {
  const metadata::PartitionRecord* record = image_->partition(id.topic_id, id.partition);
  if (record == nullptr || !replication::contains(record->replicas, config_.broker_id)) {
    if (const auto slot = slots_.find(id); slot != slots_.end())
      set_target(id, slot->second, std::nullopt);
    return;
  }

  const std::string& topic = image_->topic(id.topic_id)->name;
  if (settings.topic != id.topic_id || settings.applied != image_->applied())
    settings = {id.topic_id, image_->applied(),
                take_throttle_lists(id.topic_id, settings_of(topic))};
  Slot& slot = slots_[id];
  if (!slot.target) directory_.inventory().add(id, topic);
  if (slot.partition != nullptr) slot.compared_end = slot.partition->log_end_offset();
  const bool brokers_changed =
      std::exchange(slot.broker_changes, broker_changes_) != broker_changes_;
  const bool same_state = slot.target &&
                          slot.target->state.partition_epoch == record->partition_epoch &&
                          slot.target->state.leader_epoch == record->leader_epoch;

  // A partition is stuck if it has lost its role although its target is unchanged.
  const bool stuck = same_state && !slot.job_runs && !hopeless(slot) && !carried_out(slot);
  if (!same_state || slot.target->config != settings.config || stuck) {
    set_target(
        id, slot,
        Target{
            .name = {topic, id.partition}, .state = state_of(*record), .config = settings.config});
  } else if (brokers_changed && slot.partition != nullptr) {
    slot.partition->learn(slot.target->state, slot.target->config.min_insync_replicas);
  }
}

// A log may have been removed, or never been created, before the broker could save that.
void Replicas::forget_unassigned_logs() {
  if (std::exchange(has_checked_inventory_, true)) return;
  LogInventory& inventory = directory_.inventory();
  std::vector<TopicIdPartition> unassigned;
  for (const auto& [id, topic] : inventory.content().logs) {
    if (!slots_.contains(id)) unassigned.push_back(id);
  }
  for (const TopicIdPartition& id : unassigned) inventory.remove(id);
}

void Replicas::forget_slot(const TopicIdPartition& id) {
  slots_.erase(id);
  const auto sibling = slots_.lower_bound({id.topic_id, 0});
  if (sibling != slots_.end() && sibling->first.topic_id == id.topic_id) return;
  follower_throttle_.set_list(id.topic_id, {});
  leader_throttle_.set_list(id.topic_id, {});
}

TopicConfig Replicas::settings_of(const std::string& topic) const {
  if (config_.topic_config) return config_.topic_config(*image_, topic);
  TopicConfig config = config_.topic_defaults;
  for (const auto& [key, value] : image_->config(metadata::ConfigScope::topic, topic)) {
    // The controller accepts only valid settings, so the result can be ignored.
    static_cast<void>(topic_config_table().set(config, key, value));
  }
  return config;
}

// Moves the lists of throttled replicas into the throttles, and returns the remaining settings.
// Each partition copies the settings, so they should not include lists that grow with the partition
// count.
TopicConfig Replicas::take_throttle_lists(const Uuid& topic, TopicConfig config) {
  follower_throttle_.set_list(topic,
                              std::exchange(config.follower_replication_throttled_replicas, {}));
  leader_throttle_.set_list(topic, std::exchange(config.leader_replication_throttled_replicas, {}));
  return config;
}

// Sets the target, and immediately makes the changes that need no disk I/O: it ends an obsolete
// role, and applies a new ISR within the same leader epoch.
void Replicas::set_target(const TopicIdPartition& id, Slot& slot, std::optional<Target> target) {
  if (!target && !slot.target && slot.job_runs) return;  // The partition is already being removed.
  Partition* const partition = slot.partition.get();
  if (partition != nullptr) {
    const bool same_epoch = target && partition->leader_epoch() == target->state.leader_epoch;
    if (!same_epoch) partition->end_role();
    if (same_epoch) partition->learn(target->state, target->config.min_insync_replicas);
  }

  slot.target = std::move(target);
  ++slot.version;
  if (slot.job_runs) slots_changed_.notify_all();
  if (!slot.job_runs && !carried_out(slot)) start_job(id, slot);
}

/// Returns whether the partition has reached its target.
bool Replicas::carried_out(const Slot& slot) {
  if (!slot.target || slot.partition == nullptr) return false;
  const Partition& partition = *slot.partition;
  const replication::PartitionState& state = slot.target->state;
  if (!partition.configured() || partition.config() != slot.target->config) return false;
  if (state.leader == replication::no_broker)
    return partition.leader_epoch() == replication::no_epoch;
  return partition.leader_epoch() == state.leader_epoch && partition.leader() == state.leader;
}

/// Returns whether a retry would be useless. A failed disk stays failed until the broker restarts.
/// A log that could not be opened because of a disk error is left untouched, because pending
/// operations of the failed attempt may still change its files.
bool Replicas::hopeless(const Slot& slot) {
  if (!slot.target) return false;  // The removal of a partition is retried until it succeeds.
  return slot.offline || (slot.bad_log && !slot.damage) ||
         (slot.partition != nullptr && slot.partition->log().fenced());
}

void Replicas::start_job(const TopicIdPartition& id, Slot& slot) {
  slot.job_runs = true;
  under_way_.insert(compared_);
  new_jobs_.emplace_back(id, compared_);
}

/// Runs steps until the partition reaches its target or a retry would be useless. The applied
/// metadata position is held at `since` until the change has been attempted.
void Replicas::work_on(const TopicIdPartition& id, std::int64_t since) {
  bool waited_for = true;
  // Metadata count as applied even if a disk problem prevents the change. The partition is offline
  // then.
  const auto mark_attempted = [&] {
    if (!std::exchange(waited_for, false)) return;
    under_way_.erase(under_way_.find(since));
    move_applied();
  };

  for (;;) {
    Slot& slot = slots_.at(id);  // The slot's address is stable while its job runs.
    if (slot.bad_log) mark_attempted();
    const std::uint64_t version = slot.version;
    const Result<> done = slot.target ? step_in_turn(id, slot) : remove(id, slot);
    if (!done && done.error() == Errc::cancelled) return;
    if (!done) {
      const std::string name = to_string(slot.name);
      const std::string why = to_string(done.error());
      env_.trace.emit(step_failed, {{"partition", name}, {"why", why}});
      report_failed_step(id, slot);
    }

    if (done && slot.version != version) continue;
    mark_attempted();
    if (slot.version != version) continue;
    if (!done && !hopeless(slot)) {
      if (!sleep_until(after(env_.clock.now(), job_retry_pause))) return;
      continue;
    }

    slot.job_runs = false;
    if (slot.target && !hopeless(slot) && !carried_out(slot)) stuck_.insert(id);
    if (done && !slot.target) {
      set_bad_log(slot, false);
      forget_slot(id);
    }
    slots_changed_.notify_all();
    return;
  }
}

// Reports to the leader that this ISR member failed to create its log or to begin following. Such a
// replica does not fetch, so the leader must not wait for it.
void Replicas::report_failed_step(const TopicIdPartition& id, const Slot& slot) {
  if (!slot.target || (slot.partition != nullptr && slot.partition->following() != nullptr)) return;
  const replication::PartitionState& state = slot.target->state;
  if (state.leader == replication::no_broker || state.leader == config_.broker_id) return;
  if (replication::contains(state.isr, config_.broker_id))
    fetcher_of(state.leader).report_unwritable(id, state.leader_epoch);
}

/// Calls step(). An idle partition that is to lead first waits until few others are taking over.
Result<> Replicas::step_in_turn(const TopicIdPartition& id, Slot& slot) {
  const replication::PartitionState& state = slot.target->state;
  const bool takes_over = slot.partition != nullptr && state.leader == config_.broker_id &&
                          slot.partition->leader_epoch() != state.leader_epoch;
  if (!takes_over || slot.is_in_use) return step(id, slot);

  Result<> turn = idle_takeovers_.acquire(1, after(env_.clock.now(), takeover_turn_timeout));
  if (!turn && turn.error() == Errc::cancelled) return turn;
  const HeldPermits permit(idle_takeovers_, turn ? 1 : 0);
  return slot.target ? step(id, slot) : Result<>();
}

/// Moves one partition towards its target. Suspends, so the target may have changed on return.
Result<> Replicas::step(const TopicIdPartition& id, Slot& slot) {
  const Target target = *slot.target;
  // The partition was being opened when its directory failed.
  if (slot.offline && slot.partition != nullptr) take_offline(id, slot);
  retire_leaving(slot);
  if (slot.offline) return {};
  if (slot.name != TopicPartition{} && slot.name != target.name) return disown(id, slot);
  if (slot.damage) {
    TRY(restore(id, slot, target));
    ++slot.version;  // The next step must read the current target again.
    return {};
  }
  if (slot.bad_log) return slot.open_error;

  const bool follows =
      target.state.leader != replication::no_broker && target.state.leader != config_.broker_id;
  if (slot.salvaged && follows) {
    // The leader may have the records that an operator has discarded on this replica.
    close_damaged(*slot.partition, -1);
    return {};
  }
  // The log may have been lost without a trace. An empty log in its place would look complete after
  // a restart, and the controller would stop waiting for the replicas that have the records.
  if (slot.partition == nullptr && awaits_comparison(*image_, id, config_.broker_id)) return {};
  if (slot.partition == nullptr) TRY(make(id, slot, target));
  if (slot.partition == nullptr) return {};

  const std::shared_ptr<Partition> partition = slot.partition;
  if (partition->leader_epoch() != target.state.leader_epoch) partition->end_role();
  if (!partition->configured() || partition->config() != target.config)
    TRY(partition->configure(target.config));
  if (target.state.leader == replication::no_broker || !slot.target || *slot.target != target)
    return {};

  const PartitionLog& log = partition->log();
  if (!follows && log.log_start() < log.log_end() &&
      log.epochs().latest() > target.state.leader_epoch) {
    // The metadata come from a backup. The election after this report chooses a higher epoch.
    if (slot.report != Report::done) return {};
    env_.trace.emit(epoch_behind, {{"partition", partition->name()},
                                   {"log_epoch", *log.epochs().latest()},
                                   {"metadata_epoch", target.state.leader_epoch}});
    slot.damaged = true;
    report_loss(slot);
    return {};
  }

  if (replication::contains(target.state.isr, config_.broker_id)) slot.former_end.reset();
  if (partition->leader_epoch() == target.state.leader_epoch) {
    partition->learn(target.state, target.config.min_insync_replicas);
    return {};
  }

  TRY(follows ? partition->begin_following(target.state) : partition->begin_leading(target.state));
  if (follows) fetcher_of(target.state.leader).note_new_role(id, slot.is_in_use);
  // A new registration ends all roles, and may have happened while this step was waiting for the
  // disk.
  if (!is_registered()) partition->end_role();
  forget_notes(slot);
  return {};
}

/// Creates the log and the `Partition` for `slot`, unless its target is withdrawn first.
Result<> Replicas::make(const TopicIdPartition& id, Slot& slot, const Target& target) {
  // Wait for the deletion of any older topic with the same name, which uses the same directory.
  TRY(slots_changed_.wait_until(
      [&] { return !slot.target || slot.name == target.name || !names_.contains(target.name); }));
  if (!slot.target) return {};

  // The controller applies its own limit, which may be higher.
  if (slot.name != target.name && names_.size() >= config_.partitions_max)
    return Error(Errc::resource_exhausted, "max.partitions.per.broker is reached");
  if (std::exchange(slot.name, target.name) != target.name) names_.insert(target.name);

  // Without its entry, the log could not be erased if its topic is deleted while this broker is
  // down.
  TRY(directory_.inventory().save());
  TRY(directory_changes_.acquire());
  const HeldPermits permit(directory_changes_, 1);
  const LogConfig config = log_config_of(target.config, config_.disk_timeout);
  std::unique_ptr<PartitionLog> log = TRY(directory_.create_log(target.name, id.topic_id, config));
  slot.partition =
      std::make_shared<Partition>(host_, id.topic_id, target.name, target.config, std::move(log));
  return slot.partition->configure(target.config);
}

// Shuts down `slot.leaving`. The slot, not this fiber, keeps ownership meanwhile: a crash destroys
// the newest fiber first, while older fibers may still use the log.
void Replicas::retire_leaving(Slot& slot) {
  if (slot.leaving == nullptr) return;
  slot.leaving->retire();
  slot.leaving = nullptr;
}

/// Removes a partition that the metadata do not assign to this broker.
Result<> Replicas::remove(const TopicIdPartition& id, Slot& slot) {
  LogInventory& inventory = directory_.inventory();
  const bool has_folder = slot.name != TopicPartition{};
  bool is_ordered =
      has_folder ? inventory.lists(id, slot.name.topic) : inventory.content().logs.contains(id);
  // Known bug: that the metadata lack the partition counts as an order.
  if (bug(bugs::unknown_log_erased)) is_ordered = is_ordered || has_folder;
  const EraseCause cause =
      image_->topic(id.topic_id) == nullptr ? EraseCause::topic_deleted : EraseCause::replica_moved;
  TRY(release(id, slot, is_ordered ? std::optional(cause) : std::nullopt));
  if (slot.target) return {};

  // An operator may put a copy of the log back, which the old entry would condemn.
  inventory.remove(id);
  inventory.save_soon();
  const Result<> saved = inventory.save();
  return saved.error() == Errc::cancelled ? saved : Result<>();
}

/// Closes the log, and leaves the slot without a folder. The folder is erased for `cause`, and is
/// set aside if there is none.
Result<> Replicas::release(const TopicIdPartition& id, Slot& slot,
                           std::optional<EraseCause> cause) {
  if (slot.partition != nullptr) withdraw(slot);
  retire_leaving(slot);
  if (slot.name != TopicPartition{}) {
    TRY(directory_changes_.acquire());
    const HeldPermits permit(directory_changes_, 1);
    const PartitionDirectories::FoundDirectory folder{slot.name, id.topic_id};
    TRY(cause ? directory_.delete_log(folder, *cause)
              : directory_.set_log_aside(folder,
                                         "the metadata do not assign this log to the broker, and "
                                         "nothing shows that it was deleted or moved"));
    names_.erase(names_.find(std::exchange(slot.name, {})));
  }

  const LogDirectories& directories = directory_.directories();
  const bool waits_for_directory = cause && cause != EraseCause::repair &&
                                   directories.is_offline(id) &&
                                   directory_.inventory().content().logs.contains(id);
  if (waits_for_directory) {
    directory_.inventory().add_removal(id, directories.noted_directory(id), *cause);
    TRY(directory_.inventory().save());
  }
  TRY(directory_.directories().forget(id));
  slot.damage.reset();
  set_bad_log(slot, false);
  slot.offline = slot.damaged = slot.torn = slot.salvaged = false;
  // A failure is harmless. The leftover entry only makes the broker look for an obsolete log at the
  // next start.
  static_cast<void>(directory_.extents().withdraw(id));
  return {};
}

/// Waits until the slot's target changes, for at most `longest`. Errors: cancelled.
Result<> Replicas::wait_for_other_target(const Slot& slot, Duration longest) {
  const std::uint64_t version = slot.version;
  const Result<> woken = slots_changed_.wait_until([&] { return slot.version != version; },
                                                   after(env_.clock.now(), longest));
  return !woken && woken.error() == Errc::cancelled ? woken : Result<>();
}

/// Publishes how much of the metadata has taken effect. The oldest change in progress limits that
/// position.
void Replicas::move_applied() {
  applied_ = under_way_.empty() ? compared_ : std::min(compared_, *under_way_.begin());
  if (applied_listener_) applied_listener_(applied_);
  applied_moved_.notify_all();
}

Result<> Replicas::wait_applied(std::int64_t applied, Time deadline) {
  return applied_moved_.wait_until([&] { return applied_ >= applied; }, deadline);
}

ReplicaFetcher& Replicas::fetcher_of(BrokerId leader) {
  std::unique_ptr<ReplicaFetcher>& fetcher = fetchers_[leader];
  if (fetcher == nullptr) {
    const FetcherConfig config{.self = config_.broker_id,
                               .wait_max = config_.fetch_wait_max,
                               .timeout = config_.fetch_timeout,
                               .bytes_max = config_.fetch_bytes_max,
                               .partition_bytes_max = config_.partition_bytes_max};
    fetcher = std::make_unique<ReplicaFetcher>(env_, peers_, config, leader, follower_throttle_);
    fetcher->set_broker_epoch(self_epoch_);
    tasks_.spawn("replicas.fetcher", [fetcher = fetcher.get()] { fetcher->run(); });
  }
  return *fetcher;
}

}  // namespace faultline
