#include "cli/verify/drill_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/shell_quote.h"
#include "base/sort.h"
#include "base/text.h"
#include "checkers/clients/history_file.h"
#include "cli/histories/check_html.h"
#include "cli/histories/check_report.h"
#include "harness/campaign/credentials.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/campaign/secret_mask.h"
#include "harness/systems/kafka/verify/outages.h"
#include "reports/finding.h"
#include "reports/html/report.h"
#include "reports/html/summary_outcome.h"
#include "reports/service_json.h"
#include "reports/statistics.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

class DrillChecker {
 public:
  DrillChecker(const VerifyOptions& options, Drill drill)
      : options_(options), drill_(std::move(drill)), plan_(drill_.plan) {}

  Result<DrillReport> run() {
    outages_ = harness::verify::write_outages(drill_.history, drill_.load_end, outage_length_min);
    TRY(check());
    const std::string first_line =
        verdict_text(to_string(outcome_of(outcome_)), outcome_.verdict.impact) + ": " + headline();
    return DrillReport{part(first_line),
                       first_line,
                       text(),
                       json(),
                       html(),
                       saved_,
                       outcome_.verdict.impact.any()};
  }

 private:
  using Rows = std::vector<reports::Row>;
  using Outcome = checkers::Verdict::Outcome;

  static constexpr Duration outage_length_min = 500ms;
  static constexpr std::size_t outages_shown = 6;
  static constexpr std::size_t links_max = 8;
  static constexpr std::size_t log_lines_shown = 3;
  static constexpr std::size_t log_bytes_shown = 500;
  static constexpr std::size_t log_bytes_read = 64 << 10;

  static std::string in_seconds(Duration time) {
    return fmt::format("{:.1f} s", std::chrono::duration<double>(time).count());
  }
  static std::string in_seconds(Time time) { return in_seconds(time.time_since_epoch()); }
  static std::string counted(std::size_t count, const char* noun) {
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
  }
  static std::int64_t in_ns(Time time) { return time.time_since_epoch().count(); }

  // The fault command may have a password, and may print one of the shell's.
  std::string masked(std::string_view text) const {
    harness::SecretMask mask;
    for (const Secret& secret : harness::credentials_in_environment()) mask.add_secret(secret);
    for (const Secret& secret : harness::passwords_in_command(options_.fault))
      mask.add_secret(secret);
    return mask.masked(text);
  }

  const checkers::LogHistory& history() const { return *outcome_.history; }

  // Returns the guarantees to check, in --guarantee syntax: the user's, plus those implied by the
  // load.
  std::vector<std::string> promised() const {
    std::vector<std::string> texts = options_.promised;
    if (plan_.groups) texts.push_back("at-least-once=" + plan_.reading_group());
    if (plan_.transactions) texts.push_back("exactly-once=" + plan_.copying_group());
    if (plan_.group_protocol != client::GroupProtocol::consumer) return texts;
    if (plan_.groups) texts.push_back("member-epochs=" + plan_.reading_group());
    if (plan_.transactions) texts.push_back("member-epochs=" + plan_.copying_group());
    return texts;
  }

  // Without idempotence a retry may append a record again.
  bool tolerates_duplicates() const { return plan_.acks != checkers::Acks::all; }

  Result<> check() {
    checkers::Guarantees guarantees{
        .tolerated = checkers::LogPromises::idempotent().tolerated,
        .log = checkers::LogPromises{.polls_take_turns = true,
                                     .dependencies = checkers::Dependencies::reads,
                                     .real_time = checkers::RealTimeRules()},
        .incomplete = doubt()};
    guarantees.tolerated.emplace_back(checkers::anomaly::stale_end);
    if (tolerates_duplicates()) guarantees.tolerated.emplace_back(checkers::anomaly::duplicate);
    harness::verify::promise_retention(drill_.final_read.trimmed, plan_.record_bytes,
                                       drill_.history, *guarantees.log);
    retained_logs_ = guarantees.log->retention.size();
    const Result<> promised_all = add_guarantees(promised(), drill_.history, guarantees);

    // The history is saved first, so that it survives a wrong option or a check that is killed.
    const checkers::RunHistory whole{guarantees, drill_.history};
    saved_ = harness::write_output(options_.history_file(), [&](std::ostream& file) {
      write_history_file(whole, [&](std::string_view piece) { file << piece; });
      return Result<>();
    });
    if (!promised_all) return promised_all.error();

    outcome_.format = "jsonl";
    outcome_.checker = "log";
    outcome_.verdict = TRY(check_history(whole));
    outcome_.verdict.vacuity = drill_.tested;
    outcome_.history = std::move(drill_.history);
    outcome_.details = reports::findings_text(outcome_.verdict, &history());

    return {};
  }

