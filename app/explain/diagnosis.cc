#include "app/explain/diagnosis.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include <fmt/ranges.h>
#include "app/check/controls.h"
#include "app/check/invariants.h"
#include "app/explain/cause_groups.h"
#include "app/explain/code_leads.h"
#include "app/explain/failed_check.h"
#include "app/explain/file_causes.h"
#include "app/explain/follower.h"
#include "app/explain/output_files.h"
#include "app/explain/requests.h"
#include "app/explain/rules.h"
#include "app/explain/warnings.h"
#include "app/model/applications.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using checkers::OutputRecord;
using Failures = std::vector<const Mismatch*>;

/// Quotes a part of `value` in which it differs from `other`.
std::string quoted_difference(const std::string& value, const std::string& other) {
  constexpr std::size_t bytes_shown = 120;
  constexpr std::size_t context_bytes = 30;
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(value, other).in1 - value.begin());
  const bool is_in_view =
      same + context_bytes <= bytes_shown || std::max(value.size(), other.size()) <= bytes_shown;
  return quoted_bytes(is_in_view ? value : "..." + value.substr(same - context_bytes), bytes_shown);
}

/// The records of a run that break one rule.
struct WrongRecords {
  std::string_view rule;
  std::string impact;
  std::vector<RecordGroup> groups;
};

class VerdictReporter {
 public:
  VerdictReporter(Run& run, std::span<const TracedApp> all, std::size_t index, AppRunResult& result)
      : run_(run),
        result_(result),
        is_one_of_several_(all.size() > 1),
        expectation_(all[index].expectation),
        program_(expectation_.program),
        seen_(all[index].trace),
        verdict_(check(all, index)),
        difference_(verdict_.difference),
        expected_(program_.confirms.empty() ? expectation_.records.size()
                                            : seen_.confirmed.size()) {}

  void add_operations() {
    std::vector<reports::Operation>& operations = run_.result.operations;
    for (const LoggedRequest& request : requests_) {
      operation_of_[request.id] = static_cast<std::uint32_t>(operations.size());
      reports::Operation& operation = operations.emplace_back(request.operation);
      operation.begin = run_.since_begin(operation.begin);
      operation.end = run_.since_begin(operation.end);
    }
  }

  /// Returns whether the application has failed. Requires: add_operations() was called.
  bool report_verdict() {
    // The operations include only the requests that explain the program's behaviour, so they do not
    // show how long the program waited.
    run_.result.service.emplace();
    run_.count(program_rules::runs);
    run_.count(program_rules::output, expected_);
    add_counts();

    if (verdict_.is_stall) report_stall();
    report_wrong_records();
    report_assertions();
    report_warnings();

    for (const Doubt& doubt : verdict_.doubts) {
      result_.doubts.push_back(where() + doubt_text(doubt));
      result_.needs_option = result_.needs_option || needs_option(doubt.first);
      run_.result.exemptions.push_back({"the whole output", result_.doubts.back()});
    }
    result_.has_settled = result_.has_settled || verdict_.has_settled;
    result_.is_partial = result_.is_partial || difference_.count(Excuse::untraced) > 0;
    if (result_.outcome != AppOutcome::broken && verdict_.outcome != AppOutcome::held)
      result_.outcome =
          has_used_up_attempts_ && !has_failed_ ? AppOutcome::inconclusive : verdict_.outcome;
    if (has_failed_ && run_.keeps_trace())
      add_output_files(run_.result.program, seen_, expectation_, verdict_.difference);
    return has_failed_;
  }

  /// For an application whose input comes from one that has failed, and so is not the baseline's.
  void report_without_output() {
    report_assertions();
    if (!program_.writes.empty() && (verdict_.is_stall || difference_.has_failure()))
      result_.doubts.push_back(
          where() +
          "the output differs too, which may follow from the failure of an earlier service");
    report_warnings();
  }

  /// Returns whether later services lack input, although this one is not to blame.
  bool has_excused_gap() const {
    return has_used_up_attempts_ || (verdict_.is_stuck && seen_.client.is_stopped_by_library);
  }
  bool has_request(RequestId request) const { return operation_of_.contains(request); }

