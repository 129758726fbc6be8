#include "harness/systems/operations/spec.h"

#include <algorithm>
#include <array>

#include "base/suggest.h"
#include "harness/faults/words.h"
#include "harness/systems/operations/settings.h"

namespace faultline::harness::operations {
namespace {

bool is_among(Procedure procedure, std::initializer_list<Procedure> procedures) {
  return std::ranges::count(procedures, procedure) > 0;
}

bool has_procedure(ServiceKind service, Procedure procedure) {
  using enum Procedure;
  return service == ServiceKind::broker ||
         !is_among(procedure, {upgrade, add_broker, remove_broker, change_topics});
}

bool has_command(ServiceKind service, Command command) {
  if (command == Command::none) return false;
  return service == ServiceKind::broker ? command != Command::make_observer
                                        : command <= Command::make_observer;
}

bool takes_node(Procedure procedure) {
  using enum Procedure;
  return is_among(procedure, {replace_disk, replace_machine, replace_voter, move_voter,
                              change_setting, edit_files});
}

bool needs_zookeeper(Procedure procedure) {
  using enum Procedure;
  return is_among(procedure,
                  {restart_zookeeper, empty_zookeeper, copy_container, restore_former_volumes});
}

bool is_about_dns(Mistake mistake) { return mistake >= Mistake::slow_dns; }

/// Returns whether the operator can make this mistake during this procedure.
bool can_happen(Mistake mistake, Procedure procedure) {
  using enum Procedure;
  if (is_about_files(mistake) || procedure == edit_files)
    return is_about_files(mistake) && procedure == edit_files;
  if (procedure >= change_topics) return mistake == Mistake::none;
  const bool is_wrong_value = mistake >= Mistake::previous_value && mistake <= Mistake::other_value;
  if (is_wrong_value || procedure == change_setting)
    return is_wrong_value && procedure == change_setting;
  if (procedure == run_command) return mistake == Mistake::after_crash || mistake == Mistake::none;
  if (mistake == Mistake::after_crash) return false;
  if (mistake == Mistake::stale_settings)
    return is_among(procedure,
                    {add_voter, remove_voter, replace_voter, move_voter, rehearse_restore});
  if (mistake == Mistake::mistyped_address)
    return is_among(procedure, {rolling_restart, replace_disk, replace_machine, add_voter,
                                replace_voter, move_voter, move_cluster, rehearse_restore});
  return true;
}

std::string procedures_with(Mistake mistake) {
  std::string names;
  for (const auto& [procedure, name] : names_of(Procedure())) {
    if (can_happen(mistake, procedure)) names += (names.empty() ? "" : ", ") + std::string(name);
  }
  return names;
}

bool needs_retired_node(Mistake mistake) {
  return mistake == Mistake::retired_node_starts || mistake == Mistake::retired_node_formatted;
}

bool retires_node(const Step& step) {
  using enum Procedure;
  return is_among(step.procedure,
                  {remove_voter, replace_voter, move_voter, remove_broker, move_cluster});
}

/// Returns whether the step leaves the nodes with other settings files than they had.
bool rewrites_files(const Step& step) {
  using enum Procedure;
  return retires_node(step) ||
         is_among(step.procedure, {upgrade, add_voter, add_broker, rename_hosts});
}

/// Samples a mistake that has an effect after the steps so far. Few sequences leave retired nodes,
/// so those that do use them often.
Mistake sample_mistake(const OperationsSpec& spec, Procedure procedure, RandomStream& random) {
  const bool wakes_retired = std::ranges::any_of(spec.steps, retires_node) &&
                             can_happen(Mistake::retired_node_starts, procedure) &&
                             random.chance({1, 3});
  std::vector<Mistake> mistakes;
  for (const auto& [mistake, name] : names_of(Mistake())) {
    if (is_about_dns(mistake) && !spec.cluster.host_names.low) continue;
    if (mistake == Mistake::previous_value && std::ranges::none_of(spec.steps, rewrites_files))
      continue;
    if (can_happen(mistake, procedure) && needs_retired_node(mistake) == wakes_retired)
      mistakes.push_back(mistake);
  }
  return mistakes[random.below(mistakes.size())];
}

/// `change_setting` and `run_command` each stand for many different steps, so they get a larger
/// share than the other procedures.
Procedure sample_procedure(const OperationsSpec& spec, RandomStream& random) {
  const bool has_commands = spec.service == ServiceKind::broker || spec.cluster.reconfig.low;
  if (random.chance({1, 3})) return Procedure::change_setting;
  if (has_commands && random.chance({1, 4})) return Procedure::run_command;

  std::vector<Procedure> procedures;
  for (const auto& [procedure, name] : names_of(Procedure())) {
    if (procedure == Procedure::rename_hosts && !spec.cluster.host_names.low) continue;
    if (procedure < Procedure::change_setting && has_procedure(spec.service, procedure))
      procedures.push_back(procedure);
  }
  return procedures[random.below(procedures.size())];
}

Command sample_command(ServiceKind service, RandomStream& random) {
  std::vector<Command> commands;
  for (const auto& [command, name] : names_of(Command())) {
    if (has_command(service, command)) commands.push_back(command);
  }
  return commands[random.below(commands.size())];
}

/// A forgetful operator never updates the list of nodes in the settings.
Step sample_step(const OperationsSpec& spec, bool is_forgetful, RandomStream random) {
  Step step;
  step.procedure = sample_procedure(spec, random);
  const bool is_generated = step.procedure >= Procedure::change_setting;
  if (is_generated || random.chance({4, 5}))
    step.mistake = sample_mistake(spec, step.procedure, random);
  if (is_forgetful && can_happen(Mistake::stale_settings, step.procedure))
    step.mistake = Mistake::stale_settings;
  if (step.procedure == Procedure::run_command) {
    step.command = sample_command(spec.service, random);
    step.mistake = Mistake::after_crash;
  }

  step.node = random.between(0, 7);
  step.variant = random.between(0, is_generated ? 999'999 : 5);
  step.each_node = random.chance({1, 2}) && takes_node(step.procedure);
  // A node that is down for longer than the longest allowed outage shows whether it was needed.
  if (random.chance({1, is_generated ? 2U : 4U})) step.down_for = 12s;
  return step;
}

Step sample_file_step(const OperationsSpec& spec, bool makes_mistakes, RandomStream random) {
  Step step;
  step.node = random.between(0, 7);
  step.variant = random.between(0, 999'999);
  if (spec.service == ServiceKind::broker && (!makes_mistakes || random.chance({1, 2}))) {
    step.procedure = Procedure::change_topics;
    if (random.chance({1, 3})) step.down_for = 5s;
    return step;
  }

  step.procedure = Procedure::edit_files;
  step.each_node = random.chance({1, 4});
  // A wrong clock needs minutes to have an effect, so it gets a smaller share.
  do {
    step.mistake = sample_mistake(spec, step.procedure, random);
  } while ((step.mistake == Mistake::clock_ahead && random.chance({3, 4})) ||
           (step.mistake == Mistake::copy_in_other_directory && spec.cluster.directories.low < 2));
  return step;
}

/// Founding takes a few hundred milliseconds, and its windows are much shorter. So each order of
/// magnitude of a time is as likely as the next.
Step sample_container_step(const Cluster& cluster, RandomStream random) {
  using enum Procedure;
  std::vector procedures{wait,
                         wait,
                         restart_container,
                         restart_container,
                         empty_container,
                         cut_off_container,
                         cut_off_container,
                         recreate_container,
                         recreate_container,
                         replace_container,
                         replace_containers_in_turn};
  if (cluster.zookeeper.low)
    procedures.insert(procedures.end(),
                      {wait, recreate_container, recreate_container, restart_zookeeper,
                       empty_zookeeper, copy_container, restore_former_volumes});
  const auto time_up_to = [&](std::int64_t doublings) {
    return std::chrono::milliseconds(
        random.between(0, std::int64_t{16} << random.between(0, doublings)));
  };
  Step step;
  step.procedure = procedures[random.below(procedures.size())];
  if (step.procedure == wait) return step;
  step.node = random.between(0, 7);
  step.variant = random.between(0, 5);
  step.after = time_up_to(7);
  step.down_for = time_up_to(10);
  return step;
}

void check_containers(const OperationsSpec& spec, Problems& problems) {
  const bool has_containers = spec.cluster.containers;
  if (has_containers &&
      (spec.service != ServiceKind::broker || spec.random_procedures != Repertoire::guides ||
       spec.cluster.replicas.low < 3))
    problems.add("cluster.containers",
                 "only brokers take this key, and not with random_procedures or replicas");
  const Cluster& cluster = spec.cluster;
  if (!has_containers && (cluster.zookeeper.high || cluster.slow_copies.high))
    problems.add("cluster", "zookeeper and slow_copies need cluster.containers = true");
  if (cluster.automatic_ids.high && !cluster.zookeeper.high)
    problems.add("cluster.automatic_ids", "this key needs cluster.zookeeper = true");
  if (cluster.zookeeper.low && cluster.dedicated_controllers.low)
    problems.add("cluster.dedicated_controllers", "brokers with ZooKeeper have no such nodes");

  for (std::size_t i = 0; i < spec.steps.size(); ++i) {
    const Step& step = spec.steps[i];
    if (needs_zookeeper(step.procedure) && !cluster.zookeeper.low)
      problems.add(item_path("step", i), "this step needs cluster.zookeeper = true");
    const bool is_of_containers = step.procedure >= Procedure::restart_container;
    const bool only_waits = step.procedure == Procedure::wait && step.mistake == Mistake::none;
    if (!has_containers && (is_of_containers || step.after != Duration()))
      problems.add(item_path("step", i), "this step needs cluster.containers = true");
    if (has_containers && !is_of_containers && !only_waits)
      problems.add(item_path("step", i),
                   "containers take only wait and their own steps, such as restart_container, "
                   "without a mistake");
  }
}

/// Returns whether the cluster is one that the guides describe.
bool is_as_in_guides(const Cluster& cluster) {
  return cluster.voters.low >= 3 && cluster.replicas.low == 3 && cluster.directories.high == 1 &&
         !cluster.small_files.high;
}

void check_setting(ServiceKind service, const Step& step, const std::string& path,
                   Problems& problems) {
  if (step.procedure != Procedure::change_setting)
    return problems.add(path, "only 'change_setting' takes this key");

  const std::map<std::string, SettingValues> keys = values_of_new_node(service);
  if (!keys.contains(step.setting)) {
    std::vector<std::string_view> names;
    for (const auto& [name, values] : keys) names.emplace_back(name);
    const std::string closest(closest_word(step.setting, names));
    return problems.add(path, "this server has no setting '" + step.setting + "' with an effect" +
                                  (closest.empty() ? "" : "; did you mean '" + closest + "'?"));
  }
  for (const Exemption& exemption : settings_of(service).exemptions) {
    if (exemption.key == step.setting && exemption.values == Exemption::Values::all)
      problems.add(path, "this setting is never changed, because " + std::string(exemption.reason));
  }
}

void check_command(const OperationsSpec& spec, const Step& step, const std::string& path,
                   Problems& problems) {
  if (step.procedure != Procedure::run_command) {
    if (step.command != Command::none) problems.add(path, "only 'run_command' takes this key");
  } else if (!has_command(spec.service, step.command)) {
    std::string names;
    for (const auto& [command, name] : names_of(Command())) {
      if (has_command(spec.service, command))
        names += (names.empty() ? "" : ", ") + std::string(name);
    }
    problems.add(path, "'run_command' needs a command of this service: " + names);
  } else if (spec.service == ServiceKind::zookeeper && !spec.cluster.reconfig.low) {
    problems.add(path, "ZooKeeper's commands need cluster.reconfig = true");
  }
}

void fix_flag(SampledScenario& sampled, const std::string& what, Range<bool>& flag) {
  Range<std::int64_t> number{flag.low, flag.high};
  sampled.fix(what, number);
  flag.low = flag.high = number.low != 0;
}

}  // namespace

EnumNames<ServiceKind> names_of(ServiceKind) {
  static constexpr auto names = std::to_array<std::pair<ServiceKind, std::string_view>>(
      {{ServiceKind::broker, "broker"}, {ServiceKind::zookeeper, "zookeeper"}});
  return names;
}

EnumNames<Procedure> names_of(Procedure) {
  using enum Procedure;
  static constexpr auto names = std::to_array<std::pair<Procedure, std::string_view>>({
      {wait, "wait"},
      {rolling_restart, "rolling_restart"},
      {upgrade, "upgrade"},
      {replace_disk, "replace_disk"},
      {replace_machine, "replace_machine"},
      {add_voter, "add_voter"},
      {remove_voter, "remove_voter"},
      {replace_voter, "replace_voter"},
      {move_voter, "move_voter"},
      {add_broker, "add_broker"},
      {remove_broker, "remove_broker"},
      {move_cluster, "move_cluster"},
      {rename_hosts, "rename_hosts"},
      {back_up, "back_up"},
      {restore, "restore"},
      {rehearse_restore, "rehearse_restore"},
      {change_setting, "change_setting"},
      {run_command, "run_command"},
      {edit_files, "edit_files"},
      {change_topics, "change_topics"},
      {restart_container, "restart_container"},
      {empty_container, "empty_container"},
      {cut_off_container, "cut_off_container"},
      {recreate_container, "recreate_container"},
      {replace_container, "replace_container"},
      {restart_zookeeper, "restart_zookeeper"},
      {empty_zookeeper, "empty_zookeeper"},
      {replace_containers_in_turn, "replace_containers_in_turn"},
      {copy_container, "copy_container"},
      {restore_former_volumes, "restore_former_volumes"},
  });
  return names;
}

EnumNames<Mistake> names_of(Mistake) {
  using enum Mistake;
  static constexpr auto names = std::to_array<std::pair<Mistake, std::string_view>>({
      {none, "none"},
      {mistyped_address, "mistyped_address"},
      {stale_settings, "stale_settings"},
      {retired_node_starts, "retired_node_starts"},
      {retired_node_formatted, "retired_node_formatted"},
      {copied_directory, "copied_directory"},
      {neighbouring_cluster, "neighbouring_cluster"},
      {previous_value, "previous_value"},
      {neighbours_value, "neighbours_value"},
      {other_value, "other_value"},
      {after_crash, "after_crash"},
      {removed_path, "removed_path"},
      {restored_path, "restored_path"},
      {copied_path, "copied_path"},
      {copy_in_other_directory, "copy_in_other_directory"},
      {path_of_other_node, "path_of_other_node"},
      {foreign_file, "foreign_file"},
      {clock_ahead, "clock_ahead"},
      {slow_dns, "slow_dns"},
      {silent_dns, "silent_dns"},
      {stale_dns, "stale_dns"},
  });
  return names;
}

EnumNames<Repertoire> names_of(Repertoire) {
  static constexpr auto names = std::to_array<std::pair<Repertoire, std::string_view>>(
      {{Repertoire::guides, "guides"}, {Repertoire::files, "files"}});
  return names;
}

EnumNames<Command> names_of(Command) {
  using enum Command;
  static constexpr auto names = std::to_array<std::pair<Command, std::string_view>>({
      {none, "none"},
      {add_voter, "add_voter"},
      {remove_voter, "remove_voter"},
      {make_observer, "make_observer"},
      {move_voter, "move_voter"},
      {unregister, "unregister"},
      {drain, "drain"},
      {cordon, "cordon"},
      {uncordon, "uncordon"},
      {elect_leaders, "elect_leaders"},
      {elect_unclean, "elect_unclean"},
      {create_topic, "create_topic"},
      {delete_topic, "delete_topic"},
      {add_partitions, "add_partitions"},
      {set_config, "set_config"},
      {set_quota, "set_quota"},
      {set_password, "set_password"},
      {add_acl, "add_acl"},
      {delete_group, "delete_group"},
      {abort_transaction, "abort_transaction"},
  });
  return names;
}

void describe(Fields& fields, Step& step) {
  fields.add("do", step.procedure, {.required = true, .fixed = true});
  fields.add("mistake", step.mistake);
  fields.add("node", step.node);
  fields.add("each_node", step.each_node);
  fields.add("down_for", step.down_for, {.max = Duration(10min).count()});
  fields.add("after", step.after, {.max = Duration(10min).count()});
  fields.add("variant", step.variant);
  fields.add("setting", step.setting);
  fields.add("command", step.command);
}

void describe(Fields& fields, Cluster& cluster) {
  fields.add("voters", cluster.voters, {.min = 1, .max = 7});
  fields.add("observers", cluster.observers, {.max = 5});
  fields.add("replicas", cluster.replicas, {.min = 1, .max = 3});
  fields.add("directories", cluster.directories, {.min = 1, .max = 2});
  fields.add("small_files", cluster.small_files);
  fields.add("host_names", cluster.host_names);
  fields.add("listen_on_all_addresses", cluster.listen_on_all_addresses);
  fields.add("dedicated_controllers", cluster.dedicated_controllers);
  fields.add("admin_client", cluster.admin_client);
  fields.add("reconfig", cluster.reconfig);
  fields.add("containers", cluster.containers, fixed);
  fields.add("partial_rights", cluster.partial_rights, fixed);
  fields.add("zookeeper", cluster.zookeeper);
  fields.add("automatic_ids", cluster.automatic_ids);
  fields.add("slow_copies", cluster.slow_copies);
}

void describe(Fields& fields, OperationsSpec& spec) {
  fields.add("service", spec.service, fixed);
  fields.add("random_steps", spec.random_steps, {.max = 50, .fixed = true});
  fields.add("random_procedures", spec.random_procedures, fixed);
  fields.add("cluster", spec.cluster);
  fields.add("step", spec.steps, fixed);
}

void check_spec(const OperationsSpec& spec, Problems& problems) {
  const Cluster& cluster = spec.cluster;
  const bool is_broker = spec.service == ServiceKind::broker;
  if (is_broker && cluster.reconfig.high)
    problems.add("cluster.reconfig", "only service = \"zookeeper\" takes this key");
  if (!is_broker && (cluster.dedicated_controllers.high || cluster.admin_client.high))
    problems.add("cluster", "only brokers take dedicated_controllers and admin_client");
  if (!is_broker && (cluster.replicas.low != 3 || cluster.directories.high != 1))
    problems.add("cluster", "only brokers take replicas and directories");
  if (cluster.partial_rights && (!is_broker || cluster.containers))
    problems.add("cluster.partial_rights", "only brokers outside containers take this key");
  if (cluster.voters.low == 2 || cluster.voters.high == 2)
    problems.add("cluster.voters", "`health` never succeeds with two voters; take one or three");
  const std::string needs_usual_cluster =
      " a cluster as in the guides: three or more voters, three replicas, one directory, and no "
      "small_files";
  const bool samples_guides = spec.random_steps.high > 0 &&
                              spec.random_procedures == Repertoire::guides && !cluster.containers;
  check_containers(spec, problems);
  if (samples_guides && !is_as_in_guides(cluster))
    problems.add("random_steps",
                 "without random_procedures = \"files\", they need" + needs_usual_cluster);

  for (std::size_t i = 0; i < spec.steps.size(); ++i) {
    const Step& step = spec.steps[i];
    const std::string path = item_path("step", i);
    const std::string procedure(name_of(step.procedure));
    if (!has_procedure(spec.service, step.procedure))
      problems.add(path + ".do", "only brokers have the procedure '" + procedure + "'");
    const bool is_of_guide =
        step.procedure != Procedure::wait && step.procedure < Procedure::edit_files;
    if (is_of_guide && !is_as_in_guides(cluster))
      problems.add(path + ".do", "'" + procedure + "' needs" + needs_usual_cluster);
    if (step.mistake == Mistake::copy_in_other_directory && cluster.directories.low < 2)
      problems.add(path + ".mistake", "this mistake needs cluster.directories = 2");
    if (step.procedure == Procedure::edit_files && step.mistake == Mistake::none) {
      problems.add(path, "'edit_files' needs a mistake, such as restored_path");
    } else if (step.procedure == Procedure::change_setting && step.mistake == Mistake::none) {
      problems.add(
          path,
          "'change_setting' needs the mistake previous_value, neighbours_value or other_value");
    } else if (!can_happen(step.mistake, step.procedure)) {
      problems.add(path + ".mistake", "this mistake cannot be made during '" + procedure +
                                          "', only during: " + procedures_with(step.mistake));
    }
    if (is_about_dns(step.mistake) && !cluster.host_names.low)
      problems.add(path + ".mistake", "this mistake needs cluster.host_names = true");
    if (step.procedure == Procedure::rename_hosts && !cluster.host_names.low)
      problems.add(path + ".do", "this procedure needs cluster.host_names = true");
    if (step.each_node && !takes_node(step.procedure))
      problems.add(path + ".each_node", "'" + procedure + "' does not take this key");
    if (!step.setting.empty()) check_setting(spec.service, step, path + ".setting", problems);
    check_command(spec, step, path + ".command", problems);
  }
}

void sample_spec(SampledScenario& sampled) {
  OperationsSpec& spec = sampled.scenario.spec.as<OperationsSpec>();
  Cluster& cluster = spec.cluster;
  sampled.fix("voters", cluster.voters);
  if (cluster.voters.low == 2) cluster.voters = {1, 1};
  sampled.fix("observers", cluster.observers);
  sampled.fix("replicas", cluster.replicas);
  sampled.fix("directories", cluster.directories);
  fix_flag(sampled, "small_files", cluster.small_files);
  fix_flag(sampled, "host_names", cluster.host_names);
  fix_flag(sampled, "listen_on_all_addresses", cluster.listen_on_all_addresses);
  fix_flag(sampled, "dedicated_controllers", cluster.dedicated_controllers);
  fix_flag(sampled, "admin_client", cluster.admin_client);
  fix_flag(sampled, "reconfig", cluster.reconfig);
  fix_flag(sampled, "zookeeper", cluster.zookeeper);
  if (!cluster.zookeeper.low) cluster.automatic_ids = {false, false};
  fix_flag(sampled, "automatic_ids", cluster.automatic_ids);
  fix_flag(sampled, "slow_copies", cluster.slow_copies);
  if (cluster.zookeeper.low) {
    cluster.dedicated_controllers = {false, false};
    // `health` warns of two brokers, because only one of them votes.
    if (cluster.voters.low + cluster.observers.low == 2) cluster.observers = {2, 2};
  }

  sampled.fix("random_steps", spec.random_steps);
  const RandomSource steps = sampled.source.child("steps");
  const bool is_forgetful = steps.stream("habits").chance({1, 3});
  // Only a run without mistakes shows whether the space of deleted topics is freed.
  const bool makes_mistakes = steps.stream("care").chance({5, 6});
  for (std::int64_t i = 0; i < spec.random_steps.low; ++i) {
    const RandomStream random = steps.stream(std::to_string(i));
    if (cluster.containers) {
      spec.steps.push_back(sample_container_step(cluster, random));
      continue;
    }
    spec.steps.push_back(spec.random_procedures == Repertoire::files
                             ? sample_file_step(spec, makes_mistakes, random)
                             : sample_step(spec, is_forgetful, random));
  }
  spec.random_steps = {0, 0};
}

std::string to_string(const Step& step) {
  std::string text = spoken(name_of(step.procedure));
  if (!step.setting.empty()) text += " " + step.setting;
  if (step.command != Command::none) text += " '" + spoken(name_of(step.command)) + "'";
  if (step.each_node) text += " for each node";
  if (step.mistake != Mistake::none) text += " (" + spoken(name_of(step.mistake)) + ")";
  return text;
}

}  // namespace faultline::harness::operations
