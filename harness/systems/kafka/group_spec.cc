#include "harness/systems/kafka/group_spec.h"

#include <algorithm>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

std::vector<const Members*> groups_of(const Scenario& scenario) {
  std::vector<const Members*> groups;
  for (const Group& group : scenario.groups) groups.push_back(&group);
  for (const Pipeline& pipeline : scenario.pipelines) groups.push_back(&pipeline);
  return groups;
}

std::vector<std::string> topics_read_by(const Scenario& scenario, const Members& members) {
  if (!members.topics.empty()) return members.topics;
  const bool is_pipeline = std::ranges::find(scenario.pipelines, members.name, &Members::name) != scenario.pipelines.end();
  std::vector<std::string> topics;
  for (const Topic& topic : scenario.topics) {
    if (!is_pipeline || !has_transactions(scenario, topic.name)) topics.push_back(topic.name);
  }
  return topics;
}

bool has_transactions(const Scenario& scenario, std::string_view topic) {
  return std::ranges::any_of(scenario.pipelines, [&](const Pipeline& pipeline) { return pipeline.to == topic; });
}

std::string transactional_id_of(const Pipeline& pipeline, std::int64_t index) {
  return pipeline.name + "-" + std::to_string(pipeline.transactional_ids == 0 ? index : index % pipeline.transactional_ids);
}

std::vector<std::string> members_meant_by(const Scenario& scenario, std::string_view word) {
  std::vector<std::string> nodes;
  for (const Members* group : groups_of(scenario)) {
    if (word != "member of " + group->name) continue;
    for (std::int64_t i = 0; i < group->count; ++i) nodes.push_back(group->name + "-" + std::to_string(i));
  }
  return nodes;
}

}  // namespace faultline::harness
