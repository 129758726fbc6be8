#include "harness/systems/broker/monitors/logs/commit_monitor.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "base/sort.h"
#include "broker/catalog/counters.h"
#include "harness/systems/broker/monitors/logs/exemptions.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

// Comparing producer states is the most expensive part, so only every fourth look does it.
constexpr std::uint64_t looks_per_producers = 4;

checkers::ProducerMark mark_of(std::int64_t id, const replication::ProducerEntry& entry) {
  checkers::ProducerMark mark{
      .producer = id, .epoch = entry.epoch, .last_offset = entry.last_offset};
  auto iterator = mark.batches.begin();
  for (auto batch = entry.batches().rbegin();
       batch != entry.batches().rend() && iterator != mark.batches.end(); ++batch) {
    *iterator++ = {.last_sequence = batch->last_sequence, .last_offset = batch->last_offset};
  }
  return mark;
}

void read_marks(const Partition& partition, bool syncs, bool with_producers,
                checkers::ReplicaMarks& marks) {
  const PartitionLog& log = partition.log();
  marks.leads = partition.leads();
  marks.leader_epoch = partition.leader_epoch();
  marks.log_start = log.log_start();
  marks.high_watermark = partition.high_watermark();
  marks.safe_end = syncs ? log.durable_end() : log.written_end();
  marks.log_end = log.log_end();

  marks.epochs.clear();
  for (const EpochStart& start : log.epoch_starts())
    marks.epochs.push_back({start.epoch, start.start_offset});
  marks.producers.clear();
  if (!with_producers) return;
  for (const auto& [id, entry] : log.producers().entries())
    marks.producers.push_back(mark_of(id, entry));
}

// Returns the view of a leader that has newer state than `decided`. The controller may have sent it
// a decision that no process has applied yet.
std::optional<checkers::PartitionView> newer_view(const checkers::PartitionView& decided,
                                                  std::span<const RunningReplica> running) {
  std::optional<checkers::PartitionView> view;
  for (const RunningReplica& replica : running) {
    const replication::Leader* const leader = replica.partition->leading();
    if (leader == nullptr) continue;
    const replication::PartitionState& committed = leader->isr().committed();
    if (committed.partition_epoch <= (view ? view->partition_epoch : decided.partition_epoch))
      continue;
    view = decided;
    view->partition_epoch = committed.partition_epoch;
    view->leader = committed.leader;
    view->leader_epoch = committed.leader_epoch;
    view->isr = committed.isr;
    view->elr.clear();
  }
  return view;
}

std::int64_t end_of_acknowledged(const std::map<std::int64_t, std::int64_t>& records) {
  return records.empty() ? 0 : records.rbegin()->first + 1;
}

}  // namespace

CommitMonitor::CommitMonitor(WatchedCluster& cluster, const ViewMonitor& views,
                             const DecisionMonitor& decisions, const LogEvents& events)
    : Monitor(cluster),
      views_(views),
      decisions_(decisions),
      events_(events),
      minimum_is_fixed_(!minimum_may_change(state_.scenario)),
      minimum_watch_({.partition_epoch = first_value(counters::partition_epoch, 0),
                      .high_watermark = first_value<std::int64_t>(counters::offset, 0)}) {
  subscribe<OffsetAnswered>([this](const BrokerHost& host, const OffsetAnswered& answer) {
    if (answer.claim == OffsetAnswered::deleted) note_deletion(host, answer);
  });
}

void CommitMonitor::look(RunningServers servers) {
  follow_views();
  follow_made_topics();
  follow_context(servers);
  follow_clients();
  for (const RunningServer& server : servers) {
    changes_.take(server, [this](const Partition& partition) {
      note_changed(partition.id());
      return Recheck::if_changed;
    });
  }

  const bool with_producers = ++looks_ % looks_per_producers == 0;
  sort_range(due_, {}, &Watched::rank);
  for (Watched* const watched : due_) {
    if (!watched->has_changed && !with_producers) continue;
    const std::span<const RunningReplica> running = cluster_.running_replicas(servers, watched->id);
    const bool lacks_records = check_replicas(*watched, running, with_producers);
    const bool is_below_minimum = check_minimum(*watched, running);
    watched->has_changed = lacks_records || is_below_minimum;
    watched->is_due = watched->has_changed || !with_producers;
  }
  std::erase_if(due_, [](const Watched* watched) { return !watched->is_due; });
}

