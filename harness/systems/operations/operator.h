// Operator follows the guides like a script: it takes each step as soon as the commands and
// `faultline health` allow it, and never looks inside a server.
//
// Files: operator.cc (steps, and the actions that they share), procedures.cc (nodes and voters),
// backups.cc (procedures that stop the cluster), setting_changes.cc, commands.cc, file_steps.cc,
// containers.cc, mistakes.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/operations/service.h"
#include "harness/systems/operations/settings.h"

namespace faultline::harness::operations {

inline constexpr std::string_view voters_changed_by_one_file = "voters-changed-by-one-file";
inline constexpr checkers::RuleSet voters_compared{"lists of the voters that were compared",
                                                   {voters_changed_by_one_file}};
inline constexpr std::string_view copy_took_part = "copy-took-part";
inline constexpr checkers::RuleSet copies_started{"copies of volumes that were started",
                                                  {copy_took_part}};

class Operator {
 public:
  /// Adds the machines of the first cluster. All arguments outlive this object.
  Operator(Run& run, Service& service, Ledger& ledger, ErasureMonitor& erasures);

  /// Founds the cluster, takes all steps, and reads everything back. Suspends. Errors: timed_out
  /// (the operator is stuck, which is reported as a finding); cancelled.
  Result<> run(Env& env);
  /// Returns the addresses that the clients use now. The list is empty while they must be stopped.
  std::vector<Endpoint> client_addresses() const;
  const std::string& activity() const { return activity_; }
  std::uint64_t steps_taken() const { return steps_taken_; }
  const std::map<Mistake, std::uint64_t>& mistakes_made() const { return mistakes_made_; }
  const std::map<Procedure, std::uint64_t>& container_faults() const { return container_faults_; }

  /// Returns the number of machines that the first cluster has.
  static std::int64_t first_machines(const Cluster& cluster);

 private:
  struct Backup {
    Site site;
    std::map<std::int32_t, sim::DiskImage> directories;
    Ledger::Mark writes;
  };
  static constexpr std::size_t voters_max = 7;
  static constexpr std::int32_t zookeeper_id = 0;  // It stands for the containers' ZooKeeper.
  using Filter = std::function<bool(const Member&)>;

  // operator.cc
  Site plan_site(std::string name, std::string credentials);
  void place(const Site& site, Member& member);
  std::string publish_name(const Site& site, const Machine& machine);
  Result<> take(const Step& step);
  Result<> follow(Procedure procedure);
  Result<> for_chosen(const Filter& qualifies, Result<> (Operator::*procedure)(std::int32_t));
  Member& member(std::int32_t id);
  std::vector<std::int32_t> ids_of(const Filter& qualifies) const;
  std::vector<std::int32_t> ids_in_turn() const;
  void start(const Site& site, const Member& member, Preparation preparation = Preparation::none);
  Result<> stop(const std::vector<Member>& members);
  Result<> crash(const Member& member);
  Result<> pause(Duration time);
  Result<> repeat(const std::string& what, const std::function<Result<>()>& command);
  Result<> lose_rights();
  Result<> wait_until_healthy(const Site& site);
  Result<> wait_until_ready(const Member& member);
  Result<> check_writes(const Site& site, const Ledger::Mark& expected);
  void expect_service();
  void note(std::string kind, std::string text, const Machine* machine = nullptr) const;

  // procedures.cc
  Result<> restart(std::int32_t id);
  Result<> rolling_restart();
  Result<> upgrade();
  Result<> replace_disk(std::int32_t id);
  Result<> replace_machine(std::int32_t id);
  Result<> rejoin(std::int32_t id);
  Result<std::int32_t> start_new_node(bool is_voter);
  Result<> add_node(bool is_voter);
  Result<> roll_out(const NodeList& list);
  Result<> remove_node(std::int32_t id);
  Result<> replace_voter(std::int32_t id);
  Result<> move_voter(std::int32_t id);
  Result<> rename_hosts();
  Result<> confirm_addresses(const std::vector<std::int32_t>& ids);
  Result<> announce(const Member& voter,
                    Result<> (Service::*command)(Env&, const Site&, std::int32_t, const Endpoint&));
  void update_settings();
  bool is_broker() const { return spec_.service == ServiceKind::broker; }
  /// Whether the settings files, and not commands, decide which servers vote.
  bool has_static_voters() const { return !is_broker() && !spec_.cluster.reconfig.low; }

