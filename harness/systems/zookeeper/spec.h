// The tables of a scenario with system = "zookeeper".
// docs/guides/servers/zookeeper.md#in-the-simulator is their reference.
#pragma once

#include <string>
#include <vector>

#include "harness/programs/program_spec.h"
#include "harness/scenario/scenario.h"
#include "harness/systems/zookeeper/workloads/workload_list.h"

namespace faultline::harness::zk {

#define FAULTLINE_ENUMERATOR(kind, word) kind,
enum class WorkloadKind : std::uint8_t { FAULTLINE_ZOOKEEPER_WORKLOADS(FAULTLINE_ENUMERATOR) };
#undef FAULTLINE_ENUMERATOR
EnumNames<WorkloadKind> names_of(WorkloadKind);

struct Ensemble {
  Range<std::int64_t> servers{3, 3};  // The number of voting servers.
  Range<std::int64_t> observers{0, 0};
  Duration tick = 500ms;
  Range<std::int64_t> snapshot_after_bytes{50'000, 50'000};
  Range<std::int64_t> snapshot_piece_bytes{4096, 4096};
  ProgramSpec program;  // An external program that replaces our own server (program_servers.h).
};

struct ClientSpec {
  std::string name;  // If the name is empty, the workload's name is used.
  WorkloadKind workload = WorkloadKind::registers;
  std::int64_t count = 1;
  Range<Duration> every{10ms, 200ms};  // The client's pause between two steps.
  Duration session_timeout = 2s;
  std::vector<std::string> scripts{};  // Only the `script` workload uses this field.
  bool fencing = true;  // Whether a lock holder sends its zxid to the locked resource.
};

struct ZooKeeperSpec {
  Ensemble ensemble;
  std::vector<ClientSpec> clients;
  /// If true, disk faults damage files only where an intact copy remains: on observers, and on the
  /// last voter if there are at least three voters.
  bool spare_last_copy = false;
  bool forbid_refused_writes = false;  // Whether a QuotaExceeded error counts as a failure.
};

void describe(Fields& fields, Ensemble& ensemble);
void describe(Fields& fields, ClientSpec& client);
void describe(Fields& fields, ZooKeeperSpec& spec);

inline const ZooKeeperSpec& zookeeper_spec_of(const Scenario& scenario) {
  return scenario.spec.as<ZooKeeperSpec>();
}

/// Returns one ClientSpec for each client node, with the node's name and a count of 1.
std::vector<ClientSpec> single_clients(const ZooKeeperSpec& spec);

/// Returns a name such as "server-1". Ids start at 1, and voters come before observers.
std::string server_name(std::int64_t id);

inline constexpr std::uint16_t client_port = 2181;
inline constexpr std::uint16_t peer_port = 2888;

}  // namespace faultline::harness::zk
