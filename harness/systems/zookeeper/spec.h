// The tables of a scenario with system = "zookeeper". docs/zookeeper/simulation.md is their reference.
#pragma once

#include <string>
#include <vector>

#include "harness/programs/program_spec.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness::zk {

enum class Workload : std::uint8_t { registers, multi, queue, lock, election, discovery, watch, read, secrets, reconfig, script };
EnumNames<Workload> names_of(Workload);

struct Ensemble {
  Range<std::int64_t> servers{3, 3};  // voting servers
  Range<std::int64_t> observers{0, 0};
  Duration tick = 500ms;
  Range<std::int64_t> snapshot_after_bytes{50'000, 50'000};
  Range<std::int64_t> snapshot_piece_bytes{4096, 4096};
  ProgramSpec program;  // in place of our own server (program_servers.h)
};

struct ClientSpec {
  std::string name;  // empty: the workload's name
  Workload workload = Workload::registers;
  std::int64_t count = 1;
  Range<Duration> every{10ms, 200ms};  // its pause between two steps
  Duration session_timeout = 2s;
  std::vector<std::string> scripts{};  // for the workload `script`
  bool fencing = true;                 // for locks: the client sends its zxid to the resource
};

struct ZooKeeperSpec {
  Ensemble ensemble;
  std::vector<ClientSpec> clients;
  /// A disk damages its files only where a good copy remains: on the last voter of at least three, and on observers.
  bool spare_last_copy = false;
  bool forbid_refused_writes = false;  // QuotaExceeded is a failure
};

void describe(Fields& fields, Ensemble& ensemble);
void describe(Fields& fields, ClientSpec& client);
void describe(Fields& fields, ZooKeeperSpec& spec);

inline const ZooKeeperSpec& spec_of(const Scenario& scenario) { return scenario.spec.as<ZooKeeperSpec>(); }

/// A client for each node, with its name and a count of 1.
std::vector<ClientSpec> single_clients(const ZooKeeperSpec& spec);

/// Servers count from 1, voters first.
std::string server_name(std::int64_t id);

inline constexpr std::uint16_t client_port = 2181;
inline constexpr std::uint16_t peer_port = 2888;

}  // namespace faultline::harness::zk