  // Returns the reason why a history without findings still cannot be called valid, or an empty
  // string if it is valid.
  std::string doubt() const {
    std::string of_steps = doubt_about_steps();
    if (!of_steps.empty() || !lacks_duration()) return of_steps;
    return fmt::format("the load was stopped after {}, before its --duration of {}",
                       in_seconds(drill_.load_end), in_seconds(Duration(options_.duration_ns)));
  }

  std::string doubt_about_steps() const {
    if (!drill_.final_read.unread.empty())
      return "the final read failed, so it is unknown whether records are lost";
    if (drill_.backlog)
      return *drill_.backlog + ", so it is unknown whether it would get every record";
    if (is_cut_short() && !drill_.fault)
      return "the drill was stopped before the fault command began";
    if (drill_.ending == Drill::Ending::memory_limit)
      return "the load ended early; --memory allows more, and --rate needs less";
    if (is_cut_short()) return "the fault command was interrupted";
    if (fault_failed())
      return "the fault command " + drill_.fault->failure() +
             ", so the drill may not have taken place";
    if (!options_.fault.empty() && !options_.allows_unseen_fault && !was_fault_seen())
      return "no client saw an effect of the fault command, so the drill may not have taken place; "
             "--allow-unseen-fault accepts that";
    return "";
  }

  bool was_fault_seen() const {
    const auto follows_begin = [&](const harness::verify::Outage& outage) {
      return outage.end > drill_.fault->begin();
    };
    return drill_.fault &&
           (drill_.disturbances > 0 || std::ranges::any_of(outages_, follows_begin));
  }

  // Returns whether the user interrupted the drill before the requested fault command had finished.
  bool is_cut_short() const {
    return !options_.fault.empty() && (drill_.fault ? drill_.fault->was_interrupted()
                                                    : drill_.ending == Drill::Ending::interrupted);
  }
  // Without --duration no length was asked for, so a signal is a normal end of the load.
  bool lacks_duration() const {
    return drill_.ending == Drill::Ending::interrupted &&
           drill_.load_end < Time(Duration(options_.duration_ns));
  }
  bool fault_failed() const {
    return drill_.fault && !drill_.fault->was_interrupted() && !drill_.fault->failure().empty();
  }

  reports::Part part(const std::string& first_line) const {
    using reports::Part;
    const checkers::Verdict& verdict = outcome_.verdict;
    if (verdict.outcome == Outcome::invalid) {
      Part failed = Part::not_passed("drill", reports::Outcome::failed, first_line);
      failed.rule = failures_of(verdict).front();
      return failed;
    }
    if (is_cut_short() || (lacks_duration() && doubt_about_steps().empty()) ||
        (drill_.was_given_up && verdict.outcome == Outcome::unknown)) {
      const std::string loss = verdict.impact.any() ? "; " + impact_text(verdict.impact) : "";
      return Part::not_passed("drill", reports::Outcome::interrupted, verdict.reason + loss);
    }
    if (verdict.outcome == Outcome::unknown)
      return Part::not_passed("drill", reports::Outcome::no_verdict, first_line);

    Part valid = Part::done("drill", verdict.vacuity.records_read);
    if (verdict.impact.any()) valid.reason = first_line;
    return valid;
  }

  std::string check_command() const {
    return shell_quote(options_.program) + " check " + shell_quote(options_.history_file());
  }

