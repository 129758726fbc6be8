#include "harness/systems/kafka/verify/verification.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/admin/admin_groups.h"
#include "harness/systems/kafka/verify/group_clients.h"
#include "harness/systems/kafka/verify/plain_clients.h"

namespace faultline::harness::verify {
namespace {

// The default replication factor, which is also the lowest default partition count.
constexpr std::int32_t usual_replicas = 3;
constexpr std::int32_t members_of_a_group = 2;
constexpr Duration start_check_interval = 20ms;
constexpr Duration end_reader_pause = 300ms;

// A metadata request must not recreate a topic that the cluster has lost or that was just removed.
Plan without_auto_creation(Plan plan) {
  plan.cluster.auto_create_topics_allowed = false;
  return plan;
}

}  // namespace

Verification::Verification(Env& env, Plan plan)
    : plan_(without_auto_creation(std::move(plan))),
      recording_(env, plan_),
      admin_(env, plan_.cluster),
      clients_(env.tasks),
      end_reader_(env.tasks) {}

client::ClientResult<std::size_t> Verification::connect() {
  const client::Metadata metadata =
      TRY(admin_.cluster().describe(std::vector<std::string>(), recording_.deadline()));
  const auto count = static_cast<std::int32_t>(metadata.brokers.size());
  if (plan_.partitions == 0) plan_.partitions = std::max(count, usual_replicas);
  if (plan_.replication_factor == 0)
    plan_.replication_factor = static_cast<std::int16_t>(std::min(count, usual_replicas));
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
  std::map<std::string, std::string> settings;
  const auto entries =
      admin_.describe_configs({client::ResourceType::topic, plan_.name}, recording_.deadline());
  if (!entries) return settings;
  for (const client::ConfigEntry& entry : *entries) {
    if (entry.value && std::ranges::count(keys, entry.name) > 0)
      settings[entry.name] = *entry.value;
  }
  return settings;
}

std::vector<TopicPartition> Verification::all_partitions() const {
  std::vector<TopicPartition> partitions = recording_.partitions_of(plan_.name);
  if (plan_.transactions)
    std::ranges::copy(recording_.partitions_of(plan_.copy_topic()), std::back_inserter(partitions));
  return partitions;
}

Result<> Verification::start() {
  const Time deadline = after(recording_.env.clock.now(), plan_.wait_max);
  for (const TopicPartition& partition : all_partitions()) recording_.history_partition(partition);
  TRY(wait_for_leaders(deadline));
  TRY(form_groups(deadline));

  recording_.begin_load();
  spawn("writer", run_writer);
  spawn("reader", [](Recording& recording, const std::string& name) {
    run_reader(recording, name, recording.plan.name);
  });
  if (plan_.transactions) {
    spawn("copy-reader", [](Recording& recording, const std::string& name) {
      run_reader(recording, name, recording.plan.copy_topic());
    });
  }
  clients_.spawn("verify.watcher", [this] { watch_leaders(recording_); });
  end_reader_.spawn("verify.ends", [this, brokers = admin_.cluster().metadata().brokers] {
    recording_.end_reader.run(recording_.env, {.cluster = plan_.cluster,
                                               .brokers = brokers,
                                               .partitions = all_partitions(),
                                               .fetched = recording_.partitions_of(plan_.name),
                                               .mean_pause = end_reader_pause});
  });

  const auto laggard = [this]() -> std::string {
    // The other clients wait for the writer's records.
    if (recording_.without_success.contains("writer")) return "writer";
    return recording_.without_success.empty() ? "" : *recording_.without_success.begin();
  };
  return wait_until(laggard, "has had no success", deadline);
}

// The load starts only after leaders are elected and groups have formed, so that this startup time
// does not count as an outage.
Result<> Verification::wait_for_leaders(Time deadline) {
  std::map<TopicPartition, std::int64_t> wanted;
  for (const TopicPartition& partition : all_partitions())
    wanted[partition] = client::latest_offset;
  const auto laggard = [&]() -> std::string {
    const auto ends = admin_.offsets(wanted, std::min(deadline, recording_.deadline()));
    for (const auto& [partition, which] : wanted) {
      if (ends && ends->at(partition)) continue;
      recording_.note(to_string(partition), ends ? ends->at(partition).error() : ends.error());
      return to_string(partition);
    }
    return "";
  };
  return wait_until(laggard, "has no leader that responds", deadline);
}

Result<> Verification::form_groups(Time deadline) {
  std::vector<std::vector<std::string>> groups;
  const auto add_group = [&](const std::string& group, const char* role,
                             void (*body)(Recording&, const std::string&)) {
    made_.push_back({"group", group});
    std::vector<std::string>& members = groups.emplace_back();
    for (std::int32_t index = 0; index < std::min(members_of_a_group, plan_.partitions); ++index)
      spawn(members.emplace_back(fmt::format("{}-{}", role, index)), body);
  };
  if (plan_.groups) add_group(plan_.reading_group(), "member", run_group_reader);
  if (plan_.transactions) add_group(plan_.copying_group(), "copier", run_copier);

  const auto laggard = [&]() -> std::string {
    for (const std::vector<std::string>& members : groups) {
      std::size_t owned = 0;
      for (const std::string& member : members) {
        if (recording_.owned[member] == 0) return member;
        owned += recording_.owned[member];
      }
      if (owned != static_cast<std::size_t>(plan_.partitions)) return members.front();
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

void Verification::spawn(const std::string& name,
                         const std::function<void(Recording&, const std::string&)>& body) {
  recording_.without_success.insert(name);
  clients_.spawn("verify.client", [this, name, body] { body(recording_, name); });
}

// Without this step, a group that has stopped working would pass, because the checkers look only
// below its committed offsets.
Result<> Verification::let_groups_catch_up() {
  recording_.load_has_ended = true;
  recording_.denied.reset();
  const Time deadline = after(recording_.env.clock.now(), plan_.wait_max);
  std::map<TopicPartition, std::int64_t> wanted;
  for (const TopicPartition& partition : recording_.partitions_of(plan_.name))
    wanted[partition] = client::latest_offset;

  const auto laggard = [&]() -> std::string {
    for (const Resource& group : made_) {
      if (group.kind != "group") continue;
      std::string name = "the group " + group.name;
      if (recording_.waiting > 0) return name;
      const auto ends = admin_.offsets(wanted, recording_.deadline());
      for (const auto& [partition, which] : wanted) {
        const bool has_end = ends && ends->at(partition);
        if (!has_end) recording_.note(name, ends ? ends->at(partition).error() : ends.error());
        if (!has_end || recording_.committed[group.name][partition] < ends->at(partition)->offset)
          return name;
      }
    }
    return "";
  };

  return wait_until(laggard, "has not caught up with the topic", deadline);
}

void Verification::stop() {
  recording_.load_has_ended = recording_.stopping = true;
  clients_.join();
  end_reader_.cancel();
  end_reader_.join();
}

FinalRead Verification::read_to_end() { return verify::read_to_end(recording_, all_partitions()); }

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
