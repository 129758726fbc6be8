// What is wrong with a scenario beyond the form of each value.
#include <algorithm>
#include <functional>
#include <set>

#include "broker/catalog/catalog.h"
#include "broker/config/broker_config.h"
#include "broker/config/topic_config.h"
#include "harness/faults/fault_reach.h"
#include "harness/faults/targets.h"
#include "harness/run/property_bounds.h"
#include "harness/scenario/document.h"
#include "harness/scenario/enum_names.h"
#include "harness/scenario/field_reader.h"
#include "harness/scenario/own_system.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/group_checks.h"
#include "harness/systems/kafka/topic_settings.h"

namespace faultline::harness {
namespace {

// Whether the value at `inner` is that at `outer`, or a part of it.
bool is_within(std::string_view inner, std::string_view outer) {
  if (!inner.starts_with(outer)) return false;
  return outer.empty() || inner.size() == outer.size() || inner[outer.size()] == '.' || inner[outer.size()] == '[';
}

template <class Entry>
std::vector<std::string_view> names_in(std::span<const Entry* const> catalog) {
  std::vector<std::string_view> names;
  for (const Entry* entry : catalog) names.push_back(entry->name);
  return names;
}

class Checker {
 public:
  Checker(const Scenario& scenario, std::span<const std::string> unread)
      : scenario_(scenario), unread_(unread), reach_(scenario), nodes_(server_names(scenario)) {
    const std::vector<std::string> clients = client_names(scenario);
    nodes_.insert(nodes_.end(), clients.begin(), clients.end());
    for (const Members* group : groups_of(scenario)) nodes_.push_back("member of " + group->name);
    topics_are_known_ = each_was_read("topic", "name");
    shape_is_known_ = was_read("cluster.brokers") && was_read("cluster.voters") && was_read("cluster.dedicated_controllers");
    nodes_are_known_ = shape_is_known_;
    for (const std::string_view kind : {"producer", "consumer", "admin", "group", "pipeline"}) {
      nodes_are_known_ = nodes_are_known_ && each_was_read(kind, "name") && each_was_read(kind, "count");
    }
  }

  std::vector<Problem> run() && {
    check_names();
    check_bugs();
    check_cluster();
    check_config();
    check_clients("producer", scenario_.producers);
    check_clients("consumer", scenario_.consumers);
    check_clients("group", scenario_.groups);
    check_clients("pipeline", scenario_.pipelines);
    if (topics_are_known_) check_groups(scenario_, std::bind_front(&Checker::complain, this));
    check_faults();
    check_forbidden();
    check_expectation();
    check_liveness();
    check_recreation();
    check_compaction();
    check_branches();
    check_clients("property", scenario_.properties);
    if (unread_.empty()) {
      for (Problem& problem : property_problems(scenario_)) problems_.push_back(std::move(problem));
      for (Problem& problem : own_system_problems(scenario_)) problems_.push_back(std::move(problem));
    }
    return std::move(problems_);
  }

 private:
  // Of a value that could not be read it is known already what is wrong.
  void complain(std::string path, std::string message) {
    if (std::ranges::any_of(unread_, [&](const std::string& one) { return is_within(path, one); })) return;
    problems_.push_back({{}, std::move(path), std::move(message)});
  }

  /// Whether the value at `path` was read, with all that is in it.
  bool was_read(std::string_view path) const {
    return std::ranges::none_of(unread_, [&](const std::string& one) { return is_within(one, path) || is_within(path, one); });
  }
  /// Whether this key of each table in the array was.
  bool each_was_read(std::string_view array, std::string_view key) const {
    return std::ranges::none_of(unread_, [&](const std::string& one) {
      return is_within(one, array) &&
             (one.find('.') == std::string::npos || one.find("." + std::string(key)) != std::string::npos);
    });
  }

