// Validates a scenario beyond the format of each single value. The system checks its own tables.
#include <algorithm>
#include <set>

#include "harness/faults/fault_reach.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/text_values.h"
#include "harness/steps/step_reader.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

constexpr std::string_view too_late = "the workload is over by then";
// A file's name has 255 bytes, and reports add a seed and an ending.
constexpr std::size_t scenario_name_bytes_max = 200;
// All faults of a run are drawn before it begins.
constexpr std::int64_t faults_of_family_max = 1'000'000;

template <class T>
std::vector<std::string_view> names_in(const std::vector<const T*>& items) {
  std::vector<std::string_view> names;
  for (const T* item : items) names.push_back(item->name);
  return names;
}

class ScenarioChecker {
 public:
  ScenarioChecker(const Scenario& scenario, Problems& problems)
      : scenario_(scenario),
        catalog_(scenario.system->catalog()),
        topology_(topology_of(scenario)),
        problems_(problems) {}

  void run() {
    if (!scenario_.system_name.empty() && scenario_.system_name != catalog_.name)
      problems_.add("system", "this scenario is being read for a different system");
    if (scenario_.name.empty()) problems_.add("name", "expected a name");
    if (scenario_.name.find('/') != std::string::npos)
      problems_.add("name", "expected a name without '/': files are named after it");
    if (scenario_.name.size() > scenario_name_bytes_max)
      problems_.add("name", "expected at most " + std::to_string(scenario_name_bytes_max) +
                                " bytes: files are named after it");
    for (std::size_t i = 0; i < scenario_.bugs.size(); ++i) {
      if (catalog_.find_bug(scenario_.bugs[i]) == nullptr)
        problems_.add(item_path("bug", i),
                      unknown_word("bug", scenario_.bugs[i], names_in(catalog_.bugs)));
    }

    check_faults();
    check_families();
    check_episodes();
    if (problems_.was_read("duration")) check_times();

    if (!scenario_.expect.finding.empty() || !problems_.was_read("expect.finding")) return;
    if (scenario_.expect.share) problems_.add("expect.share", "this share needs a 'finding'");
    if (!scenario_.expect.also.empty()) problems_.add("expect.also", "these need a 'finding'");
  }

  void check_untimed(const std::string& path, const FaultSpec& fault) {
    add_lists(topology_, fault);
    check_occurrence(path, fault);
    check_fault(path, fault, fault.kind);
  }

 private:
  void check_occurrence(const std::string& path, const FaultSpec& fault) {
    if (fault.occurrence > 1 && fault.when.empty())
      problems_.add(path + ".occurrence", "this counts a probe: name it with when = ...");
  }

