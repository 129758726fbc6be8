#include "harness/systems/kafka/group_checks.h"

#include <algorithm>

#include "harness/scenario/field_reader.h"

namespace faultline::harness {
namespace {

void check_members(const std::string& path, const Members& members, const Complain& complain) {
  if (members.protocols.empty()) return complain(path + ".protocols", "expected at least one");
  const Members standard;
  const auto of_consumer = std::ranges::count(members.protocols, GroupProtocol::consumer);
  if (of_consumer == 0) {
    const std::string unused = "it is for the protocol \"consumer\", which 'protocols' does not name";
    if (members.regex) complain(path + ".regex", unused);
    if (members.assignor != standard.assignor) complain(path + ".assignor", unused);
  }
  if (of_consumer == std::ssize(members.protocols)) {
    const std::string instead = "under the protocol \"consumer\" the broker decides: set cluster.config.group.consumer.";
    if (members.session_timeout != standard.session_timeout) complain(path + ".session_timeout", instead + "session.timeout.ms");
    if (members.heartbeat != standard.heartbeat) complain(path + ".heartbeat", instead + "heartbeat.interval.ms");
  }
  if (members.heartbeat >= members.session_timeout) complain(path + ".heartbeat", "expected less than 'session_timeout'");
}

void check_pipeline(const std::string& path, const Scenario& scenario, const Pipeline& pipeline, const Complain& complain) {
  check_members(path, pipeline, complain);
  if (pipeline.versions.empty()) complain(path + ".versions", "expected at least one");
  std::vector<std::string_view> known;
  for (const Topic& topic : scenario.topics) known.push_back(topic.name);
  if (std::ranges::count(known, pipeline.to) == 0) complain(path + ".to", unknown_word("topic", pipeline.to, known));
  const std::vector<std::string> read = topics_read_by(scenario, pipeline);
  if (read.empty()) complain(path, "there is no other [[topic]] for it to read");
  if (std::ranges::count(read, pipeline.to) > 0) complain(path + ".to", "the pipeline would read what it writes");
}

}  // namespace

void check_groups(const Scenario& scenario, const Complain& complain) {
  for (std::size_t i = 0; i < scenario.groups.size(); ++i) {
    check_members("group[" + std::to_string(i) + "]", scenario.groups[i], complain);
  }
  for (std::size_t i = 0; i < scenario.pipelines.size(); ++i) {
    check_pipeline("pipeline[" + std::to_string(i) + "]", scenario, scenario.pipelines[i], complain);
  }
}

}  // namespace faultline::harness
