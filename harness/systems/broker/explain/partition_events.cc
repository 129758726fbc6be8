#include "harness/systems/broker/explain/partition_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

using enum Weight;

// This time is longer than a healthy simulated cluster needs to add a replica to the ISR or remove
// it.
constexpr Duration lasting_time = 3s;

bool among(const std::vector<std::int32_t>& brokers, std::int32_t id) {
  return std::ranges::find(brokers, id) != brokers.end();
}

std::string lacking(std::int64_t records) {
  return records > 0 ? ", without " + counted(records, "committed record") : "";
}

}  // namespace

bool PartitionEvents::Lasting::is_due(bool holds, Time now) {
  if (!holds) *this = {};
  if (holds && !since) since = now;
  return holds && now - *since >= lasting_time && !std::exchange(told, true);
}

void PartitionEvents::say(std::string kind, Weight weight, const Timeline& timeline,
                          std::string node, std::string text, RunEvent::Role role,
                          std::vector<std::int64_t> offsets) const {
  tell_({std::move(kind), std::move(node), std::move(text), about::log_of(timeline.name), weight,
         role, Time{}, std::move(offsets)});
}

void PartitionEvents::started(const std::string& node) {
  for (auto& [id, process] : processes_) {
    if (process.node == node) process.scan.forget();
  }
  for (auto& [id, timeline] : timelines_) {
    const auto replica = timeline.replicas.find(node);
    if (replica != timeline.replicas.end())
      replica->second = {.copy = replica->second.copy, .restarted = true};
  }
}

void PartitionEvents::ended(const std::string& node, bool role_matters) {
  for (const auto& [id, timeline] : timelines_) {
    const auto replica = timeline.replicas.find(node);
    if (replica == timeline.replicas.end() || replica->second.restarted) continue;
    const Copy& copy = replica->second.copy;
    if (copy.end > copy.durable) {
      say("replica.unsynced", routine, timeline, node,
          fmt::format(" with {} of {} unsynced", counted(copy.end - copy.durable, "record"),
                      timeline.name),
          RunEvent::Role::circumstance);
    } else if (role_matters && copy.leads && timeline.replicas.size() > 1) {
      say("replica.was_leader", routine, timeline, node, " while it led " + timeline.name,
          RunEvent::Role::circumstance);
    }
  }
}

void PartitionEvents::sync_failed(const std::string& node, const std::string& partition) {
  for (auto& [id, timeline] : timelines_) {
    if (timeline.name == partition) timeline.replicas[node].sync_failed = true;
  }
}

bool PartitionEvents::check(const std::string& node, Broker& broker, Time now) {
  if (broker.image().applied() > applied_) check_metadata(broker.image());
  Process& process = processes_[broker.node_id()];
  if (process.node.empty()) process.node = node;
  if (now >= process.next_due) {
    process.next_due = no_deadline;
    process.scan.forget();
  }

  const ReplicaScan::Changes& changes = process.scan.scan(broker);
  for (const ReplicaScan::Changed& changed : changes.replicas)
    check_replica(process, broker.node_id(), changed, now);
  return changes.has_quorum_changed;
}

void PartitionEvents::check_replica(Process& process, std::int32_t broker,
                                    const ReplicaScan::Changed& changed, Time now) {
  const std::string& node = process.node;
  const Copy& copy = changed.position;
  Timeline& timeline = timelines_[changed.replica->id()];
  if (timeline.name.empty()) {
    timeline.id = changed.replica->id();
    timeline.name = changed.replica->name();
  }
  Replica& replica = timeline.replicas[node];
  replica.process = &process;

  Copy before = std::exchange(replica.copy, copy);
  if (broker == timeline.decided.leader &&
      (std::exchange(timeline.leader, &replica) != &replica || copy.end != before.end))
    revisit_followers(timeline);
  if (std::exchange(replica.restarted, false)) {
    check_return(timeline, node, before, copy);
    before = {
        .end = copy.end, .durable = copy.durable, .watermark = copy.watermark, .start = copy.start};
  }

  if (replica.sync_failed || copy.end < before.end) check_log(timeline, node, before, copy);
  if (copy.leads) check_leader(timeline, node, before, copy);
  if (copy.leads && copy.epoch == timeline.led_epoch && copy.end > before.end)
    check_appends(timeline, node, *changed.replica, before.end);
  if (copy.follows) check_follower(timeline, replica, broker, before, now);
}

// A follower is stuck or shut out by what the leader and the controller do, while it stays as it
// is.
void PartitionEvents::revisit_followers(const Timeline& timeline) {
  for (const auto& [node, replica] : timeline.replicas) {
    if (replica.copy.follows && replica.process != nullptr)
      replica.process->scan.revisit(timeline.id);
  }
}

