#include "harness/systems/broker/explain/server_log.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "broker/replica/partition_directories.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "sim/faults.h"

namespace faultline::harness {
namespace {

// The name prefixes of trace points that say nothing about the cluster.
constexpr std::array unwanted{std::string_view("client."), std::string_view("consumer."),
                              std::string_view("producer."), std::string_view("server.")};

// The effects of a power loss are traced page by page. They are omitted here, because the power
// loss itself says enough.
constexpr std::array consequences{sim::FaultKind::torn_page, sim::FaultKind::lost_page,
                                  sim::FaultKind::lost_name, sim::FaultKind::lost_length,
                                  sim::FaultKind::buggify};

/// Returns the partition that the event is about. It comes from a "log" or "partition" field that
/// holds a name such as "orders-0".
std::vector<Subject> partition_of(const sim::TraceEvent& traced) {
  for (const TraceField& field : traced.fields) {
    if (field.key != "partition" && field.key != "log") continue;
    if (const auto partition = parse_partition_directory(field.text)) return {Subject(*partition)};
  }
  return {};
}

}  // namespace

TopicPartition partition_in(std::string_view directory) {
  const std::optional<TopicPartition> partition = parse_partition_directory(directory);
  ENSURE(partition.has_value());
  return *partition;
}

void log_trace_event(const BrokerState& state, const sim::TraceEvent& traced) {
  if (!state.run.events.has_listener()) return;

  RunEvent event{.weight = Weight::detail};
  if (traced.node != sim::no_node) event.node = state.world.name_of(traced.node);
  const std::vector<std::string> servers = server_names(state.scenario);
  const bool of_server = std::find(servers.begin(), servers.end(), event.node) != servers.end();
  if (!of_server && traced.kind != sim::TraceKind::fault) return;

  switch (traced.kind) {
    case sim::TraceKind::node_start:
      event.kind = "node.started";
      event.text = "starts (incarnation " + std::to_string(traced.number) + ")";
      break;
    case sim::TraceKind::node_stop:
      event.kind = "node.ended";
      event.text = "has ended";
      break;
    case sim::TraceKind::fault: {
      const auto kind = static_cast<sim::FaultKind>(traced.number);
      if (std::find(consequences.begin(), consequences.end(), kind) != consequences.end()) return;
      event.text = std::string(sim::to_string(kind));
      event.kind = "sim." + event.text;
      event.role = RunEvent::Role::fault;
      break;
    }
    default: {
      const std::string_view name = traced.point->name;
      if (std::any_of(unwanted.begin(), unwanted.end(),
                      [&](std::string_view prefix) { return name.starts_with(prefix); }))
        return;
      event.text = std::string(name) + " " + sim::format_fields(traced.fields);
      event.kind = name;
      event.subjects = partition_of(traced);
    }
  }

  state.run.events.add(std::move(event));
}

}  // namespace faultline::harness