  void check_names() {
    if (scenario_.name.empty()) complain("name", "expected a name");
    if (scenario_.name.find('/') != std::string::npos) complain("name", "expected a name without '/': files are called after it");
    std::set<std::string> topics;
    for (std::size_t i = 0; i < scenario_.topics.size(); ++i) {
      if (!topics.insert(scenario_.topics[i].name).second) {
        complain("topic[" + std::to_string(i) + "].name", "there is another topic of this name");
      }
    }
    std::set<std::string> clients{"broker", "controller"};
    const auto check = [&](const std::string& kind, const auto& list) {
      for (std::size_t i = 0; i < list.size(); ++i) {
        const std::string path = kind + "[" + std::to_string(i) + "].name";
        if (list[i].name.empty()) complain(path, "expected a name");
        if (!clients.insert(list[i].name).second) complain(path, "'" + list[i].name + "' is taken: nodes are named after it");
      }
    };
    check("producer", scenario_.producers);
    check("consumer", scenario_.consumers);
    check("admin", scenario_.admins);
    check("group", scenario_.groups);
    check("pipeline", scenario_.pipelines);
  }

  // Which record of a key is the last can be told only if none is appended twice or lost.
  void check_compaction() {
    for (std::size_t i = 0; i < scenario_.pipelines.size(); ++i) {
      const Pipeline& pipeline = scenario_.pipelines[i];
      if (pipeline.keys > 0 || !compacts(scenario_, pipeline.to)) continue;
      complain("pipeline[" + std::to_string(i) + "]", pipeline.to + " is compacted: the pipeline needs keys");
    }
    for (std::size_t i = 0; i < scenario_.producers.size(); ++i) {
      const Producer& producer = scenario_.producers[i];
      const std::string path = "producer[" + std::to_string(i) + "]";
      if (producer.tombstones.numerator != 0 && producer.keys == 0) complain(path + ".tombstones", "tombstones need keys");
      if (producer.keys > 0 && producer.idempotent && producer.acks == Acks::all) continue;
      for (const Topic& topic : scenario_.topics) {
        const bool writes = producer.topics.empty() || std::ranges::count(producer.topics, topic.name) > 0;
        if (writes && compacts(scenario_, topic.name))
          complain(path, topic.name + " is compacted: its producers need keys, idempotence and acks = \"all\"");
      }
    }
  }

  void check_cluster() {
    if (!shape_is_known_) return;
    const Cluster& cluster = scenario_.cluster;
    if (!cluster.dedicated_controllers.high && cluster.voters.high > cluster.brokers.high) {
      complain("cluster.voters", "there are more of them than brokers; say dedicated_controllers = true, or fewer");
    }
    for (std::size_t i = 0; i < scenario_.topics.size(); ++i) {
      if (scenario_.topics[i].replication > cluster.brokers.high) {
        complain("topic[" + std::to_string(i) + "].replication", "there are not so many brokers");
      }
    }
  }

  void check_config() {
    BrokerConfig broker;
    bool fits = was_read("cluster.config");
    for (const auto& [key, value] : scenario_.cluster.config) {
      fits = told("cluster.config." + quote_key(key), set_broker_config(broker, key, value.text)) && fits;
    }
    fits = fits && told("cluster.config", broker.validate());
    BrokerConfig first = broker;
    for (const auto& [key, value] : scenario_.cluster.first_config) {
      told("cluster.first_config." + quote_key(key), set_broker_config(first, key, value.text));
    }
    if (fits) told("cluster.first_config", first.validate());
    for (const auto& [key, knob] : scenario_.knobs) {
      const std::string path = "knobs." + quote_key(key);
      std::vector<ConfigText> values = knob.one_of;
      if (knob.range) values = {ConfigText{std::to_string(knob.range->low)}, ConfigText{std::to_string(knob.range->high)}};
      for (const ConfigText& value : values) {
        BrokerConfig turned = broker;
        if (told(path, set_broker_config(turned, key, value.text)) && fits) told(path, turned.validate());
      }
    }
    for (std::size_t i = 0; i < scenario_.topics.size(); ++i) {
      TopicConfig topic;
      for (const auto& [key, value] : scenario_.topics[i].config) {
        told("topic[" + std::to_string(i) + "].config." + quote_key(key), topic_config_table().set(topic, key, value.text));
      }
    }
  }