  /// Reports a finding about the whole system, with the requests and the log of this application.
  void report_of_system(std::string_view rule, const std::string& impact, const Explanation& cause,
                        const std::string& check) {
    report_as_is(rule, impact, {RecordGroup{cause}}, check);
    result_.outcome = AppOutcome::broken;
  }

 private:
  std::size_t count_of(Mismatch::Kind kind) const { return difference_.failures(kind).size(); }
  bool is_last_value() const { return program_.guarantee == Guarantee::last_value; }
  std::string where() const { return is_one_of_several_ ? "in " + program_.name + ", " : ""; }

  void add_counts() {
    const auto add = [this](std::uint64_t& sum, const Metric& metric, bool is_always_shown = true) {
      sum += metric.count;
      if (is_always_shown || metric.count > 0) count(metric);
    };
    RecordCounts& counts = result_.counts;
    add(counts.expected, {"records_expected", "records expected", expected_});
    add(counts.lost, {"records_lost", "lost", count_of(Mismatch::Kind::absent)});
    add(counts.duplicated, {"records_duplicated", "duplicated", difference_.duplicates()});
    add(counts.wrong, {"records_wrong", "wrong",
                       count_of(Mismatch::Kind::changed) + count_of(Mismatch::Kind::unexpected)});
    add(counts.reordered, {"records_reordered", "reordered", count_of(Mismatch::Kind::reordered)});
    result_.has_changed_value = result_.has_changed_value || count_of(Mismatch::Kind::changed) > 0;
    for (const Mismatch& one : difference_.mismatches) {
      const bool names_members = one.excuse == Excuse::delay || one.excuse == Excuse::redelivery;
      if (one.excuse)
        ++result_.excuses[std::string(name_of(*one.excuse)) +
                          (names_members ? ":" + one.subject : "")];
    }

    count({"program_starts", "starts of the program", seen_.starts.size()});
    add(counts.dead_letters, {"dead_letters", "dead letters", verdict_.failed.dead_letters}, false);
    add(counts.exhausted,
        {"records_exhausted", "exhausted by faults", difference_.count(Excuse::exhausted)}, false);
    if (!program_.reads.empty())
      add(counts.failed_requests,
          {"requests_failed", "failed requests", verdict_.failed.unconfirmed}, false);
  }

  // Returns the given explanation, which blames the program. If the broker is the suspect, returns
  // its responses for `record` instead.
  Explanation explained(const OutputRecord* record,
                        const Explanation& as_mistake_of_program) const {
    if (program_.suspect != Suspect::broker || seen_.logs.empty()) return as_mistake_of_program;
    return seen_.logs.front()->responses(seen_, record).value_or(as_mistake_of_program);
  }

  std::string share_of(std::size_t records) const {
    if (is_last_value()) return counted(static_cast<std::int64_t>(records), "key");
    return fmt::format("{} of {} {}records", records, expected_,
                       program_.confirms.empty() ? "" : "confirmed ");
  }

  std::vector<RecordGroup> groups_of(
      const Failures& failures, std::string_view symptom,
      const std::function<Explanation(const Mismatch&)>& explain_one) {
    std::vector<Explanation> causes;
    std::vector<std::string> outputs;
    for (const Mismatch* one : failures) {
      const OutputRecord* record =
          one->kind == Mismatch::Kind::absent ? &*one->expected : one->written;
      causes.push_back(explained(record, explain_one(*one)));
      outputs.push_back(program_.output(one->record().topic).item);
      if (follower().is_exhausted()) break;
    }

    std::vector<RecordGroup> groups = group_by_cause(causes, symptom, outputs);
    for (RecordGroup& group : groups) group.cause = with_kill_at_file(group.cause, seen_);
    if (causes.size() < failures.size())
      groups.push_back({{.text = "these records were not examined, because there are too many",
                         .row = unexamined_history},
                        failures.size() - causes.size(),
                        symptom});
    return groups;
  }

