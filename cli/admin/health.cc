#include "cli/admin/health.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "broker/health/advice.h"
#include "broker/health/diagnosis.h"
#include "broker/health/left_out.h"
#include "cli/common/conclude.h"
#include "cli/common/json_with_names.h"
#include "cli/common/print_line.h"
#include "runtime/tasks.h"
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
  std::size_t responders = 0;  // The servers whose state was examined.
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

std::string health_headline(const HealthOptions& options, const HealthReport& report) {
  const bool fails_by_advice =
      options.is_strict && report.problems.empty() && !report.advice.empty();
  std::string text =
      fmt::format("{}: ", fails_by_advice ? "at risk" : status_word(report.problems));
  for (const auto& [name, count] : report.counts) text += fmt::format("{} {}, ", name, count);
  text += fmt::format("problems {}", report.problems.size());
  return report.advice.empty() ? text : text + fmt::format(", risks {}", report.advice.size());
}

void print_health(const HealthReport& report, const reports::Conclusion& conclusion) {
  fmt::print("{}\n", conclusion.headline());

  for (const health::Problem& problem : report.problems)
    print_entry(severity_word(problem.severity), problem.what, partition_names(problem),
                problem.fix);
  for (const health::Advice& advice : report.advice)
    print_entry("advice", advice.what, advice.topics, advice.fix);
  if (!report.not_checked.empty()) fmt::print("\n");
  for (const auto& [check, why] : report.not_checked)
    print_line(stdout, "not checked: {} ({})", check, why);
}

void print_health_json(const HealthReport& report, const reports::Conclusion& conclusion) {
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
  json["conclusion"] = conclusion_json(conclusion);
  fmt::print("{}\n", json_with_names(json, 2));
}

reports::Conclusion health_conclusion(const HealthOptions& options, const HealthReport& report) {
  using reports::Part;
  reports::Conclusion conclusion(std::max<std::size_t>(report.problems.size(), 1), "checks");
  if (report.problems.empty()) conclusion.add(Part::done("problems", report.responders));
  for (const health::Problem& problem : report.problems) {
    Part part = Part::not_passed(std::string(problem.id), reports::Outcome::failed,
                                 printable(problem.what));
    part.rule = problem.id;
    part.details = printable(problem.fix);
    conclusion.add(std::move(part));
  }

  for (const health::Advice& advice : report.advice) {
    const std::string id(advice.id);
    Part part = options.is_strict ? Part::not_passed(id, reports::Outcome::failed, "")
                                  : Part::done(id, report.responders);
    part.reason = printable(advice.what);
    part.rule = id;
    part.details = fmt::format("{}\n{}", fmt::join(advice.topics, ", "), printable(advice.fix));
    conclusion.add_further(std::move(part));
  }
  if (!report.problems.empty() || report.responders > 0)
    conclusion.set_headline(health_headline(options, report));
  return conclusion;
}

ExitCode conclude_health(const HealthOptions& options, const HealthReport& report) {
  return conclude(health_conclusion(options, report), options.ci, "health", 0,
                  [&](const reports::Conclusion& final) {
                    (options.json ? print_health_json : print_health)(report, final);
                  });
}

ExitCode conclude_unknown_health(const HealthOptions& options, reports::Outcome outcome,
                                 const std::string& why) {
  reports::Conclusion conclusion(1, "checks");
  conclusion.add(reports::Part::not_passed("problems", outcome, printable(why)));
  if (outcome == reports::Outcome::no_verdict)
    conclusion.set_headline("unknown: " + printable(why));
  return conclude(
      std::move(conclusion), options.ci, "health", 0, [&](const reports::Conclusion& final) {
        const nlohmann::ordered_json json{
            {"status", "unknown"}, {"error", why}, {"conclusion", conclusion_json(final)}};
        fmt::print("{}\n", options.json ? json_with_names(json, 2) : final.headline());
      });
}

// The error says why nothing is known.
Result<HealthReport> check_cluster_health(const HealthOptions& options, ClientSession& session,
                                          Env& env) {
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
    report.responders = seen->brokers.size() - seen->unreachable.size();
    return report;
  }

  const std::string brokers =
      options.client.bootstrap.empty() ? "the bootstrap servers" : options.client.bootstrap;
  const std::string why =
      fmt::format("cannot get metadata from {}: {}", brokers, to_string(seen.error()));
  if (report.problems.empty()) return Error(Errc::not_found, why);
  report.counts = {{"brokers", 0}, {"topics", 0}, {"partitions", 0}};
  report.not_checked["the cluster"] = why;
  return report;
}

Result<HealthReport> check_ensemble_health(ClientSession& session, Env& env) {
  const std::vector<Endpoint>& servers = session.cluster().bootstrap;
  health::EnsembleHealth seen = health::check_ensemble(env, servers, session.deadline(env));
  if (seen.reached == 0) return Error(Errc::not_found, seen.problems.back().what);
  return HealthReport{
      {{"servers", servers.size()}, {"serving", seen.serving}},
      std::move(seen.problems),
      {{"free space, and observers that were not named", "`srvr` does not report them"}},
      std::move(seen.advice),
      static_cast<std::size_t>(seen.reached)};
}

}  // namespace

ExitCode check_health(const HealthOptions& options) {
  if (!prepare_conclusion(options.ci)) return ExitCode::usage;
  ClientOptions client = options.client;
  if (!options.zookeeper.empty()) client.bootstrap = options.zookeeper;
  ClientSession session("health", client);
  return session.run([&](Env& env) {
    std::optional<Result<HealthReport>> report;
    TaskGroup work(env.tasks);
    TaskGroup signals(env.tasks);
    signals.spawn("health.signals", [&] {
      if (session.world().wait_signal()) work.cancel();
    });
    work.spawn("health.check", [&] {
      report.emplace(options.zookeeper.empty() ? check_cluster_health(options, session, env)
                                               : check_ensemble_health(session, env));
    });
    work.join();

    if (work.cancelled() || !report)
      return conclude_unknown_health(options, reports::Outcome::interrupted,
                                     "not all servers were asked");
    if (!*report)
      return conclude_unknown_health(options, reports::Outcome::no_verdict, report->error().detail);
    return conclude_health(options, **report);
  });
}

}  // namespace faultline::cli
