// A SimulatedCluster is a kind of server that the simulator runs as a system of its own, and not as
// a program. Its tables are those of the scenario file, so a test has exactly one, which may have
// no brokers. The channels that name no server are its topics.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>
#include "app/model/request_kind.h"
#include "base/endpoint.h"
#include "harness/programs/program.h"
#include "harness/system.h"

namespace faultline::harness {

class BrokerFaults;   // plan/broker_faults.h
class MessageBroker;  // io/message_broker.h
struct Violation;

/// As the `error` of a library's fault: one of the codes that a client has to retry, by the seed.
inline constexpr std::string_view any_retriable_error = "retriable";

struct ClusterAccess {
  /// The node of each broker, and the address at which a program finds it.
  std::vector<std::pair<std::string, Endpoint>> brokers;
  std::uint16_t port = 0;

  std::string_view variable;      // It gets the addresses of the brokers.
  const char* tls_variable = "";  // It gets the path of the authority's certificate.
};

class SimulatedCluster {
 public:
  virtual ~SimulatedCluster() = default;

  /// Reads, samples, shrinks and deploys the cluster's tables.
  virtual const System& system() const = 0;
  /// Returns that system's catalog, with its scenarios that have programs.
  virtual Catalog catalog() const = 0;

  virtual std::vector<Program>& programs_in(Scenario& scenario) const = 0;
  /// Returns false if there are no programs, or if the cluster runs them itself as its own servers.
  virtual bool has_applications(const Scenario& scenario) const = 0;
  /// Returns the number of partitions of each topic.
  virtual std::map<std::string, std::int64_t> topics_in(const Scenario& scenario) const = 0;
  virtual bool has_brokers(const Scenario& scenario) const = 0;
  virtual ClusterAccess access(const Scenario& scenario) const = 0;
  /// Each test also has its brokers at these.
  virtual std::vector<Endpoint> usual_addresses() const = 0;
  /// Copies what a run without faults depends on.
  virtual void copy_for_baseline(const Scenario& from, Scenario& to) const = 0;

  /// These report what a scenario with applications cannot have: a table, and the `error` of a
  /// fault that targets no server of --with.
  virtual void check_tables(const Scenario& scenario, Problems& problems) const = 0;
  virtual void check_error(const std::string& path, const FaultParameters& fault,
                           Problems& problems) const = 0;

  /// Returns the requests that a fault can target, in order of importance.
  virtual RequestKinds request_kinds() const = 0;
  virtual const BrokerFaults& faults() const = 0;

  /// `servers` is a result of System::deploy(). Requires: both arguments outlive the result.
  virtual std::unique_ptr<MessageBroker> broker(const Run& run, Deployment& servers) const = 0;
  /// Reports the errors of the brokers that no fault explains.
  virtual void report_errors(Deployment& servers) const = 0;
  /// Adds the brokers' events that explain this mistake to the causal chain.
  virtual void add_interests(std::string_view mistake, Violation& violation) const = 0;

  /// Returns the profiles of a hunt in which client libraries test the brokers, or are tested.
  virtual std::vector<Scenario> client_profiles(const Scenario& profile) const = 0;

  /// Returns whether a client library is the suspect. Such a scenario has no input, no output and
  /// no baseline, and the cluster samples and deploys it with the next two functions.
  virtual bool tests_library(const Scenario& scenario) const = 0;
  virtual void sample_library(SampledScenario& sampled) const = 0;
  virtual std::unique_ptr<Deployment> deploy_library(Run& run) const = 0;
};

const SimulatedCluster& cluster();

}  // namespace faultline::harness