void CommitMonitor::spot_check(RunningServers /*servers*/) {
  follow_views();
  follow_made_topics();
}

void CommitMonitor::spot_check_partition(const TopicIdPartition& id,
                                         std::span<const RunningReplica> replicas) {
  const auto watched = watched_.find(id);
  if (watched == watched_.end()) return;
  check_replicas(watched->second, replicas, false);
  note_changed(watched->second);
}

// --- what has changed ---

void CommitMonitor::note_deletion(const BrokerHost& host, const OffsetAnswered& answer) {
  const auto found = host.broker()->replicas().partition(answer.topic, answer.partition);
  if (!found) return;
  // The name may be that of a recreated topic by now, whose log starts earlier.
  std::int64_t& start = confirmed_starts_[(*found)->id()];
  start = std::max(start, std::min(answer.end, (*found)->log_start_offset()));
  note_changed((*found)->id());
  cluster_.spot_check_soon((*found)->name());
}

void CommitMonitor::note_changed(Watched& watched) {
  watched.has_changed = true;
  if (!std::exchange(watched.is_due, true)) due_.push_back(&watched);
}

void CommitMonitor::note_changed(const TopicIdPartition& id) {
  if (const auto watched = watched_.find(id); watched != watched_.end())
    note_changed(watched->second);
}

void CommitMonitor::follow_views() {
  const std::int64_t before = std::exchange(applied_, views_.applied());
  if (before == applied_) return;

  if (std::exchange(removals_, views_.removals()) != views_.removals()) {
    const auto is_gone = [&](const Watched* watched) {
      return views_.find(watched->id) == nullptr;
    };
    std::erase_if(due_, is_gone);
    std::erase_if(by_name_, [&](const auto& entry) { return is_gone(entry.second); });
    std::erase_if(watched_, [&](const auto& entry) { return is_gone(&entry.second); });
  }

  std::size_t rank = 0;
  auto next = watched_.begin();
  for (const auto& [id, decided] : views_.partitions()) {
    const auto entry = watched_.try_emplace(next, id);
    next = std::next(entry);
    Watched& watched = entry->second;
    watched.rank = rank++;
    if (watched.decided == nullptr) {
      watched.id = id;
      watched.decided = &decided;
      by_name_[watched.name()] = &watched;
      read_settings(watched);
    }
    if (decided.as_of > before) note_changed(watched);
  }
}

void CommitMonitor::follow_context(RunningServers servers) {
  Context context{.turnover = cluster_.replicas().turnover(),
                  .elected_uncleanly =
                      views_.elected_uncleanly().size() + decisions_.elected_uncleanly().size(),
                  .has_gaps = decisions_.has_gaps(),
                  .is_auditing = state_.auditing};
  for (const RunningServer& server : servers) {
    if (server.has_replicas()) context.registered.push_back(views_.is_registered(*server.broker));
  }
  if (context == context_ && cluster_.skips_unchanged()) return;
  for (auto& [id, watched] : watched_) note_changed(watched);
  context_ = std::move(context);
}

// A test states the settings of a topic when it makes or alters that topic.
void CommitMonitor::follow_made_topics() {
  if (made_topics_ == state_.made_topics) return;
  const auto before = std::exchange(made_topics_, state_.made_topics);
  for (const auto& [topic, settings] : made_topics_) {
    if (const auto old = before.find(topic); old != before.end() && old->second == settings)
      continue;
    for (auto named = by_name_.lower_bound({topic, 0});
         named != by_name_.end() && named->first.topic == topic; ++named) {
      read_settings(*named->second);
      note_changed(*named->second);
    }
  }
}

