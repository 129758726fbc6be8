#include "harness/systems/kafka/explain/partition_events.h"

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

bool among(const std::vector<std::int32_t>& brokers, std::int32_t id) { return std::ranges::find(brokers, id) != brokers.end(); }

std::string lacking(std::int64_t records) { return records > 0 ? ", without " + counted(records, "committed record") : ""; }

}  // namespace

bool PartitionEvents::Lasting::is_due(bool holds, Time now) {
  if (!holds) *this = {};
  if (holds && !since) since = now;
  return holds && now - *since >= lasting_time && !std::exchange(told, true);
}

void PartitionEvents::say(std::string kind, Weight weight, const Story& story, std::string node, std::string text,
                          RunEvent::Role role) const {
  tell_({std::move(kind), std::move(node), std::move(text), about::log_of(story.name), weight, role});
}

void PartitionEvents::started(const std::string& node) {
  for (auto& [id, story] : stories_) {
    const auto replica = story.replicas.find(node);
    if (replica != story.replicas.end()) replica->second = {.copy = replica->second.copy, .restarted = true};
  }
}

void PartitionEvents::ended(const std::string& node, bool role_matters) {
  for (const auto& [id, story] : stories_) {
    const auto replica = story.replicas.find(node);
    if (replica == story.replicas.end() || replica->second.restarted) continue;
    const Copy& copy = replica->second.copy;
    if (copy.end > copy.durable) {
      say("replica.unsynced", routine, story, node,
          fmt::format(" with {} of {} unsynced", counted(copy.end - copy.durable, "record"), story.name),
          RunEvent::Role::circumstance);
    } else if (role_matters && copy.leads && story.replicas.size() > 1) {
      say("replica.was_leader", routine, story, node, " while it led " + story.name, RunEvent::Role::circumstance);
    }
  }
}

void PartitionEvents::sync_failed(const std::string& node, const std::string& partition) {
  for (auto& [id, story] : stories_) {
    if (story.name == partition) story.replicas[node].sync_failed = true;
  }
}

void PartitionEvents::check(Broker& broker, Time now) {
  if (broker.image().applied() > applied_) check_metadata(broker.image());
  if (!broker.config().has_broker_role()) return;

  const std::string node = broker_called(broker.node_id());
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    Story& story = stories_[partition->id()];
    story.name = partition->name();
    Replica& replica = story.replicas[node];
    const bool follows = partition->following() != nullptr;
    const auto aborts = static_cast<std::int64_t>(partition->log().producers().transactions().aborted_count());
    const Copy copy{partition->log_end_offset(),  partition->log().durable_end(),
                    partition->high_watermark(),  follows || partition->leads() ? partition->leader_epoch() : -1,
                    partition->leads(),           aborts,
                    partition->log_start_offset()};

    Copy before = std::exchange(replica.copy, copy);
    if (std::exchange(replica.restarted, false)) {
      check_return(story, node, before, copy);
      before = {.end = copy.end, .durable = copy.durable, .watermark = copy.watermark, .start = copy.start};
    }

    check_log(story, node, before, copy);
    if (copy.leads) check_leader(story, node, before, copy);
    if (copy.leads && copy.epoch == story.led_epoch && copy.end > before.end) check_appends(story, node, *partition, before.end);
    if (follows) check_follower(story, broker.node_id(), before, now);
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
      Story& story = stories_[{id, record.partition}];
      story.name = to_string(TopicPartition{topic.name, record.partition});
      if (story.decided.replicas.size() > 1) check_decision(story, record, image);
      story.decided = record;
    }
  }
}

void PartitionEvents::check_decision(Story& story, const metadata::PartitionRecord& record,
                                     const metadata::ClusterImage& image) const {
  const metadata::PartitionRecord& before = story.decided;
  if (record.leader == metadata::no_broker) {
    if (before.leader != record.leader) say("partition.leaderless", routine, story, {}, story.name + " had no leader");
    return;
  }

  if (record.leader != before.leader && !among(before.isr, record.leader)) {
    if (!among(before.elr, record.leader))
      say("partition.unclean_election", alarming, story, broker_called(record.leader),
          "was elected for " + story.name + " although it was not in sync");
    return;
  }

  if (record.isr.size() == 1 && before.isr.size() > 1) {
    return say("isr.alone", notable, story, broker_called(record.isr.front()),
               "was the only replica of " + story.name + " in sync");
  }

  for (const std::int32_t id : before.isr) {
    if (!among(record.isr, id)) say("isr.left", routine, story, broker_called(id), "left the in-sync set of " + story.name);
  }
  for (const std::int32_t id : record.isr) {
    if (among(before.isr, id)) continue;
    const std::string oddity = lacking(story.committed - story.replicas[broker_called(id)].copy.end) +
                               (image.active(id) ? "" : ", although it was fenced");
    say("isr.joined", oddity.empty() ? routine : alarming, story, broker_called(id),
        "joined the in-sync set of " + story.name + oddity);
  }
}

