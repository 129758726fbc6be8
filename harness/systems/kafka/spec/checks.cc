// Validates the Kafka tables of a scenario, beyond the syntax of each value.
#include <algorithm>
#include <set>

#include "broker/config/broker_config.h"
#include "checkers/rule_needs.h"
#include "harness/programs/presets.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/scripts/files.h"
#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/spec/group_checks.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/setting_checks.h"
#include "harness/systems/kafka/spec/size_checks.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

class SpecChecker {
 public:
  SpecChecker(const KafkaSystem& system, const Scenario& scenario, Problems& problems)
      : system_(system),
        scenario_(scenario),
        spec_(spec_of(scenario)),
        problems_(problems),
        shape_is_known_(problems.was_read("cluster.brokers") &&
                        problems.was_read("cluster.voters") &&
                        problems.was_read("cluster.dedicated_controllers")),
        topics_are_known_(problems.each_was_read("topic", "name")) {}

  void run() {
    bool nodes_are_known =
        shape_is_known_ && topics_are_known_ && problems_.each_was_read("topic", "partitions");
    for (const std::string_view kind :
         {"producer", "consumer", "admin", "group", "pipeline", "share_group", "program"})
      nodes_are_known = nodes_are_known && problems_.each_was_read(kind, "name") &&
                        problems_.each_was_read(kind, "count");
    problems_.nodes_are_unknown = !nodes_are_known;

    check_names();
    check_cluster();
    check_settings(system_, scenario_, shape_is_known_ && problems_.count() == 0, problems_);
    if (nodes_are_known) check_actions(scenario_, problems_);
    check_producers();
    if (has_episodes(scenario_)) check_timeline_of_episodes();
    check_clients("producer", spec_.producers);
    check_clients("consumer", spec_.consumers);
    check_clients("group", spec_.groups);
    check_clients("pipeline", spec_.pipelines);
    check_clients("share_group", spec_.share_groups);
    check_racks("consumer", spec_.consumers);
    check_racks("group", spec_.groups);
    check_racks("pipeline", spec_.pipelines);
    if (topics_are_known_) check_groups(scenario_, problems_);
    check_program_brokers(scenario_, problems_);
    check_forbidden();
    check_liveness();
    check_recreation();
    check_security();
    check_conformance_tests();
    check_compaction();
    check_clients("property", scenario_.properties);

    if (problems_.count() == 0) check_sizes(scenario_, problems_);
    if (problems_.count() == 0) note_lack_of_writes();
  }

 private:
  // Such a scenario is valid, but its runs will most likely test nothing.
  void note_lack_of_writes() {
    // A file with only [cluster.program] is for --cluster.
    if (has_applications(scenario_) || (has_program_brokers(scenario_) && spec_.topics.empty()))
      return;
    if (spec_.producers.empty() && spec_.admins.empty())
      problems_.note("", "there is no [[producer]], so no record is written under faults");
    for (std::size_t i = 0; i < spec_.topics.size(); ++i) {
      const Topic& topic = spec_.topics[i];
      const std::int32_t minimum = min_insync_replicas(scenario_, topic.name);
      if (minimum > spec_.cluster.brokers.high)
        problems_.note(item_path("topic", i),
                       "min.insync.replicas is " + std::to_string(minimum) +
                           ", which is more than there are brokers; the number of replicas is used "
                           "instead");
    }
  }

  void check_names() {
    std::set<std::string> topics;
    for (std::size_t i = 0; i < spec_.topics.size(); ++i) {
      if (!topics.insert(spec_.topics[i].name).second) {
        problems_.add(item_path("topic", i) + ".name", "there is another topic of this name");
      }
      const bool can_grow =
          spec_.topics[i].partitions.low > 1 && spec_.liveness.core == CoreKind::all;
      if (spec_.topics[i].grows_at && !can_grow)
        problems_.add(item_path("topic", i) + ".grows_at",
                      "this setting needs two partitions or more, and liveness.core = \"all\"");
      if (problems_.was_read("duration") && spec_.topics[i].grows_at >= scenario_.duration)
        problems_.add(item_path("topic", i) + ".grows_at",
                      "the workload is over by then: see 'duration'");
    }

    std::set<std::string> clients{"broker", "controller"};
    const auto check = [&](const std::string& kind, const auto& list) {
      for (std::size_t i = 0; i < list.size(); ++i) {
        const std::string path = item_path(kind, i) + ".name";
        if (list[i].name.empty()) problems_.add(path, "expected a name");
        if (!clients.insert(list[i].name).second)
          problems_.add(path, "'" + list[i].name + "' is taken: nodes are named after it");
      }
    };

    check("producer", spec_.producers);
    check("consumer", spec_.consumers);
    check("admin", spec_.admins);
    check("group", spec_.groups);
    check("pipeline", spec_.pipelines);
    check("share_group", spec_.share_groups);
    check("program", spec_.programs);
  }

