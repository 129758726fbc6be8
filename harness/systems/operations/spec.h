// The tables of a scenario with system = "operations": a cluster, and the steps that an operator
// takes on it. docs/guides/testing/operations.md is their reference.
//
// Every subsequence of the steps is a valid scenario, so that the shrinker can remove any of them.
// A step therefore names its node by position, and is skipped if the cluster has no such node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness::operations {

enum class ServiceKind : std::uint8_t { broker, zookeeper };
EnumNames<ServiceKind> names_of(ServiceKind);

/// The procedures of the operator's guides.
enum class Procedure : std::uint8_t {
  wait,
  rolling_restart,
  upgrade,
  replace_disk,
  replace_machine,
  add_voter,
  remove_voter,
  replace_voter,
  move_voter,
  add_broker,
  remove_broker,
  move_cluster,
  rename_hosts,
  back_up,
  restore,
  rehearse_restore,
  change_setting,
  run_command,
  edit_files,  // No guide has this procedure: it is made of mistakes.
  change_topics,
  // Only containers have the following steps, which do not wait for `health`.
  restart_container,
  empty_container,
  cut_off_container,
  recreate_container,  // At a new address, on its volume.
  replace_container,   // At a new address, without its volume.
  restart_zookeeper,
  empty_zookeeper,
  // These wait for `health` before they begin.
  replace_containers_in_turn,
  copy_container,
  restore_former_volumes,
};
EnumNames<Procedure> names_of(Procedure);

/// What goes wrong during a step.
enum class Mistake : std::uint8_t {
  none,
  mistyped_address,
  stale_settings,
  retired_node_starts,
  retired_node_formatted,
  copied_directory,
  neighbouring_cluster,
  previous_value,
  neighbours_value,
  other_value,
  after_crash,
  removed_path,
  restored_path,
  copied_path,
  copy_in_other_directory,
  path_of_other_node,
  foreign_file,
  clock_ahead,
  slow_dns,
  silent_dns,
  stale_dns,
};
EnumNames<Mistake> names_of(Mistake);
inline bool is_about_files(Mistake mistake) {
  return mistake >= Mistake::removed_path && mistake <= Mistake::clock_ahead;
}

/// The procedures from which random steps are sampled.
enum class Repertoire : std::uint8_t {
  guides,
  files,  // edit_files and change_topics.
};
EnumNames<Repertoire> names_of(Repertoire);

/// The administrative commands that change a cluster.
enum class Command : std::uint8_t {
  none,
  add_voter,
  remove_voter,
  make_observer,  // Only ZooKeeper has this command, and only brokers have the following ones.
  move_voter,
  unregister,
  drain,
  cordon,
  uncordon,
  elect_leaders,
  elect_unclean,
  create_topic,
  delete_topic,
  add_partitions,
  set_config,
  set_quota,
  set_password,
  add_acl,
  delete_group,
  abort_transaction,
};
EnumNames<Command> names_of(Command);
inline bool needs_spare_topic(Command command) {
  return command == Command::delete_topic || command == Command::add_partitions;
}

struct Step {
  Procedure procedure = Procedure::wait;
  Mistake mistake = Mistake::none;
  std::int64_t node = 0;     // A position among the nodes that qualify, modulo their number.
  bool each_node = false;    // If true, the procedure is applied to all of those nodes in turn.
  Duration down_for{};       // How long a node stays down before the operator starts it again.
  Duration after{};          // The pause before a step of containers.
  std::int64_t variant = 0;  // Selects the details of the mistake, such as which typo is made.
  std::string setting;       // The key of `change_setting`. If it is empty, `variant` selects one.
  Command command = Command::none;  // The command of `run_command`.
};

struct Cluster {
  Range<std::int64_t> voters{3, 3};
  Range<std::int64_t> observers{0, 0};  // Brokers without a vote, or ZooKeeper's observers.
  /// The replicas of the clients' topic, if there are that many brokers.
  Range<std::int64_t> replicas{3, 3};
  Range<std::int64_t> directories{1, 1};  // The data directories of each broker.
  /// Whether segments and the quorum's log are small, so that a short run fills several.
  Range<bool> small_files{false, false};
  Range<bool> host_names{false, false};
  Range<bool> listen_on_all_addresses{false, false};
  Range<bool> dedicated_controllers{false, false};  // Only brokers have this setting.
  /// Whether a client keeps changing the brokers' metadata. Otherwise the quorum is mostly idle.
  Range<bool> admin_client{false, false};
  Range<bool> reconfig{false, false};  // ZooKeeper's reconfigEnabled.
  bool containers = false;             // Nobody formats the brokers: they run as with --container.
  /// Whether an ACL hides the clients' topic from the operator, until a command asks for the right.
  bool partial_rights = false;
  // Only containers have the following settings.
  /// Whether they name a ZooKeeper instead of voters. `voters` and `observers` only count them
  /// then.
  Range<bool> zookeeper{false, false};
  Range<bool> automatic_ids{false, false};  // broker.id=-1, which needs `zookeeper`.
  /// Whether an empty replica takes seconds to catch up, as if the logs were large.
  Range<bool> slow_copies{false, false};
};

struct OperationsSpec {
  ServiceKind service = ServiceKind::broker;
  Cluster cluster;
  Range<std::int64_t> random_steps{0, 0};  // Each seed appends this many steps.
  Repertoire random_procedures = Repertoire::guides;
  std::vector<Step> steps;
};

void describe(Fields& fields, Step& step);
void describe(Fields& fields, Cluster& cluster);
void describe(Fields& fields, OperationsSpec& spec);

inline const OperationsSpec& operations_spec_of(const Scenario& scenario) {
  return scenario.spec.as<OperationsSpec>();
}

/// Reports the settings and steps that would have no effect.
void check_spec(const OperationsSpec& spec, Problems& problems);
/// Fixes the cluster, and generates the random steps.
void sample_spec(SampledScenario& sampled);

/// Returns a text such as "replace disk of each node (slow dns)".
std::string to_string(const Step& step);

}  // namespace faultline::harness::operations
