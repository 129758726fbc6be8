// The part of the explainer that draws a cluster: its servers, the operations of its clients, the
// replicas of one log, a group, the transactions of a partition, and plots. It leaves out the parts
// that say nothing about the finding.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/replica/partition_directories.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/cluster_observer.h"
#include "harness/systems/broker/explain/explainer.h"
#include "harness/systems/broker/explain/property_plot.h"
#include "harness/systems/broker/explain/replica_observer.h"
#include "harness/systems/kafka/subjects.h"
#include "reports/html/group_timeline.h"
#include "reports/html/transaction_timeline.h"

namespace faultline::harness {
namespace {

// Returns the partition that `name` is, or that has the file `name`. A group may look like one.
std::optional<TopicPartition> partition_called(const std::string& name, const RunRecord& record) {
  const Subject partition = about::partition(name.substr(0, name.find('/')));
  const auto is_about_it = [&](const RunEvent& event) { return event.is_about(partition); };
  return !partition.empty() && std::ranges::any_of(record.events, is_about_it)
             ? parse_partition_directory(partition.name)
             : std::nullopt;
}

std::vector<std::string> logs_of_chain(const RunRecord& record,
                                       const reports::Explanation& explanation) {
  std::vector<std::string> names;
  for (const reports::Cause& cause : explanation.chain) {
    if (const auto partition = partition_called(cause.subject, record))
      names.push_back(to_string(*partition));
  }
  return names;
}

// Returns the partition whose log the page shows, or nullopt for the metadata log. If the subject
// is no log, that is the first one that a step has changed.
std::optional<TopicPartition> log_to_follow(const Scenario& scenario, const RunRecord& record,
                                            const reports::Explanation& explanation) {
  const Subject subject = record.subject_of(explanation.rule).of;
  if (subject.overlaps(about::partition()) && !subject.empty())
    return parse_partition_directory(subject.plain_name());
  const checkers::Rule* rule = checkers::find_rule(explanation.rule);
  const bool of_quorum =
      rule != nullptr && (rule->checker == "quorum" || rule->checker == "metadata");
  if (auto partition = partition_called(subject.name, record); partition || of_quorum)
    return partition;
  for (const reports::Cause& cause : explanation.chain) {
    if (cause.kind != reports::Cause::Kind::reaction || cause.subject.empty()) continue;
    const auto is_its_event = [&](const RunEvent& event) {
      return event.at == Time(cause.at) && event.is_about(about::partition(cause.subject));
    };
    if (std::ranges::any_of(record.events, is_its_event))
      return parse_partition_directory(cause.subject);
  }

  if (spec_of(scenario).topics.empty()) return std::nullopt;
  return TopicPartition{spec_of(scenario).topics.front().name, 0};
}

void add_coordination(reports::Diagram& diagram, const checkers::LogHistory& history,
                      const checkers::Finding& finding, Time found_at) {
  diagram.group =
      reports::group_timeline(diagram, history, diagram.about.group, finding.subject.name);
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
  const std::vector<std::string> named = logs_of_chain(record, explanation);
  const auto observer = std::make_shared<ClusterObserver>(
      record, log_to_follow(scenario, record, explanation), named);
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

  const auto fill = [observer, plots, named, chain = explanation.chain](
                        reports::Diagram& diagram, const RunResult& run,
                        const checkers::Finding& finding) {
    diagram.subjects_title = "Partitions";
    diagram.counted = "records";
    std::move(*observer).add_to(diagram);
    const reports::ReportSubject& subject = diagram.about;
    const bool is_subject =
        subject.of.empty() ? diagram.log.quorum : subject.of.plain_name() == diagram.log.name;
    if (is_subject || diagram.log.quorum || std::ranges::contains(named, diagram.log.name))
      diagram.subject = diagram.log.name;
    if (is_subject && subject.offset) diagram.log.offsets = {*subject.offset};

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
