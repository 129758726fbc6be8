// Faultline's own Kafka cluster, as the test of an application sees it (model/cluster.h).
//
// Kafka's tables in the scenario file also hold the programs, so the build needs this folder. A
// second simulated broker would have to move the programs out of those tables.

#include "app/model/cluster.h"
#include "app/servers/kafka/broker_faults.h"
#include "app/servers/kafka/fixes.h"
#include "app/servers/kafka/further_cluster.h"
#include "app/servers/kafka/kafka_broker.h"
#include "app/servers/kafka/library/deployment.h"
#include "app/servers/kafka/library/scenarios.h"
#include "app/servers/kafka/request_probes.h"
#include "app/servers/kafka/wire_log.h"
#include "harness/systems/broker/built_in_scenarios.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/subjects.h"
#include "harness/why/violation.h"

namespace faultline::harness {
namespace {

// scenarios/hunt/clients.toml defines the cluster and the faults of the profiles in which these
// libraries test our broker. The programs are in tests/clients/.
constexpr std::string_view client_libraries[] = {"librdkafka", "java", "franz-go"};

// The scenario file describes the transactional workload. This function derives the other
// workloads.
Scenario with_workload(Scenario profile, std::string_view workload) {
  Program& program = programs_of(profile).front();
  if (workload == "group") program.guarantee = checkers::Guarantee::at_least_once;
  if (workload != "idempotent") return profile;

  // A producer that is started again would send its records again.
  program.count = 1;
  program.reads.clear();
  program.input_time = 0s;
  std::erase_if(profile.chaos.families,
                [](const auto& family) { return family.first.starts_with("restart_"); });
  return profile;
}

class KafkaCluster final : public SimulatedCluster {
 public:
  const System& system() const override { return kafka_system(); }

  Catalog catalog() const override {
    Catalog all = BrokerSystem::kafka_catalog();
    all.scenarios.assign(built_in_scenarios().begin(), built_in_scenarios().end());
    return all;
  }

  std::vector<Program>& programs_in(Scenario& scenario) const override {
    return spec_of(scenario).programs;
  }

  bool has_applications(const Scenario& scenario) const override {
    return harness::has_applications(scenario);
  }

  std::map<std::string, std::int64_t> topics_in(const Scenario& scenario) const override {
    std::map<std::string, std::int64_t> topics;
    for (const Topic& topic : spec_of(scenario).topics) topics[topic.name] = topic.partitions.low;
    return topics;
  }

  bool has_brokers(const Scenario& scenario) const override {
    return spec_of(scenario).cluster.brokers.high > 0;
  }

  ClusterAccess access(const Scenario& scenario) const override {
    ClusterAccess access{{}, broker_port, "KAFKA_BOOTSTRAP_SERVERS", "KAFKA_SSL_CA_LOCATION"};
    for (const std::string& broker : broker_names(scenario))
      access.brokers.push_back({broker, {address_for_program(scenario, broker), broker_port}});
    return access;
  }

  // The Docker Compose files of public projects use these hosts and ports.
  std::vector<Endpoint> usual_addresses() const override {
    std::vector<Endpoint> usual;
    for (const char* host : {"localhost", "kafka", "broker", "redpanda"}) {
      for (const int port : {9092, 9093, 9094, 19092, 29092})
        usual.push_back({host, static_cast<std::uint16_t>(port)});
    }
    return usual;
  }

  void copy_for_baseline(const Scenario& from, Scenario& to) const override {
    spec_of(to).like = spec_of(from).like;
    spec_of(to).cluster = spec_of(from).cluster;
    spec_of(to).topics = spec_of(from).topics;
    // This setting matters only under faults, so runs that differ in it share their baselines.
    for (Topic& topic : spec_of(to).topics) topic.config.erase("min.insync.replicas");
  }

  void check_tables(const Scenario& scenario, Problems& problems) const override {
    const KafkaSpec& spec = spec_of(scenario);
    const bool has_other_clients = !spec.producers.empty() || !spec.consumers.empty() ||
                                   (!spec.admins.empty() && !tests_library(scenario)) ||
                                   !spec.groups.empty() || !spec.pipelines.empty();
    if (tests_library(scenario)) check_library_tables(scenario, problems);
    if (has_other_clients || !scenario.properties.empty())
      problems.add("program",
                   "a scenario with applications has no other clients, and no [[property]]");
  }

  void check_error(const std::string& path, const FaultParameters& fault,
                   Problems& problems) const override {
    const RequestProbes* target = probes_named(fault.when);
    std::vector<std::string_view> known;
    for (const InjectedError& error : injected_errors()) {
      const bool is_of_request = target == nullptr || target->api == error.api;
      if (is_of_request && std::ranges::count(known, to_string(error.code)) == 0)
        known.push_back(to_string(error.code));
    }

    if (!fault.error.empty() && std::ranges::count(known, fault.error) == 0)
      problems.add(path + ".error",
                   unknown_word(target == nullptr ? "error code" : "error code of this request",
                                fault.error, known));
  }

  RequestKinds request_kinds() const override { return kafka_request_kinds(); }
  const BrokerFaults& faults() const override { return kafka_faults(); }

  std::unique_ptr<MessageBroker> broker(const Run& run, Deployment& servers) const override {
    return kafka_broker(run, BrokerInsides::of(servers), nullptr);
  }

  void report_errors(Deployment& servers) const override {
    KafkaDeployment::of(servers).report_unexpected_errors();
  }

  void add_interests(std::string_view mistake, Violation& violation) const override {
    if (mistake == "acks-not-all")
      violation.interests.push_back({about::partition(), Weight::alarming});
  }

  std::vector<Scenario> client_profiles(const Scenario& profile) const override {
    if (tests_library(profile)) return library_variants(profile);
    std::vector<Scenario> variants;
    for (const std::string_view library : client_libraries) {
      for (const std::string workload : {"idempotent", "transactional", "group"}) {
        Scenario& variant = variants.emplace_back(with_workload(profile, workload));
        variant.name += "-" + std::string(library) + "-" + workload;
        programs_of(variant).front().command = {"faultline-client-" + std::string(library),
                                                workload};
      }
    }
    return variants;
  }

  bool tests_library(const Scenario& scenario) const override {
    return harness::tests_library(scenario);
  }
  void sample_library(SampledScenario& sampled) const override { sample_library_tables(sampled); }
  std::unique_ptr<Deployment> deploy_library(Run& run) const override {
    return library_deployment(run);
  }
};

}  // namespace

const ServerKind& kafka_kind() {
  static const KafkaCluster own;
  static const ServerKind kind = with_further_clusters(
      {.name = "kafka",
       .usual_address = "909.$|kafka|broker",
       .cluster = &own,
       .fixes = kafka_fixes(),
       .settings = kafka_settings(),
       .compose = {.images = {{"kafka(-native|-kraft|-arm)?"},
                              {"cp-(enterprise-)?kafka|cp-server|confluent-local", "", 0, 4},
                              {"redpanda", "Kafka"}}}});
  return kind;
}

}  // namespace faultline::harness
