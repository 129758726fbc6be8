#include "harness/systems/kafka/spec/group_checks.h"

#include <algorithm>
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

template <class Kind>
void check_members(const std::string& path, const Scenario& scenario, const Kind& members,
                   Problems& problems) {
  if (members.protocols.empty()) return problems.add(path + ".protocols", "expected at least one");

  const Members standard;
  const auto consumer_protocols = std::ranges::count(members.protocols, GroupProtocol::consumer);
  if (consumer_protocols == 0) {
    const std::string unused =
        "this setting is for the protocol \"consumer\", which 'protocols' does not name";
    if (members.regex) problems.add(path + ".regex", unused);
    if (members.assignor != standard.assignor) problems.add(path + ".assignor", unused);
  }
  if (members.changes.empty() && members.change_every != standard.change_every)
    problems.add(path + ".change_every", "this setting needs 'changes', such as [\"topics\"]");

  if (consumer_protocols == std::ssize(members.protocols)) {
    const std::string instead =
        "under the protocol \"consumer\" the broker decides: set cluster.config.group.consumer.";
    if (members.session_timeout)
      problems.add(path + ".session_timeout", instead + "session.timeout.ms");
    if (members.heartbeat) problems.add(path + ".heartbeat", instead + "heartbeat.interval.ms");
  }

  if (consumer_protocols > 0 && spec_of(scenario).like == Like::kafka_3)
    problems.add(path + ".protocols", "Kafka 3 does not have the protocol \"consumer\"");
  const ClientTimes times = times_of(scenario, members);
  if (times.heartbeat >= times.session)
    problems.add(path + ".heartbeat", "expected less than 'session_timeout', which is " +
                                          format_duration(times.session));
}

void check_pipeline(const std::string& path, const Scenario& scenario, const Pipeline& pipeline,
                    Problems& problems) {
  check_members(path, scenario, pipeline, problems);
  if (spec_of(scenario).like == Like::kafka_3 && std::ranges::count(pipeline.versions, 2) > 0)
    problems.add(path + ".versions", "Kafka 3 has only version 1");

  std::vector<std::string_view> known;
  for (const Topic& topic : spec_of(scenario).topics) known.push_back(topic.name);
  if (std::ranges::count(known, pipeline.to) == 0)
    problems.add(path + ".to", unknown_word("topic", pipeline.to, known));

  const std::vector<std::string> read = topics_read_by(scenario, pipeline);
  if (read.empty()) problems.add(path, "there is no other [[topic]] for it to read");
  if (std::ranges::count(read, pipeline.to) > 0)
    problems.add(path + ".to", "the pipeline would read what it writes");
}

void check_share_group(const std::string& path, const Scenario& scenario, const ShareGroup& group,
                       Problems& problems) {
  if (spec_of(scenario).like == Like::kafka_3) problems.add(path, "Kafka 3 has no share groups");
  check_members(path, scenario, group, problems);
  if (std::ranges::count(group.changes, SubscriptionChange::topics) < std::ssize(group.changes))
    problems.add(path + ".changes", "a member of a share group can change only its \"topics\"");
  if (group.rewind_every && group.reset == StartAt::latest)
    problems.add(path + ".rewind_every", "this setting needs reset = \"earliest\"");
}

}  // namespace

void check_groups(const Scenario& scenario, Problems& problems) {
  for (std::size_t i = 0; i < spec_of(scenario).groups.size(); ++i) {
    const Group& group = spec_of(scenario).groups[i];
    check_members(item_path("group", i), scenario, group, problems);
    if (std::ranges::count(group.changes, SubscriptionChange::pattern) > 0 &&
        std::ranges::count(group.protocols, GroupProtocol::consumer) == 0)
      problems.add(item_path("group", i) + ".changes",
                   "\"pattern\" is for the protocol \"consumer\", which 'protocols' does not name");
    const CommitMode mode = commit_mode_of(scenario, group);
    if ((mode == CommitMode::automatic || mode == CommitMode::background) &&
        times_of(scenario, group).commit_every < 1ms)
      problems.add(item_path("group", i) + ".commit_every",
                   "expected at least 1ms, or commit = \"after\"");
  }
  for (std::size_t i = 0; i < spec_of(scenario).pipelines.size(); ++i) {
    check_pipeline(item_path("pipeline", i), scenario, spec_of(scenario).pipelines[i], problems);
  }
  const std::vector<ShareGroup>& shares = spec_of(scenario).share_groups;
  for (std::size_t i = 0; i < shares.size(); ++i)
    check_share_group(item_path("share_group", i), scenario, shares[i], problems);
}

}  // namespace faultline::harness