  bool told(const std::string& path, const Result<>& result) {
    if (!result) complain(path, result.error().detail);
    return result.has_value();
  }

  template <class Client>
  void check_clients(const std::string& kind, const std::vector<Client>& clients) {
    if (!topics_are_known_) return;
    std::vector<std::string_view> known;
    for (const Topic& topic : scenario_.topics) known.push_back(topic.name);
    for (std::size_t i = 0; i < clients.size(); ++i) {
      const std::string path = kind + "[" + std::to_string(i) + "]";
      if (known.empty()) complain(path, "there is no [[topic]] for it");
      for (std::size_t j = 0; j < clients[i].topics.size(); ++j) {
        const std::string& topic = clients[i].topics[j];
        if (std::find(known.begin(), known.end(), topic) == known.end()) {
          complain(path + ".topics[" + std::to_string(j) + "]", unknown_word("topic", topic, known));
        }
      }
    }
  }

  void check_faults() {
    std::set<std::string> ids;
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      const FaultSpec& fault = scenario_.faults[i];
      const std::string path = "fault[" + std::to_string(i) + "]";
      if (!fault.id.empty() && !ids.insert(fault.id).second) complain(path + ".id", "there is another fault of this id");
      if (was_read("duration") && fault.at.high >= scenario_.duration) complain(path + ".at", "the trial is over by then");
      if (was_read(path + ".kind")) check_fault(path, fault, fault.kind);
    }
    for (const auto& [name, family] : scenario_.chaos.families) {
      const std::string path = "chaos." + quote_key(name);
      if (!was_read(path + ".kind")) continue;
      if (const auto kind = family_kind(name, family)) {
        check_fault(path, family, *kind);
      } else {
        std::vector<std::string_view> known{"from", "until", "intensity"};
        for (const FaultInfo& info : fault_infos()) known.push_back(info.name);
        complain(path, unknown_word("fault", name, known) + " (or say which with kind = ...)");
      }
    }
    check_times(scenario_.chaos);
  }

  void check_branches() {
    for (std::size_t i = 0; i < scenario_.branches.size() && was_read("duration"); ++i) {
      if (scenario_.branches[i].at > scenario_.duration)
        complain("branch[" + std::to_string(i) + "].at", "the trial is over by then");
    }
  }

  void check_times(const Chaos& chaos) {
    if (chaos.families.empty() || !was_read("duration") || !was_read("chaos.until")) return;
    const Duration until = chaos.until.value_or(scenario_.duration);
    if (until > scenario_.duration) complain("chaos.until", "the trial ends before it");
    if (chaos.from >= until) complain("chaos.from", "no fault can begin: the last one may at " + format_duration(until));
  }

  void check_fault(const std::string& path, const FaultParameters& fault, FaultKind kind) {
    const std::size_t problems = problems_.size();
    if (!fault.when.empty() && find_probe(broker_probes(), fault.when) == nullptr) {
      return complain(path + ".when", unknown_word("probe", fault.when, names_in(broker_probes())));
    }
    check_parameters(path, fault, kind);
    if (!nodes_are_known_) return;
    if (const std::optional<Target> target = parse_target(fault.node)) {
      check_target(path + ".node", *target);
      check_probe(path + ".node", *target, fault.when);
    } else {
      check_node(path + ".node", fault.node, {"brokers", "controllers", "clients"}, target_words());
    }
    check_node(path + ".peer", fault.peer, {"brokers", "controllers", "clients", "servers", "all brokers", "all voters"}, {});
    if (problems_.size() > problems) return;
    if (const std::optional<FaultReach::Miss> miss = reach_.miss(kind, fault)) {
      complain(path + "." + std::string(miss->parameter), miss->reason);
    }
  }

