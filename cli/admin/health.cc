#include "cli/admin/health.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "broker/health/diagnosis.h"
#include "cli/admin/admin_command.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

std::string_view severity_word(health::Severity severity) {
  return severity == health::Severity::critical ? "critical" : "warning";
}

/// The worst severity, or "healthy".
std::string_view status_word(const std::vector<health::Problem>& problems) {
  return problems.empty() ? "healthy" : severity_word(problems.front().severity);
}

std::size_t partitions_in(const health::Observation& seen) {
  std::size_t count = 0;
  for (const auto& [name, topic] : seen.topics) count += topic.partitions.size();
  return count;
}

std::vector<std::string> partition_names(const health::Problem& problem) {
  std::vector<std::string> names;
  for (const TopicPartition& partition : problem.partitions)
    names.push_back(fmt::format("{}:{}", partition.topic, partition.partition));
  return names;
}

void print_health(const health::Observation& seen, const std::vector<health::Problem>& problems) {
  constexpr std::size_t names_max = 5;
  fmt::print("{}: brokers {}, topics {}, partitions {}, problems {}\n", status_word(problems),
             seen.brokers.size() - seen.unreachable.size(), seen.topics.size(), partitions_in(seen), problems.size());
  for (const health::Problem& problem : problems) {
    fmt::print("\n{:<9} {}\n", severity_word(problem.severity), problem.what);
    std::vector<std::string> names = partition_names(problem);
    if (names.size() > names_max) {
      names.resize(names_max);
      names.back() += fmt::format(" and {} more", problem.partitions.size() - names_max);
    }
    if (!names.empty()) fmt::print("{:<9} {}\n", "", fmt::join(names, ", "));
    fmt::print("{:<9} {}\n", "  to do:", problem.remedy);
  }
  if (!seen.not_checked.empty()) fmt::print("\n");
  for (const auto& [check, why] : seen.not_checked) fmt::print("not checked: {} ({})\n", check, why);
}

void print_health_json(const health::Observation& seen, const std::vector<health::Problem>& problems) {
  nlohmann::ordered_json json{{"status", status_word(problems)},
                              {"brokers", seen.brokers.size() - seen.unreachable.size()},
                              {"topics", seen.topics.size()},
                              {"partitions", partitions_in(seen)},
                              {"problems", nlohmann::ordered_json::array()},
                              {"not_checked", seen.not_checked}};
  for (const health::Problem& problem : problems) {
    json["problems"].push_back({{"id", problem.id},
                                {"severity", severity_word(problem.severity)},
                                {"what", problem.what},
                                {"remedy", problem.remedy},
                                {"nodes", problem.nodes},
                                {"partitions", partition_names(problem)}});
  }
  fmt::print("{}\n", reports::json_text(json, 2));
}

}  // namespace

ExitCode check_health(const HealthOptions& options) {
  return administer("health", options.client, [&](const Administration& cluster) -> client::ClientResult<ExitCode> {
    const client::ClientResult<health::Observation> seen = health::observe(cluster.admin, cluster.deadline);
    if (!seen) {
      const std::string brokers = options.client.bootstrap.empty() ? "the bootstrap servers" : options.client.bootstrap;
      const std::string why = fmt::format("no metadata from {}: {}", brokers, to_string(seen.error()));
      fmt::print("{}\n", options.json ? reports::json_text({{"status", "unknown"}, {"error", why}}, 2) : "unknown: " + why);
      return ExitCode::unknown;
    }
    const std::vector<health::Problem> problems = health::diagnose(*seen);
    (options.json ? print_health_json : print_health)(*seen, problems);
    return problems.empty() ? ExitCode::ok : ExitCode::failed;
  });
}

}  // namespace faultline::cli
