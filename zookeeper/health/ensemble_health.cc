#include "zookeeper/health/ensemble_health.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>

#include "base/text.h"

namespace faultline::health {
namespace {

/// Sends `srvr`, and returns at most the first 16 KiB of the response. A normal response has a few
/// hundred bytes.
Result<std::string> ask_for_summary(Env& env, const Endpoint& server, Time deadline) {
  const std::unique_ptr<Stream> stream = TRY(env.network.connect(server, deadline));
  TRY(write_all(*stream, as_bytes("srvr"), deadline));

  std::array<std::uint8_t, 16384> bytes{};
  std::size_t size = 0;
  while (size < bytes.size()) {
    const std::size_t got = TRY(stream->read_some(MutableBytes(bytes).subspan(size), deadline));
    if (got == 0) break;
    size += got;
  }
  std::string text(as_text(Bytes(bytes).first(size)));
  if (text.starts_with("Zookeeper version") || text.starts_with("This ZooKeeper")) return text;
  return Error(Errc::malformed, "it did not respond like a ZooKeeper server without TLS");
}

/// Returns the rest of the line that begins with `key`.
std::optional<std::string> line_of(const std::string& summary, const std::string& key) {
  const std::size_t found = summary.find("\n" + key);
  if (found == std::string::npos) return std::nullopt;
  const std::size_t begin = found + 1 + key.size();
  return summary.substr(begin, summary.find('\n', begin) - begin);
}

struct ReportedProblem {
  Id id;
  Severity severity;
  std::string_view fix;
};

// The problems that a Faultline server reports in lines such as "Problem: ID SENTENCE".
constexpr auto reported_problems = std::to_array<ReportedProblem>({
    {"server_not_ready", Severity::warning, "wait for it, and stop no other server"},
    {"lagging_voter", Severity::warning,
     "wait for it if it runs, or else start it; stop no other server"},
    {"stale_address", Severity::warning,
     "check DNS, the firewall, and the server's line in zoo.cfg"},
    {"second_process", Severity::warning, "stop the process that is a copy or has a wrong myid"},
    {"unconfirmed_move", Severity::warning,
     "if it is a copy, stop it; if the server has moved, change its line in each zoo.cfg, or use "
     "`reconfig`"},
    {"sole_voter", Severity::warning,
     "start the other participants, and give all servers the same `server.N` lines"},
    {"unresolved_name", Severity::warning,
     "put the name back into DNS; or give the server its new name, in each zoo.cfg or with "
     "`reconfig`"},
    {"no_quorum_in_settings", Severity::warning,
     "put the `server.N` lines back into that file; the server needs no restart"},
    {"unusable_settings", Severity::warning,
     "correct these files, which need valid values and the server's own `server.N` line; the "
     "server needs no restart"},
    {"full_limit", Severity::critical,
     "delete znodes or close sessions, add space, or raise the limit"},
    {"unusable_store", Severity::warning,
     "repair these files before you stop that server; it needs no restart"},
});

struct ReportedRisk {
  Id id;
  std::string_view fix;
};

// The risks that a Faultline server reports in lines such as "Risk: ID SENTENCE", and their fixes.
constexpr auto reported_risks = std::to_array<ReportedRisk>({
    {"different_store", "correct these files; if they are right, restart that server"},
    {"members_differ",
     "finish the rolling change, or correct that file and restart the server; the voters change "
     "only when the files of a majority agree"},
    {"unprotected", "give all servers one cluster key: see `faultline key --help`"},
    {"restart_pending", "the file is correct now; restart that server"},
    {"not_a_member",
     "if it was removed, stop it once its mode is observer; otherwise add its line to the other "
     "files, and restart those servers"},
    {"participant_without_vote", "start that server, or remove its line; if it runs, read its log"},
});

/// Returns the id and the sentence of each line that begins with `key`.
std::vector<std::pair<std::string_view, std::string>> reports_in(const std::string& summary,
                                                                 std::string_view key) {
  std::vector<std::pair<std::string_view, std::string>> reports;
  for (std::string_view line : list_items(summary, "\n")) {
    if (!line.starts_with(key)) continue;
    line.remove_prefix(key.size());
    const std::string_view id = line.substr(0, line.find(' '));
    reports.emplace_back(id, line.substr(std::min(id.size() + 1, line.size())));
  }
  return reports;
}

void add_reported_risks(const std::string& summary, std::vector<Advice>& advice) {
  for (const auto& [id, what] : reports_in(summary, "Risk: ")) {
    Advice risk{"server_risk", what, "read the server's log", {}};
    for (const auto& [known, fix] : reported_risks) {
      if (known == id) risk = {known, what, std::string(fix), {}};
    }
    advice.push_back(std::move(risk));
  }
}

void add_reported_problems(const std::string& summary, std::vector<Problem>& problems) {
  for (const auto& [id, what] : reports_in(summary, "Problem: ")) {
    const auto known = std::ranges::find_if(
        reported_problems, [&](const ReportedProblem& each) { return each.id == id; });
    const ReportedProblem kind =
        known != reported_problems.end()
            ? *known
            : ReportedProblem{"server_problem", Severity::warning, "read the server's log"};
    if (std::ranges::count(problems, what, &Problem::what) == 0)
      problems.push_back({kind.id, kind.severity, what, std::string(kind.fix), {}, {}});
  }
}

Problem server_problem(Id id, std::string what, std::string fix) {
  return {id, Severity::warning, std::move(what), std::move(fix), {}, {}};
}

}  // namespace

EnsembleHealth check_ensemble(Env& env, const std::vector<Endpoint>& servers, Time deadline) {
  std::vector<Result<std::string>> summaries(servers.size());
  TaskGroup asking(env.tasks);
  for (std::size_t i = 0; i < servers.size(); ++i)
    asking.spawn("health", [&, i] { summaries[i] = ask_for_summary(env, servers[i], deadline); });
  asking.join();

  EnsembleHealth seen;
  std::vector<std::string> leaders;
  std::map<std::string, std::string> server_of_history;
  std::vector<Problem> reported;
  std::optional<std::string> voters;  // Apache ZooKeeper does not report their number.
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const std::string address = to_string(servers[i]);
    if (!summaries[i]) {
      reported.push_back(server_problem(
          "unreachable_server",
          fmt::format("{} does not respond: {}", address, to_string(summaries[i].error())),
          "start it, or read its log"));
      continue;
    }

    ++seen.reached;
    const std::optional<std::string> mode = line_of(*summaries[i], "Mode: ");
    const std::optional<std::string> conflict = line_of(*summaries[i], "Other history: ");
    if (const std::optional<std::string> id = line_of(*summaries[i], "History: "))
      server_of_history.try_emplace(*id, address);
    if (mode) ++seen.serving;
    if (mode == "leader" || mode == "standalone") leaders.push_back(address);
    if (conflict) seen.problems.push_back(other_history(*conflict));
    if (const auto count = line_of(*summaries[i], "Voters: ");
        count && (!voters || mode == "leader"))
      voters = count;
    if (!conflict) add_reported_problems(*summaries[i], reported);
    add_reported_risks(*summaries[i], seen.advice);
    if (!mode && !conflict)
      reported.push_back(server_problem("server_not_serving", address + " serves no clients",
                                        "its /ready and its log say why"));
  }