  void check_parameters(const std::string& path, const FaultParameters& fault, FaultKind kind) {
    const FaultInfo& info = info_of(kind);
    std::string taken;
    std::vector<std::string_view> refused;
    const auto check = [&](std::string_view key, bool stated, bool takes) {
      if (takes) taken += (taken.empty() ? "'" : ", '") + std::string(key) + "'";
      if (stated && !takes) refused.push_back(key);
    };
    check("node", !fault.node.empty(), info.takes_node);
    check("peer", !fault.peer.empty(), info.takes_peer);
    check("delay", fault.delay.has_value(), waits_for_target(fault));
    check("for", fault.lasts.has_value(), info.lasts.has_value());
    check("restart_after", fault.restart_after.has_value(), info.restart_after.has_value());
    check("latency", fault.latency.has_value(), info.latency.has_value());
    check("by", fault.by.has_value(), info.by.has_value());
    check("count", fault.count.has_value(), info.count.has_value());
    check("ppm", fault.ppm.has_value(), info.ppm.has_value());
    check("factor", fault.factor.has_value(), info.factor.has_value());
    check("path", !fault.path.empty(), info.takes_path);
    check("share", fault.share.has_value(), info.share.has_value());
    for (const std::string_view key : refused) {
      complain(path + "." + std::string(key), "'" + std::string(info.name) + "' does not take it; it takes " + taken);
    }
  }

  void check_bugs() {
    for (std::size_t i = 0; i < scenario_.bugs.size(); ++i) {
      if (find_bug(broker_bugs(), scenario_.bugs[i]) != nullptr) continue;
      complain("bug[" + std::to_string(i) + "]", unknown_word("bug", scenario_.bugs[i], names_in(broker_bugs())));
    }
  }

  void check_probe(const std::string& path, const Target& target, const std::string& when) {
    if (!when.empty() && target.kind == Target::Kind::next_controller)
      complain(path, "a fault waits for it or for 'when', not for both");
    if (target.kind != Target::Kind::actor && target.kind != Target::Kind::subject) return;
    if (when.empty()) return complain(path, "it is a server of a probe: say which probe with when = ...");
    if (target.kind == Target::Kind::subject && !find_probe(broker_probes(), when)->has_subject)
      complain(path, "'" + when + "' has no subject");
  }

  void check_target(const std::string& path, const Target& target) {
    if (target.partition.empty() || !topics_are_known_ || !each_was_read("topic", "partitions")) return;
    std::vector<std::string> partitions;
    for (const Topic& topic : scenario_.topics) {
      for (std::int64_t i = 0; i < topic.partitions.low; ++i) partitions.push_back(topic.name + "-" + std::to_string(i));
    }
    if (std::find(partitions.begin(), partitions.end(), target.partition) != partitions.end()) return;
    complain(path, unknown_word("partition", target.partition, {partitions.begin(), partitions.end()}));
  }

  void check_node(const std::string& path, const std::string& node, std::vector<std::string_view> known,
                  const std::vector<std::string_view>& more) {
    if (node.empty() || std::find(known.begin(), known.end(), node) != known.end()) return;
    if (std::find(nodes_.begin(), nodes_.end(), node) != nodes_.end()) return;
    known.insert(known.end(), more.begin(), more.end());
    known.insert(known.end(), nodes_.begin(), nodes_.end());
    complain(path, unknown_word("node", node, known));
  }

  void check_forbidden() {
    const Checks& checks = scenario_.checks;
    if (!checks.log && !checks.forbid.empty()) complain("checks.forbid", "it needs the judge that 'log = false' switches off");
    for (const std::string& name : checks.forbid) {
      if (std::ranges::count(checks.tolerate, name) > 0) complain("checks.forbid", "'" + name + "' is also in 'tolerate'");
    }
    const std::string& expected = scenario_.expect.finding;
    const bool unpromised = expected == checkers::anomaly::lost_acks_1 || expected == checkers::anomaly::lost_acks_0;
    if (unpromised && was_read("checks.forbid") && std::ranges::count(checks.forbid, expected) == 0)
      complain("expect.finding", "'" + expected + "' is a failure only if 'checks.forbid' lists it");
  }