  // backups.cc
  Result<> back_up();
  Result<> restore();
  Result<> rehearse_restore();
  Result<> move_cluster();
  Result<> start_from(const Backup& backup, const Site& site);
  void move_to_new_machines(Site& site);

  // setting_changes.cc
  Result<> change_setting();
  std::vector<Setting> wrong_settings(const Member& node) const;
  std::optional<Setting> choose_setting(const Member& node, const std::string& key) const;
  Result<bool> restart_with(std::int32_t id, Settings edits, bool allows_outage = false);
  Result<bool> survives_crash(std::int32_t id);
  Result<std::set<std::int32_t>> current_voters();
  void check_voters(const std::set<std::int32_t>& expected, std::int32_t changed);

  // commands.cc
  Result<> run_command();

  // file_steps.cc
  void keep_copies();
  Result<> edit_files();
  void edit_disk(const Member& node, RandomStream random);
  Result<> start_with_wrong_clock(const std::vector<Member>& nodes);
  Result<> change_topics();

  // containers.cc
  Result<> run_containers();
  void start_later(const Member& node, Duration delay);
  void start_zookeeper_later(Duration delay);
  Result<> disturb_container();
  Result<> remove_container(const Member& node);
  void move_container(Member& node);
  void empty_volume(const Member& node);
  Result<> disturb_zookeeper();
  Result<> stop_zookeeper(bool empties);
  Result<> replace_containers_in_turn();
  Member copy_of(const Member& original);
  Result<> copy_container();
  Result<> restore_former_volumes();
  bool has_zookeeper() const { return spec_.cluster.zookeeper.low; }
  Result<> settle_containers();
  Result<> elect_if_asked(const Member& node);
  Result<> empty_all_containers();

  // mistakes.cc
  void begin_mistake();
  Result<> end_mistake();
  void forget_intruders(const Site& site);
  bool makes(Mistake mistake) const { return step_.mistake == mistake; }
  Endpoint mistyped(const Endpoint& address, std::int32_t id) const;
  void mistype_settings(Member& member);
  bool forgets_file_of(std::int32_t id) const;
  Result<> correct_stale_files(const std::function<bool()>& is_done);
  Result<bool> happens_soon(const std::function<bool()>& is_done);
  Result<bool> becomes_healthy();
  Result<> correct_typo(std::int32_t id, const NodeList& correct);
  void start_intruder(const Site& site, const Member& member, Preparation preparation);
  void start_retired();
  void start_copy();
  void start_neighbour();
  void disturb_dns(const sim::DnsOptions& options, std::optional<Duration> lasts);

  // These members never change.
  Run& run_;
  const OperationsSpec& spec_;
  Service& service_;
  Ledger& ledger_;
  ErasureMonitor& erasures_;
  Env* env_ = nullptr;  // run() sets this pointer.

  // The operator's inventory.
  Machines machines_;
  std::int64_t hosts_named_ = 0;
  std::int32_t last_id_ = 0;
  Site site_;
  Machine* zookeeper_ = nullptr;
  std::vector<Member> retired_;  // The nodes that were left behind, with their disks and settings.
  /// The correct files with which each node was started so far.
  std::map<std::int32_t, std::set<Settings>> files_of_node_;
  std::optional<Backup> backup_;
  std::map<std::int32_t, std::vector<sim::DiskImage>> copies_;  // Earlier states of each disk.
  bool has_edited_files_ = false;
  bool are_clients_stopped_ = true;
  bool has_had_intruders_ = false;
  bool has_settled_ = false;  // Whether the containers have been a healthy cluster.
  // The containers that were emptied, and those that crashed, since `health` last succeeded.
  std::set<std::int32_t> emptied_;
  std::set<std::int32_t> crashed_;
  std::map<std::int32_t, std::uint64_t> planned_start_;  // A later plan replaces an earlier one.

  // The present step.
  Step step_;
  std::string activity_;
  std::uint64_t steps_taken_ = 0;
  std::map<Mistake, std::uint64_t> mistakes_made_;
  std::map<Procedure, std::uint64_t> container_faults_;
  std::optional<NodeList> planned_nodes_;  // The list that is being rolled out, if any.
  bool has_mistyped_ = false;
  Time mistake_ends_{};  // The time at which intruders are stopped and DNS is repaired.
};

}  // namespace faultline::harness::operations
