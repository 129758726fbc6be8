#include "cli/assess/read_setup.h"

#include <fmt/format.h>

#include <set>

#include "cli/admin/admin_command.h"
#include "harness/campaign/files.h"

namespace faultline::cli {
namespace {

using harness::assess::Scope;
using harness::assess::Setup;

// take_entries() skips the values that a topic inherits, so that a --broker file can override them. It keeps a setting that is
// not modelled only if its value is not the default.
Result<> take_entries(Setup& setup, Scope scope, const std::vector<client::ConfigEntry>& entries) {
  for (const client::ConfigEntry& entry : entries) {
    const bool is_modelled = harness::assess::is_modelled(scope, entry.name);
    if (is_modelled && scope == Scope::broker ? entry.value.has_value() : !entry.is_default)
      TRY(add_setting(setup, scope, entry.name, entry.value.value_or("")));
  }
  return {};
}

client::ClientResult<ExitCode> read_cluster(const Administration& cluster, const std::string& topic_name, Setup& setup) {
  const client::ClusterDescription described = TRY(cluster.admin.describe_cluster(cluster.deadline()));
  std::set<std::string> racks;
  std::int32_t living = -1;
  for (const auto& [id, broker] : described.brokers) {
    if (broker.rack && !broker.rack->empty()) racks.insert(*broker.rack);
    if (living < 0 && !broker.is_fenced) living = id;
  }
  setup.brokers = std::ssize(described.brokers);
  setup.racks = std::ssize(racks);

  const client::TopicMetadata topic = TRY(cluster.admin.describe_topic(topic_name, cluster.deadline()));
  std::size_t replicas = SIZE_MAX;  // of the weakest partition
  for (const auto& [index, partition] : topic.partitions) replicas = std::min(replicas, partition.replicas.size());
  TRY(add_setting(setup, Scope::topic, "partitions", std::to_string(topic.partitions.size())));
  TRY(add_setting(setup, Scope::topic, "replication.factor", std::to_string(replicas)));

  TRY(take_entries(
      setup, Scope::broker,
      TRY(cluster.admin.describe_configs({client::ResourceType::broker, std::to_string(living)}, cluster.deadline()))));
  TRY(take_entries(setup, Scope::topic,
                   TRY(cluster.admin.describe_configs({client::ResourceType::topic, topic_name}, cluster.deadline()))));
  setup.left_out.erase({Scope::broker, "broker.rack"});
  // The setting counts only when the topic of the offsets is created, and a small cluster may have overridden it.
  const harness::assess::Key offsets{Scope::broker, "offsets.topic.replication.factor"};
  if (setup.number(offsets.scope, offsets.name) > setup.brokers) setup.values.erase(offsets);
  return ExitCode::ok;
}

Result<> read_arguments(const AssessOptions& options, Setup& setup) {
  for (const auto& [scope, file] :
       {std::pair(Scope::broker, options.broker), {Scope::producer, options.producer}, {Scope::consumer, options.consumer}}) {
    if (!file.empty()) TRY(add_properties(setup, scope, file, TRY(harness::load_text(file))));
  }
  for (const std::string& setting : options.topic) {
    const auto [name, value] = TRY(parse_setting(setting));
    const Result<> added = add_setting(setup, Scope::topic, name, value);
    if (!added) return Error(Errc::invalid_argument, "--topic " + added.error().detail);
  }
  setup.like = *harness::named<harness::Like>(options.like);
  if (options.brokers > 0) setup.brokers = options.brokers;
  if (options.racks > 0) setup.racks = options.racks;
  // One broker's file does not say how many racks there are.
  if (const auto rack = setup.left_out.find({Scope::broker, "broker.rack"}); rack != setup.left_out.end()) {
    if (setup.racks == 0)
      return Error(Errc::invalid_argument, options.broker + " has broker.rack: say with --racks how many there are");
    setup.left_out.erase(rack);
  }
  if (options.client == "java") setup.librdkafka.clear();
  if (options.client == "librdkafka") setup.librdkafka = {Scope::producer, Scope::consumer};
  if (!options.commit.empty()) TRY(add_setting(setup, Scope::consumer, "enable.auto.commit", "false"));
  setup.commits_first = options.commit == "before";
  if (options.work_ns > 0) setup.work = {Duration(options.work_ns), Duration(options.work_ns)};
  return {};
}

}  // namespace

ExitCode read_setup(const AssessOptions& options, Setup& setup) {
  if (!options.topic_name.empty()) {
    const ExitCode read = administer("assess", options.cluster, [&](const Administration& cluster) {
      return read_cluster(cluster, options.topic_name, setup);
    });
    if (read != ExitCode::ok) return read;
  }
  const Result<> read = read_arguments(options, setup);
  if (!read) fmt::print(stderr, "faultline assess: {}\n", read.error().detail);
  return read ? ExitCode::ok : ExitCode::usage;
}

}  // namespace faultline::cli
