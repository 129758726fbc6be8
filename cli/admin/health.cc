#include "cli/admin/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "broker/health/advice.h"
#include "broker/health/diagnosis.h"
#include "broker/health/left_out.h"
#include "cli/common/json_with_names.h"
#include "cli/common/print_line.h"
#include "zookeeper/health/ensemble_health.h"

namespace faultline::cli {
namespace {

std::string_view severity_word(health::Severity severity) {
  return severity == health::Severity::critical ? "critical" : "warning";
}

/// Returns the name of the worst severity, or "healthy" if there are no problems.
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

/// The data that the command prints.
struct HealthReport {
  // The name and the count of each kind of object that was observed.
  std::vector<std::pair<std::string_view, std::size_t>> counts;
  std::vector<health::Problem> problems;
  std::map<std::string, std::string> not_checked;
  std::vector<health::Advice> advice{};
};

void print_entry(std::string_view label, const std::string& what, std::vector<std::string> names,
                 const std::string& fix) {
  constexpr std::size_t names_max = 5;
  if (names.size() > names_max) {
    const std::size_t more = names.size() - names_max;
    names.resize(names_max);
    names.back() += fmt::format(" and {} more", more);
  }

  fmt::print("\n");
  print_line(stdout, "{:<9} {}", label, what);
  if (!names.empty()) print_line(stdout, "{:<9} {}", "", fmt::join(names, ", "));
  print_line(stdout, "{:<9} {}", "  fix:", fix);
}

void print_health(const HealthReport& report) {
  fmt::print("{}: ", status_word(report.problems));
  for (const auto& [name, count] : report.counts) fmt::print("{} {}, ", name, count);
  fmt::print("problems {}{}\n", report.problems.size(),
             report.advice.empty() ? "" : fmt::format(", risks {}", report.advice.size()));

  for (const health::Problem& problem : report.problems)
    print_entry(severity_word(problem.severity), problem.what, partition_names(problem),
                problem.fix);
  for (const health::Advice& advice : report.advice)
    print_entry("advice", advice.what, advice.topics, advice.fix);
  if (!report.not_checked.empty()) fmt::print("\n");
  for (const auto& [check, why] : report.not_checked)
    print_line(stdout, "not checked: {} ({})", check, why);
}

void print_health_json(const HealthReport& report) {
  nlohmann::ordered_json json{{"status", status_word(report.problems)}};
  for (const auto& [name, count] : report.counts) json[std::string(name)] = count;

  json["problems"] = nlohmann::ordered_json::array();
  for (const health::Problem& problem : report.problems) {
    json["problems"].push_back({{"id", problem.id},
                                {"severity", severity_word(problem.severity)},
                                {"what", problem.what},
                                {"fix", problem.fix},
                                {"nodes", problem.nodes},
                                {"partitions", partition_names(problem)}});
  }

  json["advice"] = nlohmann::ordered_json::array();
  for (const health::Advice& advice : report.advice)
    json["advice"].push_back(
        {{"id", advice.id}, {"what", advice.what}, {"fix", advice.fix}, {"topics", advice.topics}});
  json["not_checked"] = report.not_checked;
  fmt::print("{}\n", json_with_names(json, 2));
}

std::vector<reports::TestCase> health_cases(const HealthOptions& options,
                                            const HealthReport& report) {
  using Status = reports::TestCase::Status;
  std::vector<reports::TestCase> cases;
  for (const health::Problem& problem : report.problems)
    cases.push_back({std::string(problem.id), "", Status::failure, std::string(problem.id),
                     printable(problem.what), printable(problem.fix)});
  if (cases.empty()) cases.push_back({.name = "problems"});

  const Status advice_status = options.is_strict ? Status::failure : Status::affected;
  for (const health::Advice& advice : report.advice) {
    const std::string details =
        fmt::format("{}\n{}", fmt::join(advice.topics, ", "), printable(advice.fix));
    cases.push_back({std::string(advice.id), "", advice_status, std::string(advice.id),
                     printable(advice.what), details});
  }
  return cases;
}

ExitCode conclude_health(const HealthOptions& options, const HealthReport& report) {
  (options.json ? print_health_json : print_health)(report);
  const bool fails = !report.problems.empty() || (options.is_strict && !report.advice.empty());
  return tell_ci(options.ci, "health", health_cases(options, report), 0,
                 fails ? ExitCode::failed : ExitCode::ok);
}

ExitCode health_is_unknown(const HealthOptions& options, const std::string& why) {
  fmt::print("{}\n", options.json ? json_with_names({{"status", "unknown"}, {"error", why}}, 2)
                                  : "unknown: " + printable(why));
  const reports::TestCase only{
      .name = "problems", .status = reports::TestCase::Status::error, .message = printable(why)};
  return tell_ci(options.ci, "health", std::span(&only, 1), 0, ExitCode::no_verdict);
}

ExitCode check_cluster_health(const HealthOptions& options, ClientSession& session, Env& env) {
  client::Admin admin(env, session.cluster());
  const client::ClientResult<health::Observation> seen =
      health::observe(admin, [&] { return session.deadline(env); });

  // The quorum leader reports the nodes whose history differs from its own. If there is no leader,
  // each bootstrap server is asked directly.
  const bool has_leader = seen && (!seen->quorum || seen->quorum->leader >= 0);
  HealthReport report;
  if (!has_leader)
    report.problems = health::find_left_out(env, session.cluster(), session.deadline(env));

  if (seen) {
    std::ranges::move(health::diagnose(*seen), std::back_inserter(report.problems));
    report.counts = {{"brokers", seen->brokers.size() - seen->unreachable.size()},
                     {"topics", seen->topics.size()},
                     {"partitions", partitions_in(*seen)}};
    report.not_checked = seen->not_checked;
    report.advice = health::advise(*seen);
    return conclude_health(options, report);
  }

  const std::string brokers =
      options.client.bootstrap.empty() ? "the bootstrap servers" : options.client.bootstrap;
  const std::string why =
      fmt::format("cannot get metadata from {}: {}", brokers, to_string(seen.error()));
  if (report.problems.empty()) return health_is_unknown(options, why);
  report.counts = {{"brokers", 0}, {"topics", 0}, {"partitions", 0}};
  report.not_checked["the cluster"] = why;
  return conclude_health(options, report);
}

ExitCode check_ensemble_health(const HealthOptions& options, ClientSession& session, Env& env) {
  const std::vector<Endpoint>& servers = session.cluster().bootstrap;
  health::EnsembleHealth seen = health::check_ensemble(env, servers, session.deadline(env));
  if (seen.reached == 0) return health_is_unknown(options, seen.problems.back().what);
  return conclude_health(
      options, {{{"servers", servers.size()}, {"serving", seen.serving}},
                std::move(seen.problems),
                {{"free space, and observers that were not named", "`srvr` does not report them"}},
                std::move(seen.advice)});
}

}  // namespace

ExitCode check_health(const HealthOptions& options) {
  if (!prepare_ci(options.ci)) return ExitCode::usage;
  ClientOptions client = options.client;
  if (!options.zookeeper.empty()) client.bootstrap = options.zookeeper;
  ClientSession session("health", client);
  return session.run([&](Env& env) {
    return options.zookeeper.empty() ? check_cluster_health(options, session, env)
                                     : check_ensemble_health(options, session, env);
  });
}

}  // namespace faultline::cli
