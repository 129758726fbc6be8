// The part of the explainer that draws a cluster: its servers, the operations of its clients, the
// replicas of one log, a group, the transactions of a partition, and plots. It leaves out the parts
// that say nothing about the finding.
#include <algorithm>
#include <memory>
#include <optional>

#include "broker/replica/partition_directories.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/cluster_observer.h"
#include "harness/systems/broker/explain/explainer.h"
#include "harness/systems/broker/explain/property_plot.h"
#include "harness/systems/broker/explain/replica_observer.h"
#include "harness/systems/broker/explain/transaction_events.h"
#include "harness/systems/kafka/subjects.h"
#include "harness/systems/kafka/workloads/group_ledger.h"
#include "reports/finding.h"
#include "reports/html/group_timeline.h"
#include "reports/html/transaction_timeline.h"

namespace faultline::harness {
namespace {

// Returns the partition whose log the page shows, or nullopt for the metadata log.
std::optional<TopicPartition> log_to_follow(const Scenario& scenario, const RunRecord& record,
                                            const reports::Explanation& explanation) {
  const checkers::Rule* rule = checkers::find_rule(explanation.rule);
  const bool of_quorum =
      rule != nullptr && (rule->checker == "quorum" || rule->checker == "metadata");
  const auto partition_called = [&](const std::string& name) -> std::optional<TopicPartition> {
    const auto is_about_it = [&](const RunEvent& event) {
      return event.is_about(about::partition(name));
    };
    return !name.empty() && std::ranges::any_of(record.events, is_about_it)
               ? parse_partition_directory(name)
               : std::nullopt;
  };

  if (!explanation.chain.empty() && explanation.rule == checkers::anomaly::transaction_overdue) {
    const Time found_at(explanation.chain.back().at);
    if (auto partition = partition_called(partition_of_open_transaction(record.events, found_at)))
      return partition;
  }
  if (!explanation.chain.empty()) {
    if (auto partition = partition_called(explanation.chain.back().subject); partition || of_quorum)
      return partition;
  }
  for (const reports::Cause& cause : explanation.chain) {
    if (auto partition = partition_called(cause.subject)) return partition;
  }

  if (spec_of(scenario).topics.empty()) return std::nullopt;
  return TopicPartition{spec_of(scenario).topics.front().name, 0};
}

void add_coordination(reports::Diagram& diagram, const checkers::LogHistory& history,
                      const checkers::Finding& finding, Time found_at) {
  std::string group = reports::group_of(finding);
  // The first entry is the empty group name.
  const bool has_one_group = history.groups.size() == 2;
  if (finding.variant == group_behind && has_one_group) group = history.groups.back();
  diagram.group = reports::group_timeline(diagram, history, group, finding.subject.name);
  diagram.transactions =
      reports::transaction_timeline(std::move(diagram.transactions), history, finding, found_at);
}

// Returns whether the page should show the replicas. For a finding about a group or a transaction,
// they matter only if a replica has lost records.
bool replicas_matter(const reports::Diagram& diagram, Time found_at) {
  if (diagram.subject.empty()) return false;
  if (diagram.group.name.empty() && diagram.transactions.partition.empty()) return true;
  const auto is_loss = [&](const reports::Mark& mark) {
    return mark.kind == reports::Mark::Kind::loss && mark.at <= found_at;
  };
  return std::ranges::any_of(diagram.marks, is_loss);
}

// Removes the replica states from the diagram. Unless the finding is a safety violation, the
// leaders and the lag plot remain, because they may explain a stall.
void leave_out_replicas(reports::Diagram& diagram, const checkers::Finding& finding) {
  diagram.log.states.clear();
  if (checkers::rule_of(finding.anomaly).severity != checkers::Severity::safety) return;
  diagram.log.leaders.clear();
  diagram.plots.clear();
}

// Adds the records to the messages, and their trails to what `fill` puts into the diagram.
DiagramSources with_records(RunOptions& options, Time zero, const TopicNames& topics,
                            decltype(DiagramSources::fill) fill) {
  const auto replicas = std::make_shared<ReplicaObserver>();  // The two functions share it.
  options.on_built = [=, earlier = options.on_built](sim::World& world, Deployment& deployment) {
    earlier(world, deployment);
    replicas->attach(world, deployment, zero);
  };
  return {kafka_decoder(topics, &replicas->names()),
          [=](reports::Diagram& diagram, const RunResult& run, const checkers::Finding& finding) {
            fill(diagram, run, finding);
            diagram.records = reports::record_trails(run.history, replicas->changes(),
                                                     {.witness = finding.witness});
          }};
}

}  // namespace

DiagramSources KafkaExplainer::add_diagram_sources(RunOptions& options, const Scenario& scenario,
                                                   const RunRecord& record,
                                                   const reports::Explanation& explanation) const {
  // The listeners and the function that fills the diagram share ownership of these objects.
  const auto observer =
      std::make_shared<ClusterObserver>(record, log_to_follow(scenario, record, explanation));
  const auto plots = std::make_shared<std::vector<reports::Plot>>();
  const OnSamples plot = [plots](const Property& property,
                                 std::span<const checkers::MeasureSample> samples) {
    plots->push_back(property_plot(property, samples));
  };

  options.on_built = [observer, plot, earlier = options.on_built](sim::World& world,
                                                                  Deployment& deployment) {
    if (earlier) earlier(world, deployment);
    observer->attach(world, BrokerInsides::of(deployment).broker_on);
    KafkaDeployment::of(deployment).on_samples = plot;
  };

  const auto fill = [observer, plots, chain = explanation.chain](reports::Diagram& diagram,
                                                                 const RunResult& run,
                                                                 const checkers::Finding& finding) {
    diagram.subjects_title = "Partitions";
    diagram.counted = "records";
    std::move(*observer).add_to(diagram);
    const bool in_chain = std::ranges::count(chain, diagram.log.name, &reports::Cause::subject) > 0;
    if (finding.subject.partition || diagram.log.quorum || in_chain)
      diagram.subject = diagram.log.name;
    if (const std::int64_t offset = reports::record_of(finding, run.history);
        offset != checkers::no_offset)
      diagram.log.offsets = {offset};

    const Time found_at = chain.empty() ? diagram.end : Time(chain.back().at);
    if (!has_applications(run.sampled)) {
      add_coordination(diagram, run.history, finding, found_at);
    } else {
      diagram.transactions = {};  // A program's witness is not part of a history.
    }
    if (!finding.anomaly.empty() && !replicas_matter(diagram, found_at))
      leave_out_replicas(diagram, finding);
    diagram.plots.insert(diagram.plots.begin(), plots->begin(), plots->end());
  };

  return with_records(options, Time(record.set_up_time), observer->topics(), fill);
}

}  // namespace faultline::harness