  // The result shows only the first finding of a run, so each has the mistakes of the others too.
  /// Enough faults use up any limit of attempts, so a storm cannot show that one is too low.
  void excuse_used_up_attempts() {
    // The server also counts a delivery that a broken connection has kept from the program.
    const bool may_be_at_limit =
        std::cmp_greater_equal(run_.faults_begun(), seen_.client.deliveries_max);
    const auto is_given_up = [&](const RecordGroup& group) {
      if (group.cause.fix == nullptr) return may_be_at_limit;
      const Mistake mistake = group.cause.fix->mistake;
      return mistake == Mistake::delivery_limit || mistake == Mistake::job_not_retried;
    };
    for (WrongRecords& own : std::exchange(wrong_, {})) {
      const bool is_excused =
          own.rule == program_rules::lost && std::erase_if(own.groups, is_given_up) > 0;
      has_used_up_attempts_ = has_used_up_attempts_ || is_excused;
      if (!is_excused || !own.groups.empty()) wrong_.push_back(std::move(own));
    }
    if (has_used_up_attempts_)
      result_.doubts.push_back(where() +
                               "records are missing, but a storm may have used up their attempts");
  }

  void report_wrong_records() {
    add_missing();
    add_changed();
    add_surplus();
    add_disorder();
    if (program_.input_flows) excuse_used_up_attempts();
    for (WrongRecords own : wrong_) {
      for (const WrongRecords& other : wrong_) {
        if (std::ranges::count(run_.scenario.tolerate, other.rule) == 0)
          add_other_mistakes(own.groups, other.groups);
      }
      report_as_is(own.rule, where() + own.impact, own.groups, "");
    }
  }

  void add_disorder() {
    const Failures late = difference_.failures(Mismatch::Kind::reordered);
    if (late.empty()) return;
    wrong_.push_back({program_rules::reordered,
                      share_of(late.size()) + " came after later records of their keys",
                      groups_of(late, "reordered", [this](const Mismatch& one) {
                        return follower().explain_disorder(*one.written);
                      })});
  }

  void report_stall() {
    const Standstill& longest = seen_.longest_standstill;
    result_.has_stalled_until_healing = !verdict_.is_stuck;
    if (!verdict_.is_stuck)
      return report(program_rules::stalled, standstill_text(longest.length),
                    explain_standstill(seen_));

    std::string impact = standstill_text(seen_.skipped.between(seen_.last_progress, seen_.ended));
    const auto is_missing = [](const Mismatch& one) {
      return one.kind == Mismatch::Kind::absent &&
             (!one.excuse || one.excuse == Excuse::late || one.excuse == Excuse::untraced);
    };
    if (const auto missing =
            static_cast<std::size_t>(std::ranges::count_if(difference_.mismatches, is_missing)))
      impact += ", and has not written " + share_of(missing);
    report(program_rules::stalled, impact, explained(nullptr, explain_stall(seen_)));
  }

  Explanation explain_missing(const OutputRecord& record) {
    Explanation explanation = follower().explain_loss(record);

    // A record without an id may be there in another form. Unexpected printed lines are often just
    // log messages.
    const auto other = std::ranges::find_if(difference_.mismatches, [&](const Mismatch& one) {
      return one.kind == Mismatch::Kind::unexpected && one.written->topic == record.topic;
    });
    if (explanation.fix == nullptr && other != difference_.mismatches.end() &&
        record.inputs.empty() && !record.topic.empty() && !is_last_value())
      explanation.text = fmt::format(
          "it wrote others instead, such as {}. If those are the same records, select their "
          "identifying part with --id. If they are sums, use --guarantee last-value",
          quoted_bytes(other->written->id));
    return explanation;
  }

  void add_missing() {
    const Failures lost = difference_.failures(Mismatch::Kind::absent);
    if (lost.empty()) return;
    wrong_.push_back({program_rules::lost,
                      fmt::format("{} never reached {}", share_of(lost.size()),
                                  program_.confirms.empty() ? outputs_text(lost)
                                                            : channels_text(program_.writes)),
                      groups_of(lost, "lost", [this](const Mismatch& one) {
                        return explain_missing(*one.expected);
                      })});
  }