  std::string headline() const {
    const checkers::Verdict& verdict = outcome_.verdict;
    if (verdict.impact.any()) return impact_text(verdict.impact);
    if (verdict.outcome == Outcome::unknown) return verdict.reason;
    if (verdict.outcome == Outcome::invalid)
      return fmt::format("{}", fmt::join(failures_of(verdict), ", "));
    const std::uint64_t records = verdict.vacuity.acknowledged + verdict.vacuity.sent_acks_0;
    const std::uint64_t read = verdict.vacuity.acknowledged_read + verdict.vacuity.sent_acks_0_read;
    const char* const kind = verdict.vacuity.sent_acks_0 > 0 ? "sent" : "acknowledged";
    if (retained_logs_ > 0 && read < records)
      return fmt::format("{} of {} {} records were read, and retention has deleted the others",
                         read, records, kind);
    return fmt::format("all {} {} records were read", records, kind);
  }

  std::string fault_text() const {
    if (!drill_.fault) return "the command was not started";
    const FaultCommand& fault = *drill_.fault;
    if (!fault.end())
      return fmt::format("the command began at {} and still runs", in_seconds(fault.begin()));
    const std::string ending = fault.was_interrupted() ? "was interrupted" : fault.failure();
    return fmt::format("the command ran from {} to {}{}{}", in_seconds(fault.begin()),
                       in_seconds(*fault.end()), ending.empty() ? "" : ", and ", ending);
  }

  Rows setup_rows() const {
    std::vector<std::string> topic{plan_.name,
                                   counted(static_cast<std::size_t>(plan_.partitions), "partition"),
                                   fmt::format("replication factor {}", plan_.replication_factor)};
    for (const auto& [key, value] : drill_.topic_settings) topic.push_back(key + "=" + value);

    std::vector<std::string> load{
        fmt::format("{} sends in {}", drill_.sends, in_seconds(drill_.load_end)),
        "acks=" + options_.acks};
    if (plan_.groups) load.emplace_back("a group");
    if (plan_.transactions) load.emplace_back("transactions");
    if (drill_.ending == Drill::Ending::interrupted) load.emplace_back("interrupted");

    Rows rows{reports::list_row("topic", topic), reports::list_row("load", load)};
    if (!options_.fault.empty()) rows.push_back({"fault", fault_text()});
    return rows;
  }

  Rows failure_rows() const {
    const checkers::Verdict& verdict = outcome_.verdict;
    std::vector<std::string> gaps;
    for (const auto& gap : verdict.linearizability.gaps) gaps.push_back(gap.reason);
    Rows rows{reports::linearizability_row(verdict.linearizability.operations, verdict.counts, gaps,
                                           verdict.impact)};
    if (verdict.outcome == Outcome::unknown && verdict.impact.any())
      rows.push_back({"unknown", verdict.reason});
    if (const auto& unread = drill_.final_read.unread; !unread.empty()) {
      rows.push_back(
          {"final read",
           fmt::format("{} of {} partitions were not read to their end: {}", unread.size(),
                       history().partitions.size(), drill_.final_read.last_error)});
    }
    if (retained_logs_ > 0) {
      rows.push_back({"retention",
                      fmt::format("{} no longer began at offset 0; each deleted record was checked "
                                  "against retention.ms and retention.bytes",
                                  counted(retained_logs_, "partition"))});
    }
    if (const std::size_t others = drill_.final_read.trimmed.size() - retained_logs_; others > 0) {
      rows.push_back({"log start",
                      fmt::format("{} no longer began at offset 0, but the topic shows no limit of "
                                  "retention; reading its settings needs DescribeConfigs",
                                  counted(others, "partition"))});
    }

    // The log is masked before it is shortened, because a cut could split a secret.
    const Result<std::string> log =
        fault_failed() ? harness::load_text(options_.fault_log(), log_bytes_read) : std::string();
    std::string shown = log ? masked(*log) : "";
    shown.erase(0, shown.size() - std::min(shown.size(), log_bytes_shown));
    std::vector<std::string_view> lines = list_items(shown, "\n");
    std::erase(lines, "");
    for (const std::string_view line :
         std::span(lines).last(std::min(lines.size(), log_lines_shown)))
      rows.push_back({"fault.log", std::string(line)});
    return rows;
  }

  // Returns the longest outages in chronological order.
  std::vector<harness::verify::Outage> longest_outages() const {
    std::vector<harness::verify::Outage> shown = outages_;
    sort_range(shown, {}, [](const auto& outage) { return outage.begin - outage.end; });
    shown.resize(std::min(shown.size(), outages_shown));
    sort_range(shown, {}, &harness::verify::Outage::begin);
    return shown;
  }

