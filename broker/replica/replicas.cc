// Opens, looks up and closes replicas. See reconcile.cc for how they follow the metadata.
//
// The leaders that ask for it are ticked together, twice in a lag time, so a partition needs no
// timer. Every follower is told a new log start within 5 ms, because a client that deletes records
// waits for it.
#include "broker/replica/replicas.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/sort.h"
#include "broker/replica/repair/repair.h"

namespace faultline {
namespace {

constexpr TracePoint partition_offline{"replicas.offline", TraceLevel::error};
constexpr TracePoint log_missing{"replicas.log_missing", TraceLevel::warning};
constexpr TracePoint partition_damaged{"replicas.damaged", TraceLevel::warning};

// Leaders check for lagging followers this many times within the maximum lag time.
constexpr int ticks_per_lag_time = 2;

// The number of logs that are recovered concurrently. Their reads and writes keep a disk busy
// without delaying all other I/O.
constexpr std::uint64_t openings_at_once = 8;

}  // namespace

Replicas::Replicas(Env& env, PartitionDirectories& directory, const ReplicasConfig& config,
                   Peers peers)
    : env_(env),
      directory_(directory),
      config_(config),
      peers_(std::move(peers)),
      host_{.env = env,
            .self = config.broker_id,
            .lag_time_max = config.lag_time_max,
            .disk_timeout = config.disk_timeout,
            .fetch_backoff = config.fetch_backoff,
            .repair_timeout = config.fetch_timeout,
            .brokers = {},
            .rack_of =
                [this](BrokerId id) {
                  const metadata::BrokerRecord* broker =
                      image_ == nullptr ? nullptr : image_->broker(id);
                  return broker == nullptr || !broker->rack ? std::string_view()
                                                            : std::string_view(*broker->rack);
                },
            .propose =
                [this](Partition& partition, const replication::IsrProposal& proposal) {
                  isr_updates_.submit(partition, proposal);
                },
            .may_fetch = [this](Partition& partition,
                                BrokerId leader) { fetcher_of(leader).add(partition); },
            .fetch_changed =
                [this](Partition& partition, BrokerId leader) {
                  if (const auto fetcher = fetchers_.find(leader); fetcher != fetchers_.end())
                    fetcher->second->look_at(partition);
                },
            .cannot_write =
                [this](Partition& partition) {
                  fetcher_of(partition.leader())
                      .report_unwritable(partition.id(), partition.leader_epoch());
                },
            .wants_tick = [this](Partition& partition) { want_tick_.insert(partition.id()); },
            .log_failed = [this](Partition& partition) { note_failure(partition); },
            .repair = [this](Partition& partition) { repair(partition); },
            .producers_max = config.producers_max,
            .extents = &directory.extents(),
            .awaits_first_batches = config.awaits_first_batches},
      follower_throttle_(config.broker_id, config.follower_bytes_per_second),
      leader_throttle_(config.broker_id, config.leader_bytes_per_second),
      isr_updates_(env, peers_, config.broker_id),
      scrubber_(env, config.scrub_interval, [this] { return partitions(); }),
      jobs_(env.tasks),
      tasks_(env.tasks) {}

Replicas::~Replicas() { directory_.directories().on_failure({}); }

Result<std::unique_ptr<Replicas>> Replicas::open(Env& env, PartitionDirectories& directory,
                                                 const ReplicasConfig& config, Peers peers) {
  std::unique_ptr<Replicas> replicas(new Replicas(env, directory, config, std::move(peers)));
  TRY(replicas->open_logs());
  if (!directory.directories().can_take_logs())
    return *directory.directories().all().back().failure;

  Replicas* self = replicas.get();
  directory.directories().on_failure([self] { self->follow_directories(); });
  self->tasks_.spawn("replicas.metadata", [self] { self->follow_metadata(); });
  self->tasks_.spawn("replicas.ticks", [self] { self->tick_leaders(); });
  self->tasks_.spawn("replicas.isr", [self] { self->isr_updates_.run(); });
  self->tasks_.spawn("replicas.scrubber", [self] { self->scrubber_.run(); });
  return replicas;
}

Result<> Replicas::open_logs() {
  const std::vector<PartitionDirectories::FoundDirectory> found = TRY(directory_.take_logs());
  Semaphore permits(openings_at_once);
  Result<> opened;
  TaskGroup openings(env_.tasks);

  for (const PartitionDirectories::FoundDirectory& directory : found) {
    TRY(permits.acquire());
    const TopicIdPartition id{directory.topic_id, directory.name.partition};
    slots_[id].name = directory.name;
    names_.insert(directory.name);
    openings.spawn("replicas.open", [&, id] {
      const Result<> one = open_one(id, slots_.at(id));
      if (opened && !one) opened = one;
      permits.release();
    });
  }

  openings.join();
  add_missing_logs();
  return opened;
}

// The topic's settings are applied later, because no setting affects how existing data is read.
Result<> Replicas::open_one(const TopicIdPartition& id, Slot& slot) {
  const TopicConfig& settings = config_.topic_defaults;
  const PartitionDirectories::FoundDirectory found{slot.name, id.topic_id};
  PartitionDirectories::FoundLog opened =
      TRY(directory_.open_log(found, log_config_of(settings, config_.disk_timeout)));
  const std::string name = to_string(slot.name);

  if (opened.refused && !slot.damage) {
    const Result<DamagedLog> log = directory_.open_damaged(found);
    const Result<DurableExtent> former = log ? log->former_extent() : log.error();
    slot.damage = Damage{
        .offset = {},
        .former_end = former ? controller::LogEnd{former->leader_epoch, former->end} : unknown_end};
  }
  if (opened.refused) {
    slot.damage->offset = opened.report.damaged_segment;
    slot.damage->may_pass = opened.report.unreadable;
  } else {
    slot.damage.reset();
  }

  set_bad_log(slot, opened.log == nullptr);
  slot.open_error = opened.error;
  slot.damaged = opened.report.damaged;
  slot.torn = opened.report.torn;
  slot.salvaged = opened.report.salvaged;

  if (opened.refused || slot.damaged) env_.trace.emit(partition_damaged, {{"partition", name}});
  if (slot.bad_log) {
    env_.trace.emit(partition_offline, {{"partition", name}});
  } else {
    const UnrepairedRanges unrepaired =
        opened.report.has_unrepaired ? opened.log->read_unrepaired() : UnrepairedRanges();
    slot.partition =
        std::make_shared<Partition>(host_, id.topic_id, slot.name, settings, std::move(opened.log));
    slot.partition->repairs().restore(unrepaired);
  }
  return {};
}

// If a log's directory is gone, an empty log must not replace that log and become the leader.
void Replicas::add_missing_logs() {
  std::vector<TopicIdPartition> known = directory_.directories().noted_logs();
  std::ranges::copy(directory_.extents().logs(), std::back_inserter(known));
  const std::set<TopicIdPartition> set_aside = directory_.strays().partitions();
  for (const TopicIdPartition& id : known) {
    const auto [missing, is_new] = slots_.try_emplace(id);
    if (!is_new) continue;
    const std::optional<DurableExtent> extent = directory_.extents().of(id);
    // A log has no extent if it was empty, if it was being cut, or if the extent is lost. The end 0
    // then only means that no record is known, so the controller still waits for all replicas.
    const DurableExtent former = extent.value_or(DurableExtent{});
    Slot& slot = missing->second;
    set_bad_log(slot, true);
    slot.offline = directory_.directories().is_offline(id);
    slot.damage = Damage{.offset = {}, .former_end = {former.leader_epoch, former.end}};
    // The offline directory may come back with records.
    if ((slot.offline || set_aside.contains(id)) && !extent) slot.damage->former_end = unknown_end;
    if (slot.offline) continue;
    env_.trace.emit(
        log_missing,
        {{"topic_id", to_string(id.topic_id)}, {"index", id.partition}, {"end", former.end}});
  }

  // Newer metadata may assign a stray to this broker again. It then counts as a missing log until
  // restore() has taken it back.
  for (const TopicIdPartition& id : set_aside) {
    const auto [missing, is_new] = slots_.try_emplace(id);
    if (!is_new) continue;
    set_bad_log(missing->second, true);
    missing->second.damage = Damage{.offset = {}, .former_end = unknown_end};
  }
}

void Replicas::set_bad_log(Slot& slot, bool is_bad) {
  if (std::exchange(slot.bad_log, is_bad)) --bad_logs_;
  if (is_bad) ++bad_logs_;
  if (is_bad && slot.partition != nullptr) host_.journal->note_withdrawal();
}

void Replicas::withdraw(Slot& slot) {
  slot.leaving = std::exchange(slot.partition, nullptr);
  host_.journal->note_withdrawal();
}

const Partition* Replicas::find(const TopicIdPartition& id) const {
  const auto slot = slots_.find(id);
  return slot == slots_.end() ? nullptr : slot->second.partition.get();
}

const Replicas::Losses& Replicas::begin_registration() {
  reported_ = {.damaged = {}, .torn = {}, .all_torn = directory_.extents().is_incomplete()};
  for (auto& [id, slot] : slots_) {
    if (slot.bad_log || slot.damaged || slot.salvaged) {
      reported_.damaged.push_back(id);
    } else if (slot.torn) {
      reported_.torn.push_back(id);
    }
    if (slot.report == Report::due) slot.report = Report::sent;
  }
  epoch_before_report_ = self_epoch_;
  must_register_ = false;
  return reported_;
}

// The error messages omit topic names, because names can be long and a response repeats the message
// for each partition.
Outcome<std::shared_ptr<Partition>> Replicas::in_slot(const metadata::TopicImage& topic,
                                                      std::int32_t index) const {
  if (index < 0 || static_cast<std::size_t>(index) >= topic.partitions.size()) {
    return ApiError(ErrorCode::unknown_topic_or_partition, "the topic has no such partition");
  }
  const auto found = slots_.find({topic.id, index});
  if (found == slots_.end())
    return ApiError(ErrorCode::not_leader_or_follower, "this broker has no replica of it");
  if (found->second.bad_log)
    return ApiError(ErrorCode::kafka_storage_error, "the partition's log cannot be opened");
  if (found->second.partition == nullptr)
    return ApiError(ErrorCode::not_leader_or_follower, "the replica is being made");
  return found->second.partition;
}

Outcome<std::shared_ptr<Partition>> Replicas::partition(std::string_view topic,
                                                        std::int32_t index) const {
  const metadata::TopicImage* found = image_ == nullptr ? nullptr : image_->topic(topic);
  if (found == nullptr)
    return ApiError(ErrorCode::unknown_topic_or_partition, "there is no such topic");
  return in_slot(*found, index);
}

Outcome<std::shared_ptr<Partition>> Replicas::partition(const Uuid& topic,
                                                        std::int32_t index) const {
  const metadata::TopicImage* found = image_ == nullptr ? nullptr : image_->topic(topic);
  if (found == nullptr)
    return ApiError(ErrorCode::unknown_topic_id, "no topic with id " + to_string(topic));
  return in_slot(*found, index);
}

std::vector<std::shared_ptr<Partition>> Replicas::partitions() const {
  std::vector<std::shared_ptr<Partition>> all;
  all.reserve(slots_.size());
  for (const auto& [id, slot] : slots_) {
    if (slot.partition != nullptr) all.push_back(slot.partition);
  }
  return all;
}

std::vector<TopicIdPartition> Replicas::refused() const {
  std::vector<TopicIdPartition> names;
  for (const auto& [id, slot] : slots_) {
    if (slot.damage && !slot.damage->may_pass && !slot.offline) names.push_back(id);
  }
  return names;
}

bool Replicas::is_changing_logs() const {
  return std::ranges::any_of(slots_, [](const auto& entry) { return entry.second.job_runs; });
}

std::vector<TopicIdPartition> Replicas::offline() const {
  std::vector<TopicIdPartition> names;
  if (bad_logs_ == 0) return names;  // Each Metadata request asks.
  for (const auto& [id, slot] : slots_) {
    if (slot.bad_log) names.push_back(id);
  }
  ENSURE(names.size() == bad_logs_);
  return names;
}

std::optional<controller::LogState> Replicas::log_state(const TopicIdPartition& id) const {
  const auto found = slots_.find(id);
  if (found == slots_.end()) return std::nullopt;
  const Slot& slot = found->second;

  // A missing log is not replaced before the election (see restore() and step()). It takes part as
  // the empty log that would replace it, because the other replicas may have no log either.
  constexpr controller::LogEnd empty_log{};
  if (slot.damage) {
    const controller::LogEnd former_end = slot.damage->former_end;
    const bool may_come_back = directory_.directories().is_offline(id);
    const bool may_begin_anew = !may_come_back && !slot.damage->offset && former_end.offset == 0;
    return controller::LogState{.end = may_begin_anew ? empty_log : controller::no_log,
                                .torn = may_come_back,
                                .former_end = former_end};
  }
  if (slot.partition == nullptr && slot.target && !slot.bad_log)
    return controller::LogState{.end = empty_log, .torn = true, .former_end = slot.former_end};
  if (slot.partition == nullptr || slot.partition->log().fenced()) return std::nullopt;

  const PartitionLog& log = slot.partition->log();
  const replication::FollowerLog held{log.log_start(), log.log_end(), log.epochs()};

  // A leader may have committed records of earlier epochs without writing any records itself. Its
  // log must not lose an election to a stale log whose last batch has a higher epoch (Raft, section
  // 5.4.2).
  const bool torn = slot.torn || slot.salvaged || reported_.all_torn;
  const bool was_reported = torn || std::ranges::binary_search(reported_.damaged, id);
  const std::int32_t written = replication::epoch_held(held, log.noted_high_watermark());
  const std::int32_t epoch =
      was_reported && held.start < held.end ? log.epochs().latest().value_or(written) : written;
  return controller::LogState{
      .end = {epoch, log.log_end()}, .torn = torn, .former_end = slot.former_end};
}

// Handles a failed log. After a failed sync the log may lack acknowledged records, so this also
// tries to record the damage on disk.
void Replicas::note_failure(Partition& partition) {
  // A truncation has found damage. The disk works, and the other logs are unaffected.
  if (partition.log().fence_reason() == Errc::corrupt) {
    const std::optional<LogDamage> damage = partition.edit_log()->take_damage();
    return close_damaged(partition, damage ? damage->met_at : partition.log_end_offset());
  }

  jobs_.spawn("replicas.damage", [kept = partition.shared_from_this()] {
    static_cast<void>(kept->edit_log()->note_damage());
  });

  LogDirectories& directories = directory_.directories();
  LogDirectory* const home = directories.home_of(partition.id());
  if (home != nullptr && home != &directories.first())
    return directories.fail(*home, partition.log().fence_reason());
  if (disk_failure_) return;
  disk_failure_ = partition.log().fence_reason();
  if (failure_listener_) failure_listener_();
}

void Replicas::tick_leaders() {
  while (sleep_until(after(env_.clock.now(), config_.lag_time_max / ticks_per_lag_time))) {
    for (const TopicIdPartition& id : std::exchange(want_tick_, {})) {
      const auto slot = slots_.find(id);
      if (slot != slots_.end() && slot->second.partition != nullptr) slot->second.partition->tick();
      maybe_yield_briefly();
    }
  }
}

void Replicas::repair(Partition& partition) {
  jobs_.spawn("replicas.repair", [this, kept = partition.shared_from_this()] {
    // Use half of the read's timeout, which leaves time to ask a second broker if the first does
    // not respond.
    Repair in_place(env_, peers_, *kept,
                    {others_with(kept->id()), self_epoch_, config_.fetch_timeout / 2});
    if (const std::optional<std::int64_t> offset = in_place.run()) close_damaged(*kept, *offset);
  });
}

/// Returns the brokers that may have the batches that this broker has lost. The leader comes first,
/// followed by the members of the ISR.
std::vector<BrokerId> Replicas::others_with(const TopicIdPartition& partition) const {
  const metadata::PartitionRecord* record =
      image_ == nullptr ? nullptr : image_->partition(partition.topic_id, partition.partition);
  if (record == nullptr) return {};
  std::vector<BrokerId> others = record->replicas;
  std::erase_if(others, [&](BrokerId id) {
    const auto broker = host_.brokers.find(id);
    return id == config_.broker_id || broker == host_.brokers.end() || broker->second.fenced;
  });

  const auto rank = [&](BrokerId id) {
    if (id == record->leader) return std::pair(0, id);
    return std::pair(replication::contains(record->isr, id) ? 1 : 2, id);
  };
  sort_range(others, {}, rank);
  return others;
}

void Replicas::resign() {
  tasks_.cancel();
  tasks_.join();
  jobs_.cancel();
  jobs_.join();
  for (const std::shared_ptr<Partition>& partition : partitions()) partition->end_role();
}

Result<> Replicas::close() {
  resign();
  Result<> closed;
  TaskGroup closings(env_.tasks);
  for (const std::shared_ptr<Partition>& partition : partitions()) {
    closings.spawn("replicas.close", [&closed, partition] {
      const Result<> one = partition->edit_log()->close();
      if (closed && !one) closed = one;
    });
    maybe_yield_briefly();
  }
  closings.join();
  return closed;
}

}  // namespace faultline