  void check_faults() {
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      const FaultSpec& fault = scenario_.faults[i];
      const std::string path = item_path("fault", i);
      check_occurrence(path, fault);
      if (fault.turn > 0 && !topology_.has_turns && !has_episodes(scenario_))
        problems_.add(path + ".turn",
                      "this needs [episodes], or an application with input_turns = true");
      if (has_episodes(scenario_) && fault.turn == 0)
        problems_.add(path, "with [episodes], each fault needs its episode: add turn = 1");
      if (has_episodes(scenario_) && fault.at.high >= scenario_.episodes.length)
        problems_.add(path + ".at", "its episode ends before this time");
      if (fault.turn == 0 && topology_.has_turns)
        problems_.add(path, "with input_turns = true, each fault needs a turn: add turn = 1");
      if (problems_.was_read(path + ".kind")) check_fault(path, fault, fault.kind);
    }
  }

  void check_families() {
    for (const auto& [name, family] : scenario_.chaos.families) {
      const std::string path = path_below("chaos", name);
      if (topology_.has_turns)
        problems_.add(path, "with input_turns = true, only a [[fault]] with a turn can begin");
      if (!problems_.was_read(path + ".kind")) continue;
      if (const auto kind = family_kind(name, family)) {
        const Alias<FaultKind>* alias = family.kind ? nullptr : find_alias<FaultKind>(name);
        if (alias != nullptr && !alias->note.empty())
          problems_.note(path, std::string(alias->note));
        check_fault(path, family, *kind, /*is_family=*/true);
      } else {
        std::vector<std::string_view> known{"from", "until", "intensity"};
        for (const FaultInfo& info : fault_infos()) known.push_back(info.name);
        problems_.add(path, unknown_word("fault", name, known) + " (or set kind = ...)");
      }
    }
  }

  void check_episodes() {
    const Episodes& episodes = scenario_.episodes;
    if (!has_episodes(scenario_)) {
      if (episodes != Episodes() && problems_.was_read("episodes.length"))
        problems_.add("episodes", "expected a 'length', such as \"8s\"");
      return;
    }
    if (!topology_.has_server_programs)
      return problems_.add("episodes", "episodes need servers that are programs: use --cluster");
    for (std::size_t i = 0; i < episodes.when.size(); ++i) {
      std::vector<std::string_view> known(topology_.probes.begin(), topology_.probes.end());
      known.push_back(any_moment);
      if (std::ranges::count(known, episodes.when[i]) == 0)
        problems_.add(item_path("episodes.when", i),
                      unknown_word("probe", episodes.when[i], known));
    }
    for (std::size_t i = 0; i < scenario_.properties.size(); ++i) {
      if (scenario_.properties[i].measure != Measure::none)
        problems_.add(item_path("property", i),
                      "a bound needs a workload of a fixed length, and [episodes] has none");
    }
    const Chaos& chaos = scenario_.chaos;
    for (const auto& [name, family] : chaos.families) {
      if (family.delay && family.delay->low >= episodes.length)
        problems_.add("chaos." + name + ".delay", "expected less than episodes.length");
    }
    if (chaos != Chaos{.families = chaos.families})
      problems_.add(
          "chaos",
          "with [episodes], 'from', 'until' and 'intensity' have no meaning; see episodes.from");
  }

  void check_times() {
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      if (scenario_.faults[i].at.high >= scenario_.duration)
        problems_.add(item_path("fault", i) + ".at", std::string(too_late));
    }
    for (std::size_t i = 0; i < scenario_.branches.size(); ++i) {
      if (scenario_.branches[i].at > scenario_.duration)
        problems_.add(item_path("branch", i) + ".at", std::string(too_late));
    }

    const Chaos& chaos = scenario_.chaos;
    if (chaos.families.empty() || !problems_.was_read("chaos.until")) return;
    const Duration until = chaos.until.value_or(scenario_.duration);
    if (until > scenario_.duration)
      problems_.add("chaos.until", "the workload ends before this time");
    for (const auto& [name, family] : chaos.families) {
      if (family.every > 0s && (until - chaos.from) / family.every > faults_of_family_max)
        problems_.add(path_below("chaos", name) + ".every",
                      "this gives more than " + std::to_string(faults_of_family_max) +
                          " faults: raise it, or lower 'duration'");
    }
    if (chaos.from >= until)
      problems_.add("chaos.from",
                    "no fault can begin: the latest start time is " + format_duration(until));
  }

  void check_fault(const std::string& path, const FaultParameters& fault, FaultKind kind,
                   bool is_family = false) {
    const std::size_t before = problems_.count();
    check_parameters(path, fault, kind, is_family);
    check_probe(path, fault);
    if (holds_message(kind)) check_hold(path, fault);

    const bool may_roll = is_family && has_episodes(scenario_) && fault.when.empty();
    if (fault.peer == each_server || (fault.node == each_server && !may_roll))
      return problems_.add(path + (fault.peer == each_server ? ".peer" : ".node"),
                           "'each server' can only be the node of a family of [chaos] that has "
                           "no 'when', in a scenario with [episodes]");
    if (problems_.nodes_are_unknown) return;
    if (fault.node != actor && fault.node != subject && find_role(topology_, fault.node) == nullptr)
      check_node(path + ".node", fault.node);
    if (find_role(topology_, fault.peer) == nullptr) check_node(path + ".peer", fault.peer);
    for (const NodeGroups::Group& group : fault.groups.groups) {
      for (const std::string& member : names_in_list(group.members)) {
        if (find_role(topology_, member) == nullptr) check_node(path + ".groups", member);
      }
    }
    if (problems_.count() > before) return;
    if (const std::optional<Miss> miss = miss_of(*scenario_.system, topology_, kind, fault))
      problems_.add(path + "." + std::string(miss->parameter), miss->reason);
  }

  void check_parameters(const std::string& path, const FaultParameters& fault, FaultKind kind,
                        bool is_family) {
    const FaultInfo& info = info_of(kind);
    std::string taken;
    std::vector<std::string_view> refused;
    const auto check = [&](std::string_view key, bool stated, bool takes) {
      if (takes) taken += (taken.empty() ? "'" : ", '") + std::string(key) + "'";
      if (stated && !takes) refused.push_back(key);
    };

    check("node", !fault.node.empty(), info.takes_node);
    check("peer", !fault.peer.empty(), info.takes_peer);
    check("groups", !fault.groups.empty(), kind == FaultKind::partition);
    if (!fault.groups.empty() && !(fault.node.empty() && fault.peer.empty()))
      problems_.add(path + ".groups", "a partition has either 'groups', or 'node' and 'peer'");
    const bool may_be_targeted = std::ranges::any_of(
        scenario_.episodes.when, [](const std::string& moment) { return moment != any_moment; });
    check("delay", fault.delay.has_value(),
          waits_for_target(topology_, fault) || (is_family && may_be_targeted));
    check("for", fault.lasts.has_value(), info.lasts.has_value());
    check("restart_after", fault.restart_after.has_value(), info.restart_after.has_value());
    check("latency", fault.latency.has_value(), info.latency || kind == FaultKind::error_response);
    check("by", fault.by.has_value(), info.by.has_value());
    check("count", fault.count.has_value(), info.count.has_value());
    check("ppm", fault.ppm.has_value(), info.ppm.has_value());
    check("factor", fault.factor.has_value(), info.factor.has_value());
    check("path", !fault.path.empty(), info.takes_path);
    const Probe* probe = catalog_.find_probe(fault.when);
    const bool is_at_program = probe != nullptr && probe->on_client && !topology_.programs.empty();
    check("request", !fault.request.empty(), holds_message(kind) || is_at_program);
    check("release_when", !fault.release_when.empty(),
          holds_message(kind) || (kind == FaultKind::pause && is_at_program));
    check("error", !fault.error.empty(), gives_error(kind));
    check("topic", !fault.topic.empty(), kind == FaultKind::no_leader || changes_input(kind));
    check("form", !fault.form.empty(),
          kind == FaultKind::bad_record || kind == FaultKind::lasting_error ||
              kind == FaultKind::add_instance);
    check("thread", !fault.thread.empty(), kind == FaultKind::late_thread);
    check("action", !fault.action.empty(), runs_action(kind));
    check("share", fault.share.has_value(), info.share.has_value());

    for (const std::string_view key : refused)
      problems_.add(path + "." + std::string(key),
                    "'" + std::string(info.name) + "' does not take this key; it takes " + taken);
  }

  void check_hold(const std::string& path, const FaultParameters& fault) {
    const std::vector<std::string_view> known =
        scenario_.system->targeting().request_names(scenario_);
    if (known.empty())
      return problems_.add(path, "the requests of this system cannot be told apart: use 'clog'");
    if (!fault.request.empty() && std::ranges::count(known, fault.request) == 0)
      problems_.add(path + ".request", unknown_word("request", fault.request, known));
    if (!fault.release_when.empty() && catalog_.find_probe(fault.release_when) == nullptr &&
        std::ranges::count(topology_.probes, fault.release_when) == 0)
      problems_.add(path + ".release_when",
                    unknown_word("probe", fault.release_when, names_in(catalog_.probes)));
  }

  void check_probe(const std::string& path, const FaultParameters& fault) {
    if (fault.when.empty() || std::ranges::count(topology_.actions, fault.when) > 0) {
      if (fault.node == actor || fault.node == subject)
        problems_.add(path + ".node",
                      "this node refers to a probe: name the probe with when = ...");
      return;
    }

    if (std::ranges::count(topology_.probes, fault.when) > 0) {
      if (fault.node == subject)
        problems_.add(path + ".node", "'" + fault.when + "' has no subject");
      return;
    }

    const Probe* probe = catalog_.find_probe(fault.when);
    if (probe == nullptr) {
      std::vector<std::string_view> known = names_in(catalog_.probes);
      known.insert(known.begin(), topology_.actions.begin(), topology_.actions.end());
      known.insert(known.begin(), topology_.probes.begin(), topology_.probes.end());
      return problems_.add(path + ".when", unknown_word("probe", fault.when, known));
    }
    if (!scenario_.system->targeting().can_reach(*probe, scenario_))
      problems_.add(path + ".when",
                    "no node of this scenario can reach this probe" +
                        std::string(topology_.has_server_programs
                                        ? ": it is in the code of Faultline's own server. A "
                                          "program states its own `probes`"
                                        : ""));
    if (fault.node == subject && !probe->has_subject)
      problems_.add(path + ".node", "'" + fault.when + "' has no subject");
    if (const NodeRole* role = find_role(topology_, fault.node); role != nullptr && role->awaited)
      problems_.add(path + ".node",
                    "a fault waits for a node in this role or for 'when', not for both");
  }

  void check_node(const std::string& path, const std::string& node) {
    if (node.empty()) return;
    std::vector<std::string_view> known(topology_.servers.begin(), topology_.servers.end());
    known.insert(known.end(), topology_.clients.begin(), topology_.clients.end());
    if (node.find(',') != std::string::npos) {
      for (const std::string& name : names_in_list(node)) {
        if (std::ranges::count(known, name) == 0)
          problems_.add(path, unknown_word("node", name, known));
      }
      return;
    }

    for (auto set = topology_.sets.rbegin(); set != topology_.sets.rend(); ++set)
      known.insert(known.begin(), set->word);
    if (std::ranges::find(known, node) != known.end()) return;
    // The name is invalid. Roles are added only so that the message can suggest them.
    for (const NodeRole& role : topology_.roles) known.push_back(role.word);
    if (!catalog_.probes.empty() && path.ends_with(".node"))
      known.insert(known.end(), {actor, subject});
    problems_.add(path, unknown_word("node", node, known));
  }

  const Scenario& scenario_;
  const Catalog& catalog_;
  Topology topology_;
  Problems& problems_;
};

}  // namespace

void check_fault(const Scenario& scenario, const FaultSpec& fault, const std::string& path,
                 Problems& problems) {
  ScenarioChecker(scenario, problems).check_untimed(path, fault);
}

void check_fault_ids(const Scenario& scenario, Problems& problems) {
  std::set<std::string> ids;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const std::string& id = scenario.faults[i].id;
    if (!id.empty() && !ids.insert(id).second)
      problems.add(item_path("fault", i) + ".id", "another fault has the same id");
  }
}

void check_scenario(const Scenario& scenario, Problems& problems) {
  scenario.system->check(scenario, problems);
  if (problems.all_was_read()) check_properties(scenario, problems);
  ScenarioChecker(scenario, problems).run();
  check_steps(scenario, problems);
}

}  // namespace faultline::harness