  void check_timeline_of_episodes() {
    const auto refuse = [this](bool is_stated, const std::string& path) {
      if (is_stated) problems_.add(path, "with [episodes], the workload may end before this time");
    };
    for (std::size_t i = 0; i < spec_.actions.size(); ++i)
      refuse(true, item_path("action", i) + ".at");
    for (std::size_t i = 0; i < spec_.producers.size(); ++i)
      refuse(spec_.producers[i].from > 0s, item_path("producer", i) + ".from");
    for (std::size_t i = 0; i < spec_.topics.size(); ++i)
      refuse(spec_.topics[i].grows_at.has_value(), item_path("topic", i) + ".grows_at");
  }

  void check_producers() {
    const Producer plain;
    for (std::size_t i = 0; i < spec_.producers.size(); ++i) {
      const Producer& producer = spec_.producers[i];
      const std::string path = item_path("producer", i);
      if (producer.codecs.empty()) problems_.add(path + ".codecs", "expected at least one codec");
      const auto refuse = [&](const char* key, bool is_stated, bool is_transactional) {
        if (is_stated && producer.transactional == is_transactional)
          problems_.add(path + "." + key, is_transactional ? "this contradicts transactional = true"
                                                           : "this needs transactional = true");
      };
      refuse("acks", producer.acks != Acks::all, true);
      refuse("idempotent", !producer.idempotent, true);
      refuse("retries", producer.retries == 0, true);
      refuse("in_flight", producer.in_flight > 1, true);
      refuse("rate", producer.rate > 0, true);
      if (producer.rate > 0 && producer.keys > 0)
        problems_.add(path + ".rate", "this contradicts keys, because the partitions take turns");
      if (producer.rate > 0 && producer.every != plain.every)
        problems_.add(path + ".rate", "this replaces every, so state only one of the two");
      check_key_skew(path + ".key_skew", producer);
      refuse("abort", producer.abort.numerator != 0, false);
      refuse("work", producer.work != plain.work, false);
      refuse("transaction_timeout", producer.transaction_timeout.has_value(), false);
    }
  }

  void check_key_skew(const std::string& path, const Producer& producer) {
    const Ratio skew = producer.key_skew;
    if (skew.numerator == 0) return;
    if (producer.keys == 0) problems_.add(path, "this needs keys");
    if (skew.numerator < skew.denominator - skew.numerator)
      problems_.add(path,
                    "expected at least 50%, which is no skew. With 80%, a fifth of the keys get "
                    "80% of the records");
  }

  // The brokers of a program may have racks of their own.
  template <class Client>
  void check_racks(const std::string& kind, const std::vector<Client>& clients) {
    if (has_program_brokers(scenario_) || !problems_.was_read("cluster.racks")) return;
    std::vector<std::string> racks;
    while (std::ssize(racks) < spec_.cluster.racks.high)
      racks.push_back("rack-" + std::to_string(racks.size()));
    for (std::size_t i = 0; i < clients.size(); ++i) {
      const std::string& rack = clients[i].rack;
      if (rack.empty() || std::ranges::count(racks, rack) > 0) continue;
      problems_.add(item_path(kind, i) + ".rack",
                    racks.empty() ? "this needs cluster.racks"
                                  : unknown_word("rack", rack, {racks.begin(), racks.end()}));
    }
  }

  // Writers to a compacted topic need keys and idempotence. The checker can determine a key's last
  // record only if no record is duplicated or lost.
  void check_compaction() {
    for (std::size_t i = 0; i < spec_.pipelines.size(); ++i) {
      const Pipeline& pipeline = spec_.pipelines[i];
      if (pipeline.keys > 0 || !compacts(scenario_, pipeline.to)) continue;
      problems_.add(item_path("pipeline", i),
                    pipeline.to + " is compacted: the pipeline needs keys");
    }

    for (std::size_t i = 0; i < spec_.producers.size(); ++i) {
      const Producer& producer = spec_.producers[i];
      const std::string path = item_path("producer", i);
      if (producer.tombstones.numerator != 0 && producer.keys == 0)
        problems_.add(path + ".tombstones", "tombstones need keys");
      if (producer.keys > 0 && is_idempotent(producer)) continue;
      for (const Topic& topic : spec_.topics) {
        if (writes_to(producer, topic.name) && compacts(scenario_, topic.name))
          problems_.add(
              path, topic.name +
                        " is compacted: its producers need keys, idempotence and acks = \"all\"");
      }
    }
  }