  Rows outage_rows() const {
    const std::vector<harness::verify::Outage> shown = longest_outages();
    Rows rows;
    for (const harness::verify::Outage& outage : shown) {
      rows.push_back(
          {rows.empty() ? "no writes" : "",
           fmt::format("from {} to {}, in {} of {} partitions{}", in_seconds(outage.begin),
                       in_seconds(outage.end), outage.partitions, plan_.partitions,
                       outage.ended ? "" : ", until the load ended")});
    }
    if (outages_.size() > shown.size())
      rows.push_back({"", fmt::format("and {} shorter ones", outages_.size() - shown.size())});
    return rows;
  }

  Rows experience_rows() const {
    Rows rows = reports::service_rows(drill_.service);
    const Rows outages = outage_rows();
    rows.insert(rows.begin() + 1, outages.begin(), outages.end());
    rows.push_back({"leaders", counted(drill_.leader_changes.size(), "change")});
    std::vector<std::string> errors;
    for (const auto& [kind, count] : drill_.errors)
      errors.push_back(fmt::format("{} {}", count, kind));
    rows.push_back(reports::list_row("errors", errors));
    return rows;
  }

  std::string text() const {
    std::string text = "\n";
    std::vector<std::string> found;
    for (const checkers::AnomalyCount& entry : outcome_.verdict.counts)
      found.push_back(
          fmt::format("{} {}{}", entry.count, entry.anomaly, entry.failure ? "" : " (allowed)"));
    const Rows findings = found.empty() ? Rows() : Rows{reports::list_row("found", found)};
    for (const Rows& rows : {findings, failure_rows(), setup_rows(), experience_rows()})
      text += reports::rows_text(rows);

    if (!found.empty()) {
      checkers::Verdict first = outcome_.verdict;
      first.counts.resize(1);
      text += "\n" + reports::findings_text(first, &history());
    }

    text += fmt::format("\nReport: {}\n", options_.report_file());
    // Omit the check command for an unknown verdict, because the history lacks the reason for it.
    return outcome_.verdict.outcome == Outcome::unknown
               ? text
               : text + fmt::format("To check the history again:\n{}\n", check_command());
  }

  nlohmann::ordered_json json() const {
    using Json = nlohmann::ordered_json;
    Json json = check_json(options_.history_file(), outcome_);
    json["report"] = options_.report_file();
    json["check_command"] = check_command();
    json["topic"] = {{"name", plan_.name},
                     {"partitions", plan_.partitions},
                     {"replication_factor", plan_.replication_factor},
                     {"settings", drill_.topic_settings}};
    json["load_ns"] = in_ns(drill_.load_end);
    json["interrupted"] = drill_.ending == Drill::Ending::interrupted;

    if (const std::optional<FaultCommand>& fault = drill_.fault) {
      json["fault"] = {{"begin_ns", in_ns(fault->begin())},
                       {"end_ns", fault->end() ? Json(in_ns(*fault->end())) : Json()},
                       {"failure", fault->failure().empty() ? Json() : Json(fault->failure())},
                       {"seen", was_fault_seen()}};
    }

    checkers::Service service = drill_.service;
    reports::JsonFields{json, false}("service", service);

    json["outages"] = json["leader_changes"] = json["left_behind"] = Json::array();
    for (const harness::verify::Outage& outage : outages_) {
      json["outages"].push_back({{"begin_ns", in_ns(outage.begin)},
                                 {"end_ns", in_ns(outage.end)},
                                 {"partitions", outage.partitions},
                                 {"ended", outage.ended}});
    }
    for (const harness::verify::LeaderChange& change : drill_.leader_changes) {
      json["leader_changes"].push_back({{"at_ns", in_ns(change.at)},
                                        {"partition", change.partition.partition},
                                        {"leader", change.leader}});
    }
    for (const harness::verify::Resource& resource : drill_.left)
      json["left_behind"].push_back(Json{{resource.kind, resource.name}});

    json["errors"] = drill_.errors;
    const checkers::LinearizabilityCoverage& coverage = outcome_.verdict.linearizability;
    json["linearizability"] = {{"operations", coverage.operations},
                               {"stale_ends", outcome_.verdict.count(checkers::anomaly::stale_end)},
                               {"not_checked", Json::object()}};
    for (const auto& [partition, reason] : coverage.gaps)
      json["linearizability"]["not_checked"][partition] = reason;
    return json;
  }