void PartitionEvents::check_metadata(const metadata::ClusterImage& image) {
  applied_ = image.applied();
  for (const auto& [id, broker] : image.brokers()) {
    if (!std::exchange(fenced_[id], broker.fenced) && broker.fenced)
      tell_({"broker.fenced",
             broker_called(id),
             "was fenced by the controller",
             {about::registration(broker_called(id))},
             routine});
  }

  for (const auto& [id, topic] : image.topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      Timeline& timeline = timelines_[{id, record.partition}];
      if (timeline.decided == record) continue;
      timeline.id = {id, record.partition};
      timeline.name = to_string(TopicPartition{topic.name, record.partition});
      if (timeline.decided.replicas.size() > 1) check_decision(timeline, record, image);
      timeline.decided = record;
      const auto leader = timeline.replicas.find(broker_called(record.leader));
      timeline.leader = leader == timeline.replicas.end() ? nullptr : &leader->second;
      revisit_followers(timeline);
    }
  }
}

/// Emits events for an unclean election, the loss of the leader, or a change of the ISR.
void PartitionEvents::check_decision(Timeline& timeline, const metadata::PartitionRecord& record,
                                     const metadata::ClusterImage& image) const {
  const metadata::PartitionRecord& before = timeline.decided;
  if (record.leader == metadata::no_broker) {
    if (before.leader != record.leader)
      say("partition.leaderless", routine, timeline, {}, timeline.name + " had no leader");
    return;
  }

  if (record.leader != before.leader && !among(before.isr, record.leader)) {
    if (!among(before.elr, record.leader))
      say("partition.unclean_election", alarming, timeline, broker_called(record.leader),
          "was elected for " + timeline.name + " although it was not in sync");
    return;
  }

  if (record.isr.size() == 1 && before.isr.size() > 1) {
    return say("isr.alone", notable, timeline, broker_called(record.isr.front()),
               "was the only replica of " + timeline.name + " in sync");
  }

  for (const std::int32_t id : before.isr) {
    if (!among(record.isr, id))
      say("isr.left", routine, timeline, broker_called(id), "left the ISR of " + timeline.name);
  }
  for (const std::int32_t id : record.isr) {
    if (among(before.isr, id)) continue;
    const std::string oddity =
        lacking(timeline.committed - timeline.replicas[broker_called(id)].copy.end) +
        (image.active(id) ? "" : ", although it was fenced");
    say("isr.joined", oddity.empty() ? routine : alarming, timeline, broker_called(id),
        "joined the ISR of " + timeline.name + oddity);
  }
}

/// Emits an event that compares a restarted replica's log with its state before the restart.
void PartitionEvents::check_return(const Timeline& timeline, const std::string& node,
                                   const Copy& before, const Copy& copy) const {
  if (copy.end < before.end) {
    const std::int64_t synced = before.durable - copy.end;
    const std::int64_t committed = std::min(before.end, timeline.committed) - copy.end;
    std::string of_them;
    if (synced > 0) {
      of_them = fmt::format(", of which it had counted {} as synced", synced);
    } else if (committed > 0) {
      of_them = fmt::format(", {} of them committed", committed);
    }
    say("replica.back_with_less", of_them.empty() ? notable : alarming, timeline, node,
        fmt::format("came back without {} at the end of {}{}",
                    counted(before.end - copy.end, "record"), timeline.name, of_them),
        RunEvent::Role::change, {copy.end, before.end});
  } else if (copy.aborts < before.aborts) {
    say("replica.forgot_aborts", alarming, timeline, node,
        fmt::format("came back, and had forgotten {} of {}",
                    counted(before.aborts - copy.aborts, "aborted transaction"), timeline.name));
  } else if (copy.durable > before.durable) {
    say("replica.back_with_unsynced", notable, timeline, node,
        fmt::format("came back, found {} of {}, and counted the log as durable",
                    counted(copy.durable - before.durable, "unsynced record"), timeline.name));
  } else {
    say("replica.back", routine, timeline, node, "came back");
  }
}