  void check_conformance_tests() {
    for (std::size_t i = 0; i < spec_.admins.size(); ++i) {
      const std::vector<AdminAction>& actions = spec_.admins[i].actions;
      const std::string path = item_path("admin", i) + ".actions";
      if (actions.empty()) problems_.add(path, "expected at least one action");
      if (is_like_kafka(scenario_) && !has_program_brokers(scenario_) &&
          has_conformance_tests(spec_.admins[i]))
        problems_.add(path, "conformance tests need the short timeouts of like = \"faultline\"");

      if (std::ranges::count(actions, AdminAction::play_script) > 0 ||
          !spec_.admins[i].scripts.empty()) {
        const std::string problem = script::problem_with(kafka_scripts(), spec_.admins[i].scripts);
        if (!problem.empty()) problems_.add(item_path("admin", i) + ".scripts", problem);
      }

      if (std::ranges::count(actions, AdminAction::test_cleanup) == 0) continue;
      for (const std::string key : {"log.cleaner.backoff.ms", "log.retention.check.interval.ms"}) {
        const auto stated = spec_.cluster.config.find(key);
        if (stated == spec_.cluster.config.end() ||
            !config_detail::parse_integer(key, stated->second.text, 1, 1000))
          problems_.add(path, "test_cleanup needs " + key + " of at most 1000 in [cluster.config]");
      }
    }
  }

  void check_security() {
    const Cluster& cluster = spec_.cluster;
    if (!cluster.secure) {
      const bool uses_access = any_admin_does(scenario_, AdminAction::change_access) ||
                               any_admin_does(scenario_, AdminAction::try_access);
      if (uses_access || spec_.checks.min_access_attempts > 0)
        problems_.add("cluster",
                      "change_access, try_access and min_access_attempts need secure = true");
    } else if (cluster.brokers.low < 2 && !cluster.dedicated_controllers.low) {
      problems_.add("cluster.secure",
                    "this setting needs two brokers or more, or dedicated controllers");
    } else if (has_applications(scenario_)) {
      problems_.add("cluster.secure",
                    "the requests of a [[program]] have to be readable, so give it tls = true or "
                    "login = true instead");
    }
  }

  void check_cluster() {
    if (!shape_is_known_) return;
    const Cluster& cluster = spec_.cluster;
    const bool needs_brokers = !has_applications(scenario_) || !spec_.topics.empty() ||
                               cluster.brokers.high > 0 || cluster.dedicated_controllers.high;
    if (cluster.brokers.low == 0 && needs_brokers)
      problems_.add("cluster.brokers",
                    "expected at least 1. Only applications without topics need none");
    if (!cluster.dedicated_controllers.high && cluster.voters.high > cluster.brokers.high) {
      problems_.add(
          "cluster.voters",
          "there are more voters than brokers; set dedicated_controllers = true, or use fewer");
    }
    for (std::size_t i = 0; i < spec_.topics.size(); ++i) {
      if (spec_.topics[i].replication > cluster.brokers.high) {
        problems_.add(item_path("topic", i) + ".replication",
                      "the cluster does not have this many brokers");
      }
    }
  }

  template <class Client>
  void check_clients(const std::string& kind, const std::vector<Client>& clients) {
    if (!topics_are_known_) return;
    std::vector<std::string_view> known;
    for (const Topic& topic : spec_.topics) known.push_back(topic.name);
    for (std::size_t i = 0; i < clients.size(); ++i) {
      const std::string path = item_path(kind, i);
      if (known.empty()) problems_.add(path, "there is no [[topic]] for it");
      for (std::size_t j = 0; j < clients[i].topics.size(); ++j) {
        const std::string& topic = clients[i].topics[j];
        if (std::find(known.begin(), known.end(), topic) == known.end()) {
          problems_.add(path + ".topics[" + std::to_string(j) + "]",
                        unknown_word("topic", topic, known));
        }
      }
    }
  }

