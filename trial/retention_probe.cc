#include "trial/retention_probe.h"

#include <algorithm>
#include <memory>

#include "broker/log/trace_points.h"
#include "checkers/invariants/retention_invariants.h"

namespace faultline::trial {
namespace {

std::int64_t number_of(const sim::News& news, std::string_view key) {
  const auto field = std::ranges::find(news.fields, key, &TraceField::key);
  return field == news.fields.end() ? 0 : field->number;
}

std::string directory_of(const sim::News& news) {
  const auto field = std::ranges::find(news.fields, std::string_view("log"), &TraceField::key);
  return field == news.fields.end() ? std::string() : std::string(field->text);
}

// A log's directory is named after its partition: ".../orders-0".
TopicPartition partition_of(std::string_view directory) {
  const std::string_view name = directory.substr(directory.rfind('/') + 1);
  const std::size_t dash = name.rfind('-');
  return {std::string(name.substr(0, dash)), static_cast<std::int32_t>(std::stoi(std::string(name.substr(dash + 1))))};
}

std::shared_ptr<Partition> find(Broker* broker, const std::string& directory) {
  if (broker == nullptr) return nullptr;
  const std::vector<std::shared_ptr<Partition>> all = broker->replicas().partitions();
  const auto found = std::ranges::find_if(all, [&](const auto& one) { return one->log().directory() == directory; });
  return found == all.end() ? nullptr : *found;
}

}  // namespace

void RetentionProbe::take_note(std::int32_t node, Broker* broker, const sim::News& news) {
  if (news.point == &trace_log_retention) judge({node, directory_of(news)}, broker, news);
  if (news.point != &trace_log_start_raised) return;
  const LogName log{node, directory_of(news)};
  const std::shared_ptr<Partition> partition = find(broker, log.second);
  count(log, number_of(news, "log_start"), partition.get());
}

// Told before it is done: from now on those records may be gone.
void RetentionProbe::judge(const LogName& log, Broker* broker, const sim::News& news) {
  const TopicPartition name = partition_of(log.second);
  const std::shared_ptr<Partition> partition = find(broker, log.second);
  checkers::RetentionStep step;
  step.node = log.first;
  step.partition = name;
  step.log_start = number_of(news, "log_start");
  step.segment_start = number_of(news, "segment");
  step.high_watermark = partition == nullptr ? step.log_start : partition->high_watermark();
  step.bytes_left = number_of(news, "bytes_left");
  step.retention_bytes =
      std::stoll(std::string(state_.topic_setting(name.topic, "retention.bytes", "log.retention.bytes", "-1")));
  announced_[log] = step.log_start;
  std::vector<checkers::Finding> found = checkers::check_retention(step);
  const bool allowed = found.empty();
  state_.report(std::move(found));
  const bool of_scenario =
      std::ranges::any_of(state_.scenario.topics, [&](const Topic& topic) { return topic.name == name.topic; });
  if (!allowed || !of_scenario) return;
  std::int64_t& deleted_below = state_.deleted_below[name];
  deleted_below = std::max(deleted_below, step.log_start);
}

void RetentionProbe::count(const LogName& log, std::int64_t log_start, const Partition* partition) {
  const auto announced = announced_.find(log);
  if (announced != announced_.end() && announced->second == log_start) {
    announced_.erase(announced);
    ++deletions_;
  } else if (partition != nullptr && partition->being_cut()) {
    ++started_over_;
  }
}

}  // namespace faultline::trial
