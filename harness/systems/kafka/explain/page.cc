// The part of the explainer that draws a cluster: its servers, the operations of its clients, the replicas of one log, and plots.
#include <algorithm>
#include <memory>
#include <optional>

#include "broker/replica/partition_directories.h"
#include "harness/systems/kafka/deployment.h"
#include "harness/systems/kafka/explain/cluster_observer.h"
#include "harness/systems/kafka/explain/explainer.h"
#include "harness/systems/kafka/explain/property_plot.h"
#include "harness/systems/kafka/explain/subjects.h"
#include "harness/systems/kafka/programs/programs.h"
#include "reports/finding.h"

namespace faultline::harness {
namespace {

// None: the metadata log.
std::optional<TopicPartition> log_to_follow(const Scenario& scenario, const RunRecord& record,
                                            const reports::Explanation& explanation) {
  const checkers::Rule* rule = checkers::find_rule(explanation.rule);
  const bool of_quorum = rule != nullptr && (rule->checker == "quorum" || rule->checker == "metadata");
  const auto partition_called = [&](const std::string& name) -> std::optional<TopicPartition> {
    const auto is_about_it = [&](const RunEvent& event) { return event.is_about(about::partition(name)); };
    return !name.empty() && std::ranges::any_of(record.events, is_about_it) ? parse_partition_directory(name) : std::nullopt;
  };
  if (!explanation.chain.empty()) {
    if (auto partition = partition_called(explanation.chain.back().subject); partition || of_quorum) return partition;
  }
  for (const reports::Cause& cause : explanation.chain) {
    if (auto partition = partition_called(cause.subject)) return partition;
  }
  if (spec_of(scenario).topics.empty()) return std::nullopt;
  return TopicPartition{spec_of(scenario).topics.front().name, 0};
}

}  // namespace

DiagramSources KafkaExplainer::add_diagram_sources(RunOptions& options, const Scenario& scenario, const RunRecord& record,
                                                   const reports::Explanation& explanation) const {
  // The listeners and the function that fills the diagram own these together.
  const auto observer = std::make_shared<ClusterObserver>(record, log_to_follow(scenario, record, explanation));
  const auto plots = std::make_shared<std::vector<reports::Plot>>();
  const OnSamples plot = [plots, zero = Time(record.set_up_time)](const Property& property,
                                                                  std::span<const MeasureSample> samples) {
    plots->push_back(property_plot(property, samples, zero));
  };
  options.on_built = [observer, plot, earlier = options.on_built](sim::World& world, Deployment& deployment) {
    if (earlier) earlier(world, deployment);
    observer->attach(world, KafkaDeployment::of(deployment).broker_on);
    KafkaDeployment::of(deployment).on_samples = plot;
  };
  const auto fill = [observer, plots, &record, chain = explanation.chain](reports::Diagram& diagram, const RunResult& run,
                                                                          const checkers::Finding& finding) {
    diagram.plots = std::move(*plots);
    std::move(*observer).add_to(diagram);
    for (const RunEvent& event : record.events) {
      if (event.is_about(about_program())) diagram.marks.push_back({.at = event.at, .lane = event.node, .text = event.text});
    }
    const bool in_chain = std::ranges::count(chain, diagram.log.name, &reports::Cause::subject) > 0;
    if (finding.subject.partition || diagram.log.quorum || in_chain) diagram.subject = diagram.log.name;
    if (const std::int64_t offset = reports::record_of(finding, run.history); offset != checkers::no_offset)
      diagram.log.offsets = {offset};
  };
  return {kafka_decoder(observer->topics()), fill};
}

}  // namespace faultline::harness