  std::vector<std::string> wrong_members_of(const Mismatch& changed) const {
    std::vector<std::string> wrong;
    std::ranges::copy_if(
        changed.members, std::back_inserter(wrong), [&](const std::string& member) {
          return member != whole_value && !excuse_of_member(changed, member, expectation_);
        });
    return wrong;
  }

  Explanation explain_changed(const Mismatch& changed) {
    const std::vector<std::string> wrong = wrong_members_of(changed);
    Explanation cause = follower().explain_wrong(*changed.written, &*changed.expected);
    const auto can_ignore = [](const std::string& member) {
      return member.starts_with('/') && member.find(' ') == std::string::npos;
    };
    if (cause.fix == nullptr && !wrong.empty() && std::ranges::all_of(wrong, can_ignore))
      cause.text +=
          fmt::format("{}. If a fault may rightly change that value, pass --ignore {}",
                      cause.text.empty() ? "the cause is not known" : "", fmt::join(wrong, ","));
    return cause;
  }

  void add_changed() {
    const Failures changed = difference_.failures(Mismatch::Kind::changed);
    if (changed.empty()) return;
    const Mismatch& first = *changed[0];
    const std::vector<std::string> wrong = wrong_members_of(first);
    const std::string members = wrong.empty() ? "" : " in " + listed(wrong);
    const std::string key = is_last_value() ? quoted_bytes(first.written->key) + " with " : "";
    wrong_.push_back(
        {program_rules::wrong_value,
         fmt::format("{} {} a wrong value{}, such as {}{} instead of {}", share_of(changed.size()),
                     is_last_value() ? "ended with" : "had", members, key,
                     quoted_difference(first.written->id, first.expected->id),
                     quoted_difference(first.expected->id, first.written->id)),
         groups_of(changed, "wrong",
                   [this](const Mismatch& one) { return explain_changed(one); })});
  }

  void add_surplus() {
    if (const Failures copies = difference_.failures(Mismatch::Kind::duplicated); !copies.empty())
      wrong_.push_back(
          {program_rules::duplicated,
           fmt::format("{} reached {} twice", share_of(copies.size()), outputs_text(copies)),
           groups_of(copies, "duplicated", [this](const Mismatch& one) {
             return follower().explain_duplicate(*one.written);
           })});

    const Failures unexpected = difference_.failures(Mismatch::Kind::unexpected);
    if (unexpected.empty()) return;
    const OutputRecord& extra = *unexpected[0]->written;
    const bool is_row = std::ranges::any_of(seen_.written, [&](const WrittenRecord& one) {
      return one.is_row && one.output == extra.topic;
    });
    std::string noun = is_last_value() ? "key" : "record";
    if (is_row) noun = "row";
    wrong_.push_back(
        {program_rules::unexpected,
         fmt::format("{} has {} that the baseline does not have, such as {}",
                     program_.output(extra.topic).in_words(), counted(std::ssize(unexpected), noun),
                     quoted_bytes(is_last_value() && !is_row ? extra.key : extra.id)),
         groups_of(unexpected, "unexpected", [this](const Mismatch& one) {
           return follower().explain_wrong(*one.written);
         })});
  }

  void report_warnings() {
    for (const Warning warning : verdict_.warnings) {
      const std::string name(name_of(warning));
      count({"warning_" + name, "with the warning " + name, 1});
      if (std::ranges::count(result_.warnings, warning) == 0) result_.warnings.push_back(warning);
      if (!is_failure(program_, warning)) continue;

      const auto [impact, cause] = explain_warning(warning, seen_, expectation_);
      report(warning_infos()[static_cast<std::size_t>(warning)].rule, impact, cause);
    }
  }

  void report_assertions() {
    for (const auto& [message, assertion] : seen_.assertions) {
      if (assertion.must_be_met) {
        result_.assertions[message] = result_.assertions[message] || assertion.is_met;
        count({(assertion.is_met ? "assertion_met:" : "assertion_unmet:") + message,
               fmt::format("{} '{}'", assertion.is_met ? "met" : "did not meet", message), 1});
      }
      if (!assertion.has_failed) continue;
      report(program_rules::assertion_failed,
             fmt::format("the assertion '{}' failed at {}", message, assertion.location),
             {assertion.details});
      result_.findings.back().ids.front().assertion = message;
    }
  }

