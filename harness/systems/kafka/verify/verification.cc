#include "harness/systems/kafka/verify/verification.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/admin/admin_groups.h"
#include "harness/systems/kafka/clients/consumer_load.h"
#include "harness/systems/kafka/clients/final_reader.h"
#include "harness/systems/kafka/clients/group_load.h"
#include "harness/systems/kafka/clients/pipeline_load.h"
#include "harness/systems/kafka/clients/producer_load.h"
#include "harness/systems/kafka/verify/load.h"

namespace faultline::harness::verify {
namespace {

// The default replication factor, which is also the lowest default partition count.
constexpr std::int32_t usual_replicas = 3;
constexpr Duration start_check_interval = 20ms;
constexpr Duration end_reader_pause = 300ms;
constexpr Duration watch_interval = 500ms;
constexpr Duration watch_timeout = 1s;  // After this timeout, another broker is asked.
constexpr std::size_t leader_changes_max = 10'000;
constexpr Duration between_final_reads = 500ms;
constexpr std::size_t final_writers_max = 256;

Scenario without_clients() {
  Scenario scenario;
  scenario.spec = Spec(cluster_without_load());
  return scenario;
}

// A metadata request must not recreate a topic that the cluster has lost or that was just removed.
Plan without_auto_creation(Plan plan) {
  plan.cluster.auto_create_topics_allowed = false;
  return plan;
}

}  // namespace

Verification::Verification(Env& env, Plan plan)
    : plan_(without_auto_creation(std::move(plan))),
      load_(without_clients()),
      recording_(env, plan_, load_),
      admin_(env, plan_.cluster),
      clients_(env.tasks),
      observers_(env.tasks) {}

client::ClientResult<std::size_t> Verification::connect() {
  const client::Metadata metadata =
      TRY(admin_.cluster().describe(std::vector<std::string>(), recording_.deadline()));
  const auto count = static_cast<std::int32_t>(metadata.brokers.size());
  if (plan_.partitions == 0) plan_.partitions = std::max(count, usual_replicas);
  if (plan_.replication_factor == 0)
    plan_.replication_factor = static_cast<std::int16_t>(std::min(count, usual_replicas));
  spec_of(load_) = load_of(plan_);
  recording_.topics.reload();
  return metadata.brokers.size();
}

client::ClientResult<> Verification::create_topics() {
  std::vector<std::string> names{plan_.name};
  if (plan_.transactions) names.push_back(plan_.copy_topic());
  for (const std::string& name : names) {
    const client::ClientResult<> created = admin_.create_topic(
        {name, plan_.partitions, plan_.replication_factor, plan_.topic_settings},
        recording_.deadline());
    // Unless the creation definitely failed, record the topic so that remove() cleans it up.
    if (!created && created.error().definite && !created.error().retriable() &&
        !created.error().is_cancelled())
      return created;
    made_.push_back({"topic", name});
    // If the topic already exists, an earlier attempt created it and the response was lost.
    if (!created && created.error().code != protocol::ErrorCode::topic_already_exists)
      return created;
  }
  return {};
}

std::map<std::string, std::string> Verification::topic_settings(
    const std::vector<std::string>& keys) {
  return settings_of(plan_.name, keys);
}

TopicSettings Verification::settings_of(const std::string& topic,
                                        const std::vector<std::string>& keys) {
  TopicSettings settings;
  const auto entries =
      admin_.describe_configs({client::ResourceType::topic, topic}, recording_.deadline());
  if (!entries) return settings;
  for (const client::ConfigEntry& entry : *entries) {
    if (entry.value && std::ranges::count(keys, entry.name) > 0)
      settings[entry.name] = *entry.value;
  }
  return settings;
}

Result<> Verification::start() {
  const Time deadline = after(recording_.env.clock.now(), plan_.wait_max);
  for (const TopicPartition& partition : recording_.partitions_of({}))
    recording_.history_partition(partition);
  TRY(wait_for_leaders(deadline));
  TRY(form_groups(deadline));

  recording_.begin_load();
  const Producer& writer = recording_.spec.producers.front();
  spawn(writer.name, writer, 0, run_producer);
  for (const Consumer& reader : recording_.spec.consumers) {
    spawn(reader.name, [this, &reader](Env& env) {
      std::uint64_t starts = 0;
      run_consumer(env, recording_, reader, reader.name, starts);
    });
  }
  observers_.spawn("verify.watcher", [this] { watch_leaders(); });
  observers_.spawn("verify.ends", [this, brokers = admin_.cluster().metadata().brokers] {
    recording_.end_reader.run(recording_.env, {.cluster = plan_.cluster,
                                               .brokers = brokers,
                                               .partitions = recording_.partitions_of({}),
                                               .fetched = recording_.partitions_of({plan_.name}),
                                               .mean_pause = end_reader_pause});
  });

  const auto laggard = [&]() -> std::string {
    const Achieved& achieved = recording_.achieved();
    // The other clients wait for the writer's records.
    if (std::ssize(achieved.written) < plan_.partitions) return writer.name;
    for (const std::string& client : started_) {
      if (client != writer.name && !achieved.working.contains(client)) return client;
    }
    return "";
  };
  return wait_until(laggard, "has had no success", deadline);
}

// The load starts only after leaders are elected and groups have formed, so that this startup time
// does not count as an outage.
Result<> Verification::wait_for_leaders(Time deadline) {
  std::map<TopicPartition, std::int64_t> wanted;
  for (const TopicPartition& partition : recording_.partitions_of({}))
    wanted[partition] = client::latest_offset;
  const auto laggard = [&]() -> std::string {
    const auto ends = admin_.offsets(wanted, std::min(deadline, recording_.deadline()));
    for (const auto& [partition, which] : wanted) {
      if (ends && ends->at(partition)) continue;
      recording_.check_error(to_string(partition),
                             ends ? ends->at(partition).error() : ends.error());
      return to_string(partition);
    }
    return "";
  };
  return wait_until(laggard, "has no leader that responds", deadline);
}

Result<> Verification::form_groups(Time deadline) {
  std::vector<std::vector<std::string>> groups;
  const auto add_group = [&](const auto& group, const char* role, auto* body) {
    made_.push_back({"group", group.name});
    recording_.groups.required[group.name] = {};
    std::vector<std::string>& members = groups.emplace_back();
    for (std::int64_t index = 0; index < group.count; ++index)
      spawn(members.emplace_back(fmt::format("{}-{}", role, index)), group, index, body);
  };
  for (const Group& group : recording_.spec.groups) add_group(group, "member", run_group_member);
  for (const Pipeline& group : recording_.spec.pipelines)
    add_group(group, "copier", run_pipeline_member);

  const auto laggard = [&]() -> std::string {
    std::map<std::string, std::size_t> owned = recording_.achieved().owned;
    for (const std::vector<std::string>& members : groups) {
      std::size_t total = 0;
      for (const std::string& member : members) {
        if (owned[member] == 0) return member;
        total += owned[member];
      }
      if (total != static_cast<std::size_t>(plan_.partitions)) return members.front();
    }
    return "";
  };

  TRY(wait_until(laggard, "has not got its partitions", deadline));
  // Discard the errors so far. They are expected, because a new cluster creates its coordinator
  // topics when the first group forms.
  recording_.errors.clear();
  return {};
}

// `laggard` returns the name of something that is not ready yet, or an empty string if everything
// is ready.
Result<> Verification::wait_until(const std::function<std::string()>& laggard,
                                  const char* complaint, Time deadline) {
  for (std::string late = laggard(); !late.empty(); late = laggard()) {
    if (recording_.denied) return Error(Errc::invalid_argument, *recording_.denied);
    if (recording_.env.clock.now() >= deadline) {
      const std::string& error = recording_.last_errors[late];
      return Error(Errc::timed_out,
                   fmt::format("{} {}{}{}", late, complaint, error.empty() ? "" : ": ", error));
    }
    if (!recording_.sleep(start_check_interval)) return Error(Errc::cancelled);
  }
  return {};
}

// Each client has random streams of its own, as on a node of its own. Otherwise two members would
// draw the same member id.
void Verification::spawn(const std::string& name, const std::function<void(Env&)>& body) {
  started_.push_back(name);
  running_.insert(name);
  clients_.spawn("verify.client", [this, name, body] {
    Env env = recording_.env;
    env.random = env.random.child(name);
    body(env);
    running_.erase(name);
  });
}

template <class Kind>
void Verification::spawn(const std::string& name, const Kind& spec, std::int64_t index,
                         void (*body)(Env&, WorkloadState&, const Kind&, MemberLife&)) {
  MemberLife& life = recording_.members[name];
  life.node = name;
  life.index = index;
  life.sender = std::is_same_v<Kind, Producer> ? Recording::writer_number : senders_++;
  spawn(name, [this, &spec, &life, body](Env& env) { body(env, recording_, spec, life); });
}

void Verification::watch_leaders() {
  client::Admin admin(recording_.env, plan_.cluster, "watcher");
  std::map<std::int32_t, client::PartitionMetadata> newest;
  do {
    const auto topic =
        admin.describe_topic(plan_.name, after(recording_.env.clock.now(), watch_timeout));
    if (!topic) continue;
    for (const auto& [number, told] : topic->partitions) {
      client::PartitionMetadata& known = newest.try_emplace(number, told).first->second;
      // Ignore metadata from a lagging broker.
      if (told.leader_epoch < known.leader_epoch) continue;
      if (told.leader != known.leader && recording_.leader_changes.size() < leader_changes_max)
        recording_.leader_changes.push_back({recording_.now(), {plan_.name, number}, told.leader});
      const auto in_sync = [](const client::PartitionMetadata& one) {
        return std::set(one.isr.begin(), one.isr.end());
      };
      if (told.leader_epoch != known.leader_epoch || in_sync(told) != in_sync(known))
        ++recording_.partition_changes;
      known = told;
    }
  } while (recording_.sleep(watch_interval));
}

// The members go on until they have committed what is required. That is not known yet, because the
// writer's last sends are still in flight.
void Verification::end_load() {
  if (std::exchange(recording_.stopping, true)) return;
  for (auto& [group, required] : recording_.groups.required) {
    for (const TopicPartition& partition : recording_.partitions_of({plan_.name}))
      required[partition] = INT64_MAX;
  }
}

// Without this step, a group that has stopped working would pass, because the checkers look only
// below its committed offsets.
Result<> Verification::let_groups_catch_up() {
  end_load();
  recording_.denied.reset();
  std::map<TopicPartition, std::int64_t> wanted;
  for (const TopicPartition& partition : recording_.partitions_of({plan_.name}))
    wanted[partition] = client::latest_offset;

  // The ends come from the brokers, because a record with acks=1 may be gone.
  const auto learn_ends = [&](const std::string& asker) {
    if (wanted.empty() || running_.contains(recording_.spec.producers.front().name)) return;
    const auto ends = admin_.offsets(wanted, recording_.deadline());
    if (!ends) return recording_.check_error(asker, ends.error());
    for (const auto& [partition, end] : *ends) {
      if (!end) {
        recording_.check_error(asker, end.error());
        continue;
      }
      for (auto& [group, required] : recording_.groups.required) required[partition] = end->offset;
      wanted.erase(partition);
    }
  };
  const auto laggard = [&]() -> std::string {
    for (const auto& [group, required] : recording_.groups.required) {
      if (required.empty()) continue;
      std::string name = "the group " + group;
      if (wanted.empty()) recording_.last_errors[name] = recording_.groups.last_error(group);
      learn_ends(name);
      return name;
    }
    return "";
  };

  return wait_until(laggard, "has not caught up with the topic",
                    after(recording_.env.clock.now(), plan_.wait_max));
}

// A member whose coordinator is gone would spend several timeouts on each of its last calls. So the
// clients get as long as the writer may need for its last send.
void Verification::stop() {
  end_load();
  for (auto& [group, required] : recording_.groups.required) required.clear();
  if (!running_.empty()) {
    const Duration longest = *recording_.spec.producers.front().delivery_timeout + plan_.timeout();
    const Time deadline = after(recording_.env.clock.now(), longest);
    while (!running_.empty() && recording_.env.clock.now() < deadline &&
           recording_.sleep(start_check_interval))
      continue;
  }
  for (TaskGroup* fibers : {&clients_, &observers_}) {
    fibers->cancel();
    fibers->join();
  }
}

bool Verification::note_log_start(const TopicPartition& partition, FinalRead& result) {
  const auto starts = admin_.offsets({{partition, client::earliest_offset}}, recording_.deadline());
  if (!starts || !starts->at(partition)) {
    result.last_error = to_string(starts ? starts->at(partition).error() : starts.error());
    return false;
  }
  const std::int64_t log_start = starts->at(partition)->offset;
  if (log_start <= 0) return true;

  TopicSettings& now = retention_at_end_[partition.topic];
  if (now.empty())
    now = settings_of(partition.topic, {"cleanup.policy", "retention.ms", "retention.bytes"});
  result.trimmed.push_back({recording_.history_partition(partition),
                            log_start,
                            {{plan_.topic_settings.begin(), plan_.topic_settings.end()}, now}});
  return true;
}

FinalRead Verification::read_to_end() {
  FinalRead result{.unread = recording_.partitions_of({})};
  FinalReader reader(recording_.env, recording_, "final-reader", senders_++,
                     recording_.cluster_config("final-reader", recording_.own_timeout()),
                     result.last_error);
  const Clock& clock = recording_.env.clock;
  const Time give_up = after(clock.now(), plan_.wait_max);
  do {
    // The writes go out together, so that partitions without a leader share one timeout.
    std::vector<TopicPartition> unwritten = result.unread;
    std::set<TopicPartition> written;
    TaskGroup writers(recording_.env.tasks);
    for (std::size_t i = 0; i < std::min(result.unread.size(), final_writers_max); ++i) {
      writers.spawn("verify.final", [&] {
        while (!unwritten.empty()) {
          const TopicPartition partition = unwritten.back();
          unwritten.pop_back();
          if (reader.write(partition)) {
            written.insert(partition);
          } else if (clock.now() >= give_up || writers.cancelled()) {
            return;
          }
        }
      });
    }
    writers.join();

    for (const TopicPartition& partition : written) {
      if (reader.read(partition) && note_log_start(partition, result)) {
        std::erase(result.unread, partition);
      } else if (clock.now() >= give_up) {
        break;
      }
    }
  } while (!result.unread.empty() && clock.now() < give_up &&
           recording_.sleep(between_final_reads));
  return result;
}

// Groups are removed first, because deleting a topic removes the groups' offsets and may thereby
// remove the groups.
std::vector<Resource> Verification::remove() {
  std::vector<Resource> left;
  for (auto resource = made_.rbegin(); resource != made_.rend(); ++resource) {
    const client::ClientResult<> removed =
        resource->kind == "group"
            ? client::GroupAdmin(admin_).remove(resource->name, recording_.deadline())
            : admin_.delete_topic(resource->name, recording_.deadline());
    if (removed) continue;
    const auto code = removed.error().code;
    if (code == protocol::ErrorCode::group_id_not_found ||
        code == protocol::ErrorCode::unknown_topic_or_partition)
      continue;
    left.push_back({resource->kind, resource->name, to_string(removed.error())});
  }
  return left;
}

}  // namespace faultline::harness::verify