  void check_forbidden() {
    const Checks& checks = spec_.checks;
    if (!checks.log && !checks.forbid.empty())
      problems_.add("checks.forbid",
                    "this setting needs the checker that 'log = false' switches off");
    if (!checks.linearizable && std::ranges::count(checks.forbid, checkers::anomaly::stale_end) > 0)
      problems_.add("checks.forbid",
                    "'stale-end' needs the checker that 'linearizable = false' switches off");
    for (const std::string& name : checks.forbid) {
      if (std::ranges::count(scenario_.tolerate, name) > 0)
        problems_.add("checks.forbid", "'" + name + "' is also in 'tolerate'");
      const checkers::Rule* const rule = checkers::find_rule(name);
      const bool has_monitors = checks.invariants && spec_.programs.empty() && !scenario_.real;
      if (rule != nullptr && checkers::is_about_inner_state(*rule) && !has_monitors)
        problems_.add("checks.forbid", "'" + name +
                                           "' needs the invariants, which are off with "
                                           "'invariants = false', programs and real servers");
    }

    const std::string& expected = scenario_.expect.finding;
    if (checkers::is_never_promised(expected) && problems_.was_read("checks.forbid") &&
        std::ranges::count(checks.forbid, expected) == 0)
      problems_.add("expect.finding",
                    "'" + expected + "' is a failure only if 'checks.forbid' lists it");
  }

  // Validates `liveness.core`, the servers that must make progress. A majority core requires a
  // fixed set of voters that never lose durable state.
  void check_liveness() {
    const Liveness& liveness = spec_.liveness;
    if (!problems_.was_read("liveness.core")) return;
    if (liveness.core == CoreKind::all) {
      if (liveness.min_demanded > 0)
        problems_.add("liveness.min_demanded", "this applies to core = \"majority\" only");
      return;
    }

    if (liveness.write_stall.has_value()) {
      problems_.add("liveness.write_stall",
                    "frozen servers accept no writes: this works with core = \"all\" only");
    }
    for (const FaultSpec& fault : scenario_.faults) check_against_core(fault.kind, fault);
    for (const auto& [name, family] : scenario_.chaos.families) {
      if (const auto kind = family_kind(name, family)) check_against_core(*kind, family);
    }

    // With "either", sampling resolves any conflict with an admin that changes the voters.
    if (liveness.core == CoreKind::either) return;
    if (any_admin_does(scenario_, AdminAction::change_voters))
      problems_.add(
          "liveness.core",
          "'change_voters' makes the majority of the voters unknown: only \"all\" works with it");
  }

  // Rejects settings that conflict with `recreate_topic`. To attribute an acknowledgement to the
  // old or the new topic, the harness counts the brokers that may still hold the old topic.
  void check_recreation() {
    if (!any_admin_does(scenario_, AdminAction::recreate_topic)) {
      if (spec_.checks.min_recreated > 0)
        problems_.add("checks.min_recreated", "there is no [[admin]] that does 'recreate_topic'");
      return;
    }

    if (const auto deletes = spec_.cluster.config.find("delete.topic.enable");
        deletes != spec_.cluster.config.end() && deletes->second.text == "false")
      problems_.add("admin", "'recreate_topic' contradicts delete.topic.enable = false");
    if (std::ranges::count(spec_.producers, true, &Producer::transactional) > 0)
      problems_.add("admin", "'recreate_topic' does not work with transactional producers");
    if (groups_of(scenario_).size() > spec_.share_groups.size()) {
      problems_.add("admin",
                    "'recreate_topic' does not work with groups and pipelines: a commit does not "
                    "say whether it means the old or the new topic");
    }
    if (minimum_may_change(scenario_)) {
      problems_.add(
          "admin",
          "'recreate_topic' does not work with 'alter_config', which changes min.insync.replicas");
    }
    if (spec_.liveness.core != CoreKind::all) {
      problems_.add("liveness.core",
                    "'recreate_topic' may leave a topic half created: only \"all\" works with it");
    }
  }

  void check_against_core(FaultKind kind, const FaultParameters& fault) {
    if (!endangers_data(scenario_, kind, fault)) return;
    problems_.add("liveness.core",
                  "'" + std::string(info_of(kind).name) +
                      "' makes a voter forget what it has promised: only \"all\" works with it");
  }

  const KafkaSystem& system_;
  const Scenario& scenario_;
  const KafkaSpec& spec_;
  Problems& problems_;
  const bool shape_is_known_;  // Whether the broker and voter settings were readable.
  const bool topics_are_known_;
};

}  // namespace

void KafkaSystem::check(const Scenario& scenario, Problems& problems) const {
  SpecChecker(*this, scenario, problems).run();
  if (has_applications(scenario) && scenario.system == this)
    problems.add("program",
                 "only a `faultline` with `app` runs applications. " + std::string(how_to_get_app));
}

}  // namespace faultline::harness