  void check_expectation() {
    if (!scenario_.expect.finding.empty() || !was_read("expect.finding")) return;
    if (scenario_.expect.share) complain("expect.share", "there is no 'finding' that it could be the share of");
    if (!scenario_.expect.also.empty()) complain("expect.also", "there is no 'finding' that they could come with");
  }

  // A majority can be told from outside only as long as the voters stay who they are, each with all that it has promised.
  void check_liveness() {
    const Liveness& liveness = scenario_.liveness;
    if (!was_read("liveness.core")) return;
    if (liveness.core == CoreKind::all) {
      if (liveness.min_demanded > 0) complain("liveness.min_demanded", "it is demanded of core = \"majority\" only");
      return;
    }
    if (liveness.write_stall.has_value()) {
      complain("liveness.write_stall", "what is frozen takes no writes: it goes with core = \"all\" only");
    }
    for (const FaultSpec& fault : scenario_.faults) check_against_core(fault.kind, fault);
    for (const auto& [name, family] : scenario_.chaos.families) {
      if (const auto kind = family_kind(name, family)) check_against_core(*kind, family);
    }
    // Where the seed chooses the kind of core, it chooses all servers if an admin changes the voters.
    if (liveness.core == CoreKind::either) return;
    for (const Admin& admin : scenario_.admins) {
      if (std::find(admin.actions.begin(), admin.actions.end(), AdminAction::change_voters) == admin.actions.end()) continue;
      complain("liveness.core", "'change_voters' leaves open who is a majority of the voters: only \"all\" goes with it");
    }
  }

  // Which topic an acknowledgement speaks of is known by how many brokers may still have part in an older one of its name.
  void check_recreation() {
    const auto any_does = [&](AdminAction action) {
      return std::ranges::any_of(
          scenario_.admins, [&](const Admin& admin) { return std::ranges::find(admin.actions, action) != admin.actions.end(); });
    };
    if (!any_does(AdminAction::recreate_topic)) {
      if (scenario_.checks.min_recreated > 0)
        complain("checks.min_recreated", "there is no [[admin]] that does 'recreate_topic'");
      return;
    }
    if (!groups_of(scenario_).empty()) {
      complain("admin",
               "'recreate_topic' does not go with groups and pipelines: a commit does not say which topic of a name it means");
    }
    if (any_does(AdminAction::alter_config)) {
      complain("admin", "'recreate_topic' does not go with 'alter_config', which changes min.insync.replicas");
    }
    if (scenario_.liveness.core != CoreKind::all) {
      complain("liveness.core", "'recreate_topic' may leave a topic half made: only \"all\" goes with it");
    }
  }

  void check_against_core(FaultKind kind, const FaultParameters& fault) {
    if (!endangers_data(scenario_, kind, fault)) return;
    complain("liveness.core",
             "'" + std::string(info_of(kind).name) + "' takes from a voter what it has promised: only \"all\" goes with it");
  }

  // Constant after construction.
  const Scenario& scenario_;
  const std::span<const std::string> unread_;
  const FaultReach reach_;
  std::vector<std::string> nodes_;
  bool shape_is_known_ = false;  // of the cluster
  bool topics_are_known_ = false;
  bool nodes_are_known_ = false;
  // Volatile.
  std::vector<Problem> problems_;
};

}  // namespace

std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family) {
  if (family.kind) return family.kind;
  for (const FaultInfo& info : fault_infos()) {
    if (info.name == name) return info.kind;
  }
  return std::nullopt;
}

std::vector<Problem> problems_of(const Scenario& scenario, std::span<const std::string> unread) {
  return Checker(scenario, unread).run();
}

}  // namespace faultline::harness