  /// Adds `metric` to the run's result. Counts with the same id are summed across applications.
  void count(const Metric& metric) {
    const auto known = std::ranges::find(run_.result.metrics, metric.id, &Metric::id);
    if (known == run_.result.metrics.end()) return run_.result.metrics.push_back(metric);
    known->count += metric.count;
  }

  std::string outputs_text(const Failures& failures) const {
    std::set<std::string> outputs;
    for (const Mismatch* one : failures)
      outputs.insert(program_.output(one->record().topic).in_words());
    return listed({outputs.begin(), outputs.end()});
  }

  const RecordFollower& follower() {
    ENSURE(expectation_.baseline != nullptr);
    return follower_ ? *follower_
                     : follower_.emplace(seen_, expectation_, run_.scenario.faults.size() == 1);
  }

  /// Returns the first error response that the baseline does not have, as an operation.
  std::optional<std::uint32_t> first_error() const {
    std::set<std::string> usual{""};
    for (const LoggedRequest& one : requests_in(*expectation_.baseline)) usual.insert(one.error);

    const LoggedRequest* first = nullptr;
    for (const LoggedRequest& one : requests_) {
      if (!usual.contains(one.error) && (first == nullptr || one.responded < first->responded))
        first = &one;
    }
    return first != nullptr ? std::optional(operation_of_.at(first->id)) : std::nullopt;
  }

  std::string first_error_line() const {
    for (const ErrorLine& line : seen_.error_lines) {
      if (line.follows_fault &&
          std::ranges::count(expectation_.baseline->error_lines, line.form, &ErrorLine::form) == 0)
        return line.text;
    }
    return {};
  }

  void report(std::string_view rule, const std::string& impact, const Explanation& cause) {
    report_as_is(rule, where() + impact, {RecordGroup{with_kill_at_file(cause, seen_)}}, "");
  }

  void report_as_is(std::string_view rule, const std::string& impact,
                    const std::vector<RecordGroup>& groups, const std::string& check) {
    ENSURE(!groups.empty());
    FindingEvidence evidence{{}, {}, first_error(), groups.front().cause.sequences};
    std::set<std::uint32_t> witness;
    for (const auto& [cause, records, symptom, outputs] : groups) {
      const Fix fix = cause.fix != nullptr ? *cause.fix : Fix();
      evidence.groups.push_back({records, std::string(symptom), cause.text, std::string(fix.id),
                                 text_of(fix, seen_.libraries), cause.history});
      evidence.leads.push_back(leads_of(cause, seen_, expectation_));
      // Another service writes that output, so the last write of this one is no lead.
      if (is_one_of_several_ && cause.has_no_write && cause.fix == nullptr)
        evidence.leads.back().requests.clear();
      for (const RequestId request : cause.witness) {
        if (operation_of_.contains(request)) witness.insert(operation_of_.at(request));
      }
    }

    const reports::CauseGroup& first = evidence.groups.front();
    const FailureId broken{std::string(rule), is_one_of_several_ ? program_.name : "", check};
    const AppFinding& found = result_.findings.emplace_back(
        AppFinding{std::string(rule), impact, first.cause, first.mistake, program_.name, first.fix,
                   first_error_line(), check, evidence.groups, ids_of_groups(broken, groups)});
    checkers::Finding finding{.anomaly = found.rule,
                              .sentence = found.text(),
                              .variant = found.mistake,
                              .headline = impact};
    // The shrinker keeps the variant, and with it a fault that came when a storm had stalled the
    // program already.
    if (found.rule == program_rules::stalled && expectation_.program.input_flows)
      finding.variant.clear();
    if (evidence.first_error) witness.insert(*evidence.first_error);
    run_.result.program.of_rule.try_emplace(found.rule, evidence);
    finding.witness.assign(witness.begin(), witness.end());

    if (std::ranges::count(run_.scenario.tolerate, rule) == 0) has_failed_ = true;
    run_.report(std::move(finding));
  }