// An acknowledgement may reach its producer long after the replicas have last changed.
void CommitMonitor::follow_clients() {
  auto named = by_name_.begin();
  const auto find = [&](const TopicPartition& name) {
    // Both maps are sorted by name, so the next entry is often the right one.
    if (named == by_name_.end() || named->first != name) named = by_name_.find(name);
    return named == by_name_.end() ? nullptr : named++->second;
  };
  for (const auto& [name, records] : state_.acknowledged) {
    Watched* const watched = find(name);
    if (watched != nullptr && watched->acknowledged_end != end_of_acknowledged(records))
      note_changed(*watched);
  }
  for (const auto& [name, offset] : state_.gone_below) {
    Watched* const watched = find(name);
    if (watched != nullptr && watched->gone_below != offset) note_changed(*watched);
  }
}

void CommitMonitor::read_settings(Watched& watched) const {
  const std::string& topic = watched.name().topic;
  watched.settings = {.syncs = state_.syncs(topic),
                      .allows_unclean_election = state_.allows_unclean_election(topic),
                      .minimum = static_cast<std::size_t>(state_.min_insync_replicas(topic))};
}

// --- the rules; each function returns whether one is broken ---

bool CommitMonitor::is_exempt(const Watched& watched) const {
  const checkers::Subject& partition = watched.decided->view.partition;
  const bool may_have_lost = views_.elected_uncleanly().contains(partition) ||
                             decisions_.elected_uncleanly().contains(partition) ||
                             (decisions_.has_gaps() && watched.settings.allows_unclean_election);
  return state_.run.skips(!disks_keep_promises(state_.scenario),
                          "committed records in runs whose faults may destroy the last copy") ||
         (!watched.settings.syncs && is_unsynced(state_, watched.name().topic)) ||
         state_.run.skips(
             may_have_lost,
             "committed records after an unclean election, because that may lose them");
}

bool CommitMonitor::check_replicas(Watched& watched, std::span<const RunningReplica> running,
                                   bool with_producers) {
  if (!cluster_.skips_unchanged()) read_settings(watched);
  const auto acknowledged = state_.acknowledged.find(watched.name());
  watched.acknowledged_end =
      acknowledged == state_.acknowledged.end() ? 0 : end_of_acknowledged(acknowledged->second);
  const auto gone = state_.gone_below.find(watched.name());
  watched.gone_below = gone == state_.gone_below.end() ? 0 : gone->second;
  if (is_exempt(watched)) return false;

  with_producers = with_producers && !running.empty() &&
                   !events_.has_expired_producers(*running.front().partition);
  if (marks_.size() < running.size()) marks_.resize(running.size());
  for (std::size_t i = 0; i < running.size(); ++i) {
    read_marks(*running[i].partition, watched.settings.syncs, with_producers, marks_[i]);
    marks_[i].node = running[i].server->broker->node_id();
    marks_[i].registered = views_.is_registered(*running[i].server->broker);
  }

  if (with_producers && running.size() > 1) state_.run.count(rule_sets::replica_producers);
  const auto confirmed = confirmed_starts_.find(watched.id);
  const std::int64_t deleted_below =
      std::max(watched.gone_below, confirmed == confirmed_starts_.end() ? 0 : confirmed->second);
  const std::optional<checkers::PartitionView> newer = newer_view(watched.decided->view, running);
  return report(rule_sets::replica_sets, watch_.observe(newer ? *newer : watched.decided->view,
                                                        std::span(marks_).first(running.size()),
                                                        watched.acknowledged_end, deleted_below));
}

bool CommitMonitor::check_minimum(const Watched& watched, std::span<const RunningReplica> running) {
  if (!disks_keep_promises(state_.scenario)) return false;  // is_exempt() has counted that.
  if (state_.run.skips(!minimum_is_fixed_,
                       "watermarks in runs that change min.insync.replicas, because a leader "
                       "learns of that late"))
    return false;
  bool is_broken = false;
  for (const auto& [server, partition] : running) {
    if (!partition->leads()) continue;
    const replication::PartitionState& known = partition->leading()->isr().committed();
    const checkers::LeaderMarks marks{.node = server->broker->node_id(),
                                      .partition_epoch = known.partition_epoch,
                                      .replicas = known.replicas.size(),
                                      .in_sync = known.isr.size(),
                                      .high_watermark = partition->high_watermark()};
    is_broken |= report(
        rule_sets::watermarks,
        minimum_watch_.observe(watched.decided->view.partition, marks, watched.settings.minimum));
  }
  return is_broken;
}

}  // namespace faultline::harness
