#include "harness/systems/zookeeper/spec.h"

#include <array>

namespace faultline::harness::zk {

EnumNames<WorkloadKind> names_of(WorkloadKind) {
#define FAULTLINE_NAMED_KIND(kind, word) {WorkloadKind::kind, word},
  static constexpr auto names = std::to_array<std::pair<WorkloadKind, std::string_view>>(
      {FAULTLINE_ZOOKEEPER_WORKLOADS(FAULTLINE_NAMED_KIND)});
#undef FAULTLINE_NAMED_KIND
  return names;
}

void describe(Fields& fields, Ensemble& ensemble) {
  fields.add("servers", ensemble.servers, {.min = 1, .max = 9, .fixed = true});
  fields.add("observers", ensemble.observers, {.max = 9});
  fields.add("tick", ensemble.tick, {.min = Duration(20ms).count(), .max = Duration(10s).count()});
  fields.add("snapshot_after_bytes", ensemble.snapshot_after_bytes, at_least_one);
  fields.add("snapshot_piece_bytes", ensemble.snapshot_piece_bytes, {.min = 1, .max = 1 << 20});
  fields.add("program", ensemble.program, fixed);
}

void describe(Fields& fields, ClientSpec& client) {
  fields.add("name", client.name, fixed);
  fields.add("workload", client.workload, required);
  fields.add("count", client.count, {.min = 1, .max = 50, .fixed = true});
  fields.add("every", client.every, {.min = Duration(1ms).count()});
  fields.add("session_timeout", client.session_timeout,
             {.min = Duration(1ms).count(), .max = Duration(1h).count()});
  fields.add("scripts", client.scripts, fixed);
  fields.add("fencing", client.fencing);
}

void describe(Fields& fields, ZooKeeperSpec& spec) {
  fields.table("disk").add("spare_last_copy", spec.spare_last_copy, fixed);
  fields.table("checks").add("forbid_refused_writes", spec.forbid_refused_writes, fixed);
  fields.add("ensemble", spec.ensemble);
  fields.add("client", spec.clients, fixed);
}

std::vector<ClientSpec> single_clients(const ZooKeeperSpec& spec) {
  std::vector<ClientSpec> clients;
  for (const ClientSpec& group : spec.clients) {
    const std::string name = group.name.empty() ? std::string(name_of(group.workload)) : group.name;
    for (std::int64_t i = 0; i < group.count; ++i) {
      ClientSpec& client = clients.emplace_back(group);
      client.name = group.count == 1 ? name : name + "-" + std::to_string(i);
      client.count = 1;
    }
  }
  return clients;
}

std::string server_name(std::int64_t id) { return "server-" + std::to_string(id); }

}  // namespace faultline::harness::zk