void PartitionEvents::check_return(const Story& story, const std::string& node, const Copy& before, const Copy& copy) const {
  if (copy.end < before.end) {
    const std::int64_t synced = before.durable - copy.end;
    const std::int64_t committed = std::min(before.end, story.committed) - copy.end;
    std::string of_them;
    if (synced > 0) {
      of_them = fmt::format(", of which it had counted {} as synced", synced);
    } else if (committed > 0) {
      of_them = fmt::format(", {} of them committed", committed);
    }
    say("replica.back_with_less", of_them.empty() ? notable : alarming, story, node,
        fmt::format("came back without {} at the end of {}{}", counted(before.end - copy.end, "record"), story.name, of_them));
  } else if (copy.aborts < before.aborts) {
    say("replica.forgot_aborts", alarming, story, node,
        fmt::format("came back, and had forgotten {} of {}", counted(before.aborts - copy.aborts, "aborted transaction"),
                    story.name));
  } else if (copy.durable > before.durable) {
    say("replica.back_with_unsynced", notable, story, node,
        fmt::format("came back, found {} of {}, and counted the log as durable",
                    counted(copy.durable - before.durable, "unsynced record"), story.name));
  } else {
    say("replica.back", routine, story, node, "came back");
  }
}

void PartitionEvents::check_log(Story& story, const std::string& node, const Copy& before, const Copy& copy) const {
  if (copy.durable > before.durable && std::exchange(story.replicas[node].sync_failed, false)) {
    say("replica.ignored_failed_sync", alarming, story, node,
        fmt::format("went on after the failed sync, and counted {} as durable up to offset {}", story.name, copy.durable));
  }
  if (copy.end >= before.end || copy.leads || before.start == before.end) return;
  // Below the high watermark, a replica may still hold a deposed leader's records, unless the
  // replica is eligible for election.
  const auto is_this = [&](std::int32_t id) { return broker_called(id) == node; };
  const bool counts = std::ranges::any_of(story.decided.isr, is_this) || std::ranges::any_of(story.decided.elr, is_this);
  const std::int64_t committed = std::min(before.end, counts ? story.committed : before.watermark) - copy.end;
  say("replica.truncated", committed > 0 ? alarming : notable, story, node,
      fmt::format("cut {} off its log of {}, back to offset {}{}{}", counted(before.end - copy.end, "record"), story.name,
                  copy.end, committed > 0 && copy.end == before.watermark ? " (its own high watermark)" : "",
                  committed > 0 ? fmt::format(", {} of them committed", committed) : ""));
}

void PartitionEvents::check_leader(Story& story, const std::string& node, const Copy& before, const Copy& copy) const {
  const bool replicated = story.decided.replicas.size() > 1;
  if (copy.epoch < story.led_epoch) return;
  if (!before.leads || before.epoch != copy.epoch) {
    const bool again = std::exchange(story.led_epoch, copy.epoch) == copy.epoch;
    const std::string oddity = (again ? ", the same epoch as before" : "") + lacking(story.committed - copy.end);
    if (replicated && (copy.epoch > 0 || again))
      say("leader.began", oddity.empty() ? notable : alarming, story, node,
          fmt::format("began to lead {} at offset {} in leader epoch {}{}", story.name, copy.end, copy.epoch, oddity));
    story.committed = std::min(story.committed, copy.end);
  }
  if (copy.watermark <= story.committed) return;
  const std::int32_t epoch = story.decided.partition_epoch;
  if (replicated && story.decided.isr.size() == 1 && std::exchange(story.alone_epoch, epoch) != epoch) {
    say("leader.committed_alone", notable, story, node,
        fmt::format("committed records of {} alone, from offset {} on", story.name, story.committed));
  }
  story.committed = copy.watermark;
}

void PartitionEvents::check_appends(Story& story, const std::string& node, const Partition& partition, std::int64_t from) const {
  for (RunEvent& event : story.transactions.appended(story.name, partition.log().producers(), from)) {
    event.node = node;
    tell_(std::move(event));
  }
}

void PartitionEvents::check_follower(Story& story, std::int32_t broker, const Copy& before, Time now) const {
  const auto leader = story.replicas.find(broker_called(story.decided.leader));
  if (leader == story.replicas.end()) return;

  const std::string node = broker_called(broker);
  Replica& replica = story.replicas[node];
  const std::int64_t end = replica.copy.end;
  if (replica.copy.epoch != before.epoch && replica.copy.epoch > 0) {
    say("follower.began", routine, story, node,
        fmt::format("began to follow in leader epoch {}, with {} up to offset {}", replica.copy.epoch, story.name, end));
  }

  const bool in_sync = among(story.decided.isr, broker);
  const bool copies = end != before.end || end == leader->second.copy.end;
  if (replica.stuck.is_due(!copies, now)) {
    say("follower.stuck", in_sync ? alarming : notable, story, node,
        fmt::format("had been stuck at offset {} of {} for {}, its leader being at {}{}", end, story.name,
                    in_seconds(now - *replica.stuck.since), leader->second.copy.end,
                    in_sync ? ", and still counted as in sync" : ""),
        RunEvent::Role::stall);
  }

  const bool keeps_up = in_sync || copies;
  const bool stays_out = !in_sync && replica.copy.epoch == before.epoch;
  if (keeps_up && replica.shut_out.is_due(stays_out, now) && end >= story.committed) {
    say("follower.shut_out", notable, story, node,
        fmt::format("had caught up on {}, and was not let back into the in-sync set", story.name), RunEvent::Role::stall);
  }
}

}  // namespace faultline::harness