  Run& run_;
  AppRunResult& result_;
  const bool is_one_of_several_;
  const Expectation& expectation_;
  const Program& program_;
  const AppTrace& seen_;
  const AppVerdict verdict_;
  const Difference& difference_;
  const std::size_t expected_;
  const std::vector<LoggedRequest> requests_ = requests_in(seen_);
  std::map<RequestId, std::uint32_t> operation_of_;
  std::optional<RecordFollower> follower_;
  std::vector<WrongRecords> wrong_;
  bool has_failed_ = false;
  bool has_used_up_attempts_ = false;
};

void report_checks(std::span<const TracedApp> applications, const SystemVerdict& verdict,
                   std::deque<VerdictReporter>& reporters) {
  const SystemTrace& system = *applications.front().trace.system;
  if (verdict.is_stall)
    reporters.front().report_of_system(
        program_rules::stalled,
        fmt::format("for {} s after the faults, each {} of a client got an error or no response",
                    system.unserved_for / 1s, quoted_bytes(*system.unserved.begin())),
        {}, "");
  if (verdict.broken.empty()) return;

  // Only the check that has ended the wait is known to have had its time.
  const std::string& check =
      *std::ranges::max_element(verdict.broken, {}, [&](const std::string& name) {
        return std::pair(system.checks.at(name).is_final, system.checks.at(name).at);
      });
  Explanation cause = explain_check(check, applications);
  for (const TracedApp& one : applications) cause = with_kill_at_file(std::move(cause), one.trace);
  const auto sender = std::ranges::find_if(
      reporters, [&](const VerdictReporter& one) { return one.has_request(cause.decisive); });
  (sender != reporters.end() ? *sender : reporters.front())
      .report_of_system(program_rules::check_failed, violation_text(check, system), cause, check);
}

}  // namespace

AppRunResult report_verdicts(Run& run, std::span<const TracedApp> applications) {
  AppRunResult result;
  const AppTrace& any = applications.front().trace;
  SystemVerdict verdict = check_system(*any.system, any.disturbance.is_any());
  for (const auto& [trace, expectation] : applications) {
    const std::string where = "in " + expectation.program.name + ", ";
    if (trace.client.is_stopped_by_library)
      excuse_unfinished_work(verdict, *any.system, where + std::string(trace.client.library_bug));
    if (std::ranges::any_of(trace.input, &FedRecord::is_exhausted))
      excuse_unfinished_work(verdict, *any.system,
                             where + "the faults have used up the attempts of a record");
    if (expectation.program.input_flows &&
        std::cmp_greater_equal(run.faults_begun(), trace.client.deliveries_max))
      excuse_unfinished_work(verdict, *any.system,
                             where + "a storm may have used up the attempts of a message");
  }
  for (const std::string& doubt : verdict.doubts) {
    result.outcome = AppOutcome::inconclusive;
    result.doubts.push_back(doubt);
    run.result.exemptions.push_back({"the checks", doubt});
  }
  result.needs_option = any.system->cannot_be_prepared;
  if (!any.system->prepare_failure.empty()) return result;

  std::deque<VerdictReporter> reporters;
  for (std::size_t index = 0; index < applications.size(); ++index)
    reporters.emplace_back(run, applications, index, result).add_operations();
  report_checks(applications, verdict, reporters);
  for (const auto& [name, check] : any.system->checks)
    result.checks[name] = {check.runs, check.skipped};
  result.has_settled = any.system->has_settled;
  // A check may crash on just the state that it should report, so "held" needs it in each run.
  result.needs_option = std::ranges::any_of(
      any.system->checks, [](const auto& one) { return !one.second.failure.empty(); });

  std::set<std::size_t> failed;
  const auto has_failed = [&](std::size_t index) { return failed.contains(index); };
  for (std::size_t index = 0; index < reporters.size(); ++index) {
    if (std::ranges::any_of(applications[index].expectation.upstream, has_failed)) {
      reporters[index].report_without_output();
    } else if (reporters[index].report_verdict() || reporters[index].has_excused_gap()) {
      failed.insert(index);
    }
  }
  return result;
}

}  // namespace faultline::harness
