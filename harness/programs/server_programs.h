// ServerPrograms manages the servers of a run that are unmodified programs. It holds the logic that
// the Deployments of all systems share.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "harness/programs/server_program.h"
#include "harness/run/servers.h"

namespace faultline::harness {

class ServerPrograms final : public Servers {
 public:
  explicit ServerPrograms(Run& run) : run_(run) {}

  /// Adds the nodes that `names` lists as "peers". They can resolve the names of all nodes in the
  /// topology.
  void add(const ProgramSpec& program, const TemplateNames& names);
  void add_node(const ProgramSpec& program, const std::string& name, const TemplateNames& names);
  /// Returns a copy that lives as long as the nodes.
  ProgramSpec& keep(ProgramSpec program) { return kept_.emplace_back(std::move(program)); }
  /// After the healing, it first does an operator's work: it restarts each server that has met a
  /// fault of its disk, and replaces one that does not start on damaged files. A server that still
  /// does not start stays down. That is a finding, unless its files are damaged.
  bool await_ready() override;
  std::uint64_t starts() const override;
  bool are_ready() const override;
  /// Returns whether a server stays down for damage that no operator could repair, and no server
  /// for another reason. Nobody can then demand progress.
  bool are_beyond_repair() const { return are_beyond_repair_; }
  bool on_fault(const FaultSpec& fault, const std::string& node) override;
  /// It is a finding if a program cannot be simulated, has failed without a fault, or does not use
  /// its disk.
  void check() override;
  std::vector<reports::Row> status() const override;

 private:
  bool await_first_start();
  void await_starts();
  bool may_replace(const ServerProgram& server) const;
  bool has_lost_majority_to_damage() const;
  void give_up(const std::vector<const ServerProgram*>& replaced, Duration waited);
  Duration start_time_max() const;

  Run& run_;
  std::deque<ProgramSpec> kept_;
  std::deque<ServerProgram> servers_;
  bool are_beyond_repair_ = false;
  bool has_given_up_ = false;
  bool were_ready_ = false;
};

/// Adds the faults, the probes and the actions that `nodes` have because they run `program`.
void add_server_program(Topology& topology, const ProgramSpec& program, const NodeNames& nodes);

/// Returns the row of Reporting::conditions() for servers that run this program.
reports::Row behaviour_row(const ProgramSpec& program);

}  // namespace faultline::harness