  reports::Diagram diagram(const checkers::Finding& finding) const {
    reports::Diagram diagram = diagram_of_log(history(), finding);
    diagram.cycle = finding.cycle;
    diagram.lanes.insert(diagram.lanes.begin(), {cluster_lane});
    for (const harness::verify::LeaderChange& change : drill_.leader_changes)
      diagram.marks.push_back({change.at, cluster_lane, reports::Mark::Kind::election,
                               change_text(change), plan_.short_name(change.partition)});
    diagram.marks.push_back(
        {.at = drill_.load_end, .kind = reports::Mark::Kind::phase, .text = "the load ends"});

    // The page only has room for the operations around a few points in time. If there is no
    // finding, it shows the operations around the outages.
    if (finding.witness.empty()) {
      for (const harness::verify::Outage& outage : longest_outages())
        diagram.recorded_around.push_back(outage.begin);
    }
    sort_range(diagram.marks, {}, &reports::Mark::at);
    return diagram;
  }

  // Returns the causal chain of the finding. It has the witness operations, plus the fault command
  // and the partition's leader changes if they precede the last operation.
  std::vector<reports::Cause> chain(const reports::Diagram& sampled,
                                    const checkers::Finding& finding) const {
    using Kind = reports::Cause::Kind;
    std::vector<reports::Cause> links = witness_chain(sampled);
    if (links.empty()) return links;
    links.back().text = reports::finding_text(finding, &history());

    const Time end(links.back().at);
    if (drill_.fault && drill_.fault->begin() < end)
      links.push_back({Kind::fault, drill_.fault->begin().time_since_epoch(), cluster_lane, "",
                       "the fault command began"});
    for (const harness::verify::LeaderChange& change : drill_.leader_changes) {
      if (change.at < end && plan_.short_name(change.partition) == finding.subject.name &&
          links.size() < links_max)
        links.push_back(
            {Kind::reaction, change.at.time_since_epoch(), cluster_lane, "", change_text(change)});
    }
    sort_range(links, {}, &reports::Cause::at);
    return links;
  }

  std::string html() const {
    const checkers::Verdict& verdict = outcome_.verdict;
    // A loss is shown even if it violates no guarantee.
    const bool explains =
        !verdict.findings.empty() && (verdict.findings.front().failure || verdict.impact.any());
    const auto loss =
        std::ranges::find_if(verdict.findings, checkers::is_loss, &checkers::Finding::anomaly);
    checkers::Finding finding{};
    if (explains) finding = loss == verdict.findings.end() ? verdict.findings.front() : *loss;
    const reports::Diagram sampled = diagram(finding);

    reports::Summary summary{
        .name = fmt::format("{} at {}", counted(drill_.brokers, "broker"),
                            to_string(plan_.cluster.bootstrap.front())),
        .details = outcome_.details,
        .findings = findings_json_text(outcome_),
        .command = masked(options_.command),
        .service = reports::facts_of(experience_rows()),
        .covered = reports::facts_of(reports::vacuity_rows(verdict.vacuity, verdict.impact))};
    const reports::Part result = part(headline());
    set_outcome(summary, result.outcome(), to_string(outcome_of(outcome_)),
                result.reason.empty() ? headline() : result.reason);

    for (const Rows& rows : {setup_rows(), failure_rows()}) {
      for (const reports::Row& row : rows) summary.settings.push_back(row.label + ": " + row.text);
    }
    if (explains) set_finding(summary, finding, &history());
    set_impact(summary, verdict.impact);
    summary.explanation.chain = chain(sampled, finding);
    return render_report(summary, sampled);
  }

  // These members never change.
  const VerifyOptions& options_;
  // These members change, and exist only in memory.
  Drill drill_;
  Result<> saved_;
  const harness::verify::Plan& plan_;
  CheckOutcome outcome_;
  std::size_t retained_logs_ = 0;  // The trimmed logs whose retention is known.
  std::vector<harness::verify::Outage> outages_;
};

}  // namespace

Result<DrillReport> check_drill(const VerifyOptions& options, Drill drill) {
  return DrillChecker(options, std::move(drill)).run();
}

}  // namespace faultline::cli