  if (server_of_history.size() > 1) {
    seen.problems.push_back(
        {"several_ensembles",
         Severity::critical,
         fmt::format("{} and {} belong to different ensembles", server_of_history.begin()->second,
                     server_of_history.rbegin()->second),
         "give the clients the addresses of one ensemble only",
         {},
         {}});
  } else if (leaders.size() > 1) {
    seen.problems.push_back({"several_leaders",
                             Severity::critical,
                             fmt::format("{} all lead", fmt::join(leaders, ", ")),
                             "try again; if this persists, these servers are not one ensemble",
                             {},
                             {}});
  }

  if (seen.serving == 0) {
    seen.problems.push_back(
        {"no_server_serves",
         Severity::critical,
         "none of these servers serves clients",
         "start a majority of the servers; if it is lost for good, see `faultline recover --help`",
         {},
         {}});
  }
  if (voters && leaders.empty()) {
    reported.push_back(server_problem("voters_not_checked",
                                      "none of these servers leads, so the voters were not checked",
                                      "name all servers of the ensemble"));
  }
  if (voters == "2") {
    reported.push_back(server_problem(
        "two_voters", "the ensemble has two voters, so it stops when either of them does",
        "add a third server, or wait until it votes"));
  }

  for (const Severity severity : {Severity::critical, Severity::warning}) {
    std::ranges::copy_if(reported, std::back_inserter(seen.problems),
                         [&](const Problem& each) { return each.severity == severity; });
  }
  return seen;
}

}  // namespace faultline::health