/// Emits an event if the replica ignored a failed sync or truncated its log.
void PartitionEvents::check_log(Timeline& timeline, const std::string& node, const Copy& before,
                                const Copy& copy) const {
  if (copy.durable > before.durable && std::exchange(timeline.replicas[node].sync_failed, false)) {
    say("replica.ignored_failed_sync", alarming, timeline, node,
        fmt::format("went on after the failed sync, and counted {} as durable up to offset {}",
                    timeline.name, copy.durable));
  }

  if (copy.end >= before.end || copy.leads || before.start == before.end) return;
  // Below the high watermark, a replica may still hold a deposed leader's records, unless the
  // replica is eligible for election.
  const auto is_this = [&](std::int32_t id) { return broker_called(id) == node; };
  const bool counts = std::ranges::any_of(timeline.decided.isr, is_this) ||
                      std::ranges::any_of(timeline.decided.elr, is_this);
  const std::int64_t committed =
      std::min(before.end, counts ? timeline.committed : before.watermark) - copy.end;

  say("replica.truncated", committed > 0 ? alarming : notable, timeline, node,
      fmt::format("cut {} off its log of {}, back to offset {}{}{}",
                  counted(before.end - copy.end, "record"), timeline.name, copy.end,
                  committed > 0 && copy.end == before.watermark ? " (its own high watermark)" : "",
                  committed > 0 ? fmt::format(", {} of them committed", committed) : ""),
      RunEvent::Role::change, {copy.end, before.end});
}

void PartitionEvents::check_leader(Timeline& timeline, const std::string& node, const Copy& before,
                                   const Copy& copy) const {
  const bool replicated = timeline.decided.replicas.size() > 1;
  if (copy.epoch < timeline.led_epoch) return;

  if (!before.leads || before.epoch != copy.epoch) {
    const bool again = std::exchange(timeline.led_epoch, copy.epoch) == copy.epoch;
    const std::string oddity =
        (again ? ", the same epoch as before" : "") + lacking(timeline.committed - copy.end);
    if (replicated && (copy.epoch > 0 || again))
      say(std::string(leader_began), oddity.empty() ? notable : alarming, timeline, node,
          fmt::format("began to lead {} at offset {} in leader epoch {}{}", timeline.name, copy.end,
                      copy.epoch, oddity),
          RunEvent::Role::change, {copy.end});
    timeline.committed = std::min(timeline.committed, copy.end);
  }

  if (copy.watermark <= timeline.committed) return;
  const std::int32_t epoch = timeline.decided.partition_epoch;
  if (replicated && timeline.decided.isr.size() == 1 &&
      std::exchange(timeline.alone_epoch, epoch) != epoch) {
    say("leader.committed_alone", notable, timeline, node,
        fmt::format("committed records of {} alone, from offset {} on", timeline.name,
                    timeline.committed));
  }
  timeline.committed = copy.watermark;
}

void PartitionEvents::check_appends(Timeline& timeline, const std::string& node,
                                    const Partition& partition, std::int64_t from) const {
  for (RunEvent& event :
       timeline.transactions.appended(timeline.name, partition.log().producers(), from)) {
    event.node = node;
    tell_(std::move(event));
  }
}

/// Emits an event if the follower enters a new epoch, is stuck, or stays out of the ISR after
/// catching up.
void PartitionEvents::check_follower(Timeline& timeline, Replica& replica, std::int32_t broker,
                                     const Copy& before, Time now) const {
  if (timeline.leader == nullptr) return;
  Process& process = *replica.process;
  const std::string& node = process.node;
  const std::int64_t end = replica.copy.end;
  const std::int64_t leader_end = timeline.leader->copy.end;
  if (replica.copy.epoch != before.epoch && replica.copy.epoch > 0) {
    say("follower.began", routine, timeline, node,
        fmt::format("began to follow in leader epoch {}, with {} up to offset {}",
                    replica.copy.epoch, timeline.name, end));
  }

  const bool in_sync = among(timeline.decided.isr, broker);
  const bool copies = end != before.end || end == leader_end;
  if (replica.stuck.is_due(!copies, now)) {
    say("follower.stuck", in_sync ? alarming : notable, timeline, node,
        fmt::format("had been stuck at offset {} of {} for {}, its leader being at {}{}", end,
                    timeline.name, in_seconds(now - *replica.stuck.since), leader_end,
                    in_sync ? ", and still counted as in sync" : ""),
        RunEvent::Role::stall);
  }

  const bool keeps_up = in_sync || copies;
  const bool stays_out = !in_sync && replica.copy.epoch == before.epoch;
  if (keeps_up && replica.shut_out.is_due(stays_out, now) && end >= timeline.committed) {
    say("follower.shut_out", notable, timeline, node,
        fmt::format("had caught up on {}, and was not let back into the ISR", timeline.name),
        RunEvent::Role::stall);
  }

  // A stall may begin at the next turn, in which nothing changes, and it is due without a change.
  if ((end != before.end && end != leader_end) || replica.copy.epoch != before.epoch)
    process.scan.revisit(timeline.id);
  for (const Lasting* lasting : {&replica.stuck, &replica.shut_out}) {
    if (lasting->since && *lasting->since + lasting_time > now)
      process.next_due = std::min(process.next_due, *lasting->since + lasting_time);
  }
}

}  // namespace faultline::harness
