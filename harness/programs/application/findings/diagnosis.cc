#include "harness/programs/application/findings/diagnosis.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/faults/words.h"
#include "harness/programs/application/findings/calls.h"
#include "harness/programs/application/findings/expected_output.h"
#include "harness/programs/application/findings/mistakes.h"
#include "harness/programs/application/findings/warnings.h"
#include "harness/programs/application/kafka/explanation.h"
#include "harness/programs/application/kafka/library_errors.h"
#include "harness/programs/application/records/channel.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using checkers::OutputRecord;

constexpr std::size_t missing_records_shown = 10;
constexpr std::size_t missing_bytes_shown = 200;

// Returns the expected records. With `confirms`, a record is expected once for each process that
// has confirmed it. A confirmation does not name a topic.
std::vector<OutputRecord> required_of(const Program& program, const Observation& seen,
                                      const Observation& baseline) {
  if (program.confirms.empty()) return expected_of(seen, baseline);

  std::vector<OutputRecord> required;
  std::map<std::string_view, const OutputRecord*> known;
  for (const OutputRecord& record : baseline.output) known.emplace(record.id, &record);
  for (const auto& [start, id] : seen.confirmed) {
    const auto found = known.find(id);
    required.push_back(found == known.end()
                           ? OutputRecord{/*topic=*/"", /*key=*/"", id, id}
                           : OutputRecord{"", found->second->key, id, found->second->value});
  }
  return required;
}

/// For a program with `confirms`, returns the confirmed records that appear after a later record
/// with the same key. A record that was confirmed only after a restart has no ordering guarantee.
std::vector<std::size_t> confirmed_out_of_order(const Observation& seen,
                                                const Observation& baseline) {
  std::set<std::string_view> ids;
  for (const auto& [start, id] : seen.confirmed) {
    if (start == seen.confirmed.begin()->first) ids.insert(id);
  }
  std::vector<OutputRecord> in_order = baseline.output;
  std::erase_if(in_order, [&](const OutputRecord& record) { return !ids.contains(record.id); });
  return compare_output({Guarantee::at_least_once, true, in_order, in_order}, seen.output)
      .reordered;
}

class GuaranteeChecker {
 public:
  GuaranteeChecker(Run& run, const ProgramEvidence& evidence, bool is_one_of_several)
      : run_(run),
        is_one_of_several_(is_one_of_several),
        evidence_(evidence),
        program_(evidence.program),
        seen_(evidence.seen),
        required_(required_of(program_, seen_, evidence.baseline)),
        difference_(difference_of(program_, seen_, evidence.baseline)) {}

  void add_operations() {
    std::vector<reports::Operation>& operations = run_.result.operations;
    const auto add = [&](const void* request, reports::Operation operation) {
      operation.begin = run_.since_begin(operation.begin);
      operation.end = run_.since_begin(operation.end);
      operation_of_[request] = static_cast<std::uint32_t>(operations.size());
      operations.push_back(std::move(operation));
    };

    for (const Exchange& exchange : seen_.wire.exchanges)
      add(&exchange, operation_of(seen_, exchange));
    for (const ServerCall& call : seen_.calls) {
      if (!call.is_idle || !call.error.empty()) add(&call, operation_of(seen_, call));
    }
  }

  /// Returns whether the application has failed. Requires: add_operations() was called.
  bool check() {
    // The operations include only the requests that explain the program's behaviour, so they do not
    // show how long the program waited.
    run_.result.service.emplace();
    run_.count(program_rules::runs);
    run_.count(program_rules::output, required_.size());

    if (!evidence_.baseline.output_from_aborted.empty()) keep_only_losses();
    check_output();
    check_assertions();

    const Metric metrics[] = {
        {"records_expected", "records expected", required_.size()},
        {"records_lost", "lost", difference_.lost.size()},
        {"records_duplicated", "duplicated", difference_.duplicated.size()},
        {"records_wrong", "wrong",
         difference_.wrong_last.size() + (is_exactly_once() ? difference_.unexpected.size() : 0)},
        {"records_reordered", "reordered", difference_.reordered.size()},
        {"program_starts", "starts of the program", seen_.starts.size()}};
    for (const Metric& metric : metrics) count(metric);
    if (seen_.excuses.dead_letters > 0)
      count({"dead_letters", "dead letters", seen_.excuses.dead_letters});
    if (seen_.excuses.unconfirmed > 0 && !program_.reads.empty())
      count({"requests_failed", "failed requests", seen_.excuses.unconfirmed});

    if (evidence_.has_stalled && !evidence_.is_stall())
      count({std::string(unavoidable_standstill_metric), "stopped by librdkafka's issue 5586", 1});

    for (const FoundWarning& found : find_warnings(evidence_)) {
      count({metric_id_of(found.warning),
             fmt::format("with the warning {}", name_of(found.warning)), 1});
      const std::string_view rule = warning_infos()[static_cast<std::size_t>(found.warning)].rule;
      if (is_failure(program_, found.warning)) report(rule, found.impact, found.cause);
    }

    if (has_failed_ && is_one_of_several_)
      count({std::string(failed_application_prefix) + program_.name, "failed in " + program_.name,
             1});
    return has_failed_;
  }

 private:
  bool is_exactly_once() const { return program_.guarantee == Guarantee::exactly_once; }

  bool is_broker_suspected() const { return program_.suspect == Suspect::broker; }

  // Returns the given explanation, which blames the program. If the broker is the suspect, returns
  // the brokers' responses for `record` instead.
  Explanation explained(const OutputRecord& record,
                        const Explanation& as_mistake_of_program) const {
    return is_broker_suspected() ? responses_to(seen_, record)
                                 : with_fix_for(record, as_mistake_of_program);
  }

  std::string share_of(const std::vector<std::size_t>& indexes) const {
    if (program_.guarantee == Guarantee::last_value) return counted(std::ssize(indexes), "key");
    return fmt::format("{} of {} {}records", indexes.size(), required_.size(),
                       program_.confirms.empty() ? "" : "confirmed ");
  }

  /// Discards all differences except losses. This is for a program that reads aborted records:
  /// faults change how many such records exist, so its extra output cannot be compared with the
  /// baseline.
  void keep_only_losses() {
    const bool can_compare = !evidence_.baseline.depends_on_offsets;
    difference_ = {.lost = can_compare ? difference_.lost : std::vector<std::size_t>(),
                   .duplicated = {},
                   .unexpected = {},
                   .wrong_last = {},
                   .reordered = {}};
  }

  void check_output() {
    if (evidence_.is_stall()) report_stall();
    if (evidence_.has_stalled) set_late_records_aside();
    check_completeness();
    check_surplus();

    if (difference_.reordered.empty()) return;
    const OutputRecord& late = seen_.output[difference_.reordered.front()];
    report(program_rules::reordered,
           share_of(difference_.reordered) + " came after later records of their keys",
           explained(late, explain_disorder(seen_, late)));
  }

  void report_stall() {
    const Standstill& longest = seen_.longest_standstill;
    if (!evidence_.has_stalled)
      return report(program_rules::stalled, standstill_text(longest),
                    explain_standstill(seen_, longest));

    std::string impact =
        standstill_text({evidence_.last_progress, evidence_.settled_at - evidence_.last_progress});
    if (!difference_.lost.empty()) impact += ", and has not written " + share_of(difference_.lost);
    report(program_rules::stalled, impact,
           is_broker_suspected() ? last_responses(seen_)
                                 : explain_stall(seen_, evidence_.last_progress));
  }

  /// If the offset of a record's input is not committed, the record is late rather than lost. The
  /// program would write it after a restart.
  void set_late_records_aside() {
    difference_.lost.resize(std::min(difference_.lost.size(), records_examined_max));
    const bool has_sources = program_.guarantee != Guarantee::last_value;
    std::erase_if(difference_.lost, [&](std::size_t index) {
      return !has_sources || !is_input_committed(seen_, required_[index]);
    });
    difference_.wrong_last.clear();
  }

  void add_missing(const std::vector<OutputRecord>& lost) {
    for (const OutputRecord& record :
         std::span(lost).first(std::min(lost.size(), missing_records_shown))) {
      const std::string topic =
          record.topic.empty() ? channels_text(program_.writes) : record.topic;
      const std::string key =
          record.key.empty() ? "none" : quoted_bytes(record.key, missing_bytes_shown);
      run_.result.missing.push_back({topic, key, quoted_bytes(record.value, missing_bytes_shown)});
    }
  }

  /// Explains a missing record that was replaced by a different record in the same output.
  std::optional<Explanation> explain_change(const OutputRecord& missing) const {
    for (const std::size_t index : difference_.unexpected) {
      const OutputRecord& other = seen_.output[index];
      if (other.topic != missing.topic || other.topic.empty() || other.inputs.empty() ||
          other.inputs != missing.inputs)
        continue;
      return Explanation{
          fmt::format("the output has {} instead of {}. Only if that difference does not matter, "
                      "select the relevant part with --id",
                      quoted_bytes(other.id, missing_bytes_shown),
                      quoted_bytes(missing.id, missing_bytes_shown))};
    }

    const auto has_new_key = [&](const OutputRecord& one) {
      return one.topic == missing.topic &&
             std::ranges::count(required_, one.key, &OutputRecord::key) == 0;
    };
    const bool is_row = program_.guarantee == Guarantee::last_value && !is_topic(missing.topic) &&
                        !missing.topic.empty();
    if (!is_row || std::ranges::none_of(seen_.output, has_new_key)) return std::nullopt;
    return Explanation{
        "the output has other keys instead. The first column is the key, so it must not be a "
        "generated number"};
  }

  void check_completeness() {
    if (!difference_.lost.empty()) {
      std::vector<OutputRecord> lost;
      for (const std::size_t index : difference_.lost) lost.push_back(required_[index]);
      add_missing(lost);
      Explanation explanation = explain_loss(seen_, lost);

      // Unexpected printed lines are often just log messages. But unexpected records in a topic may
      // be the missing records in another form.
      const auto is_of_topic = [&](std::size_t index) {
        return !seen_.output[index].topic.empty();
      };
      if (const auto other = std::ranges::find_if(difference_.unexpected, is_of_topic);
          other != difference_.unexpected.end()) {
        explanation = {fmt::format(
            "it wrote others instead, such as {}. If those are the same records, select their "
            "identifying part with --id. If they are sums, use --guarantee last-value",
            quoted_bytes(seen_.output[*other].id))};
      }
      if (std::optional<Explanation> changed = explain_change(lost.front())) explanation = *changed;

      const std::string outputs = program_.confirms.empty()
                                      ? outputs_text(required_, difference_.lost)
                                      : channels_text(program_.writes);
      report(program_rules::lost,
             fmt::format("{} never reached {}", share_of(difference_.lost), outputs),
             explained(lost.front(), explanation));
    }

    if (difference_.wrong_last.empty()) return;
    const OutputRecord& wrong = seen_.output[difference_.wrong_last.front()];
    const auto has_its_key = [&](const OutputRecord& one) {
      return one.topic == wrong.topic && one.key == wrong.key;
    };
    const OutputRecord& right = *std::find_if(required_.rbegin(), required_.rend(), has_its_key);
    report(program_rules::wrong_value,
           fmt::format("{} ended with a wrong value, such as {} with {} instead of {}",
                       share_of(difference_.wrong_last), quoted_bytes(wrong.key),
                       quoted_bytes(wrong.id), quoted_bytes(right.id)),
           explained(wrong, explain_repetition(seen_)));
  }

  void check_surplus() {
    if (!is_exactly_once()) return;
    if (!difference_.duplicated.empty()) {
      const OutputRecord& copy = seen_.output[difference_.duplicated.front()];
      report(program_rules::duplicated,
             fmt::format("{} reached {} twice", share_of(difference_.duplicated),
                         outputs_text(seen_.output, difference_.duplicated)),
             explained(copy, explain_duplicate(seen_, copy)));
    }

    if (difference_.unexpected.empty()) return;
    report(program_rules::unexpected,
           fmt::format("it wrote {} that it does not write without faults, such as {}",
                       counted(std::ssize(difference_.unexpected), "record"),
                       quoted_bytes(seen_.output[difference_.unexpected.front()].id)),
           explained(seen_.output[difference_.unexpected.front()], explain_repetition(seen_)));
  }

  void check_assertions() {
    for (const auto& [message, assertion] : seen_.assertions) {
      const std::string prefix(assertion.is_met ? assertion_met_prefix : assertion_unmet_prefix);
      if (assertion.must_be_met)
        count({prefix + message,
               fmt::format("{} '{}'", assertion.is_met ? "met" : "did not meet", message), 1});
      if (assertion.has_failed)
        report(program_rules::assertion_failed,
               fmt::format("the assertion '{}' failed at {}", message, assertion.location),
               {assertion.details});
    }
  }

  /// Adds `metric` to the run's result. Counts with the same id are summed across applications.
  void count(const Metric& metric) {
    const auto known = std::ranges::find(run_.result.metrics, metric.id, &Metric::id);
    if (known == run_.result.metrics.end()) return run_.result.metrics.push_back(metric);
    known->count += metric.count;
  }

  static std::string outputs_text(const std::vector<OutputRecord>& records,
                                  const std::vector<std::size_t>& indices) {
    std::set<std::string> outputs;
    for (const std::size_t index : indices) outputs.insert(records[index].topic);
    return channels_text({outputs.begin(), outputs.end()});
  }

  /// If the record was written to a database or a mock server, recommends idempotent writes instead
  /// of a Kafka transaction, which would not cover that write.
  static Explanation with_fix_for(const OutputRecord& record, Explanation explanation) {
    const bool is_of_server = !record.topic.empty() && !is_topic(record.topic);
    if (is_of_server && explanation.mistake == mistakes::no_transaction.id)
      explanation.mistake = mistakes::write_not_idempotent.id;
    return explanation;
  }

  void report(std::string_view rule, const std::string& impact, const Explanation& explanation) {
    const std::string where = is_one_of_several_ ? "in " + program_.name + ", " : "";
    checkers::Finding finding{
        .anomaly = std::string(rule),
        .sentence = where + impact + (explanation.text.empty() ? "" : ": " + explanation.text),
        .variant = std::string(explanation.mistake)};

    std::set<std::uint32_t> witness;
    for (const Exchange* exchange : explanation.witness) witness.insert(operation_of_.at(exchange));
    for (const ServerCall* call : explanation.calls) {
      if (operation_of_.contains(call)) witness.insert(operation_of_.at(call));
    }
    finding.witness.assign(witness.begin(), witness.end());

    if (std::ranges::count(run_.scenario.tolerate, rule) == 0) has_failed_ = true;
    run_.report(std::move(finding));
  }

  Run& run_;
  const bool is_one_of_several_;
  const ProgramEvidence& evidence_;
  const Program& program_;
  const Observation& seen_;
  const std::vector<OutputRecord> required_;
  checkers::OutputDifference difference_;
  std::map<const void*, std::uint32_t> operation_of_;  // The key is an exchange or a call.
  bool has_failed_ = false;
};

}  // namespace

std::span<const checkers::Rule> program_rules::all() {
  using enum checkers::Severity;
  constexpr std::string_view source = "docs/applications/reference.md";
  static constexpr checkers::Rule rules[] = {
      {not_run, internal, "program",
       "the program can be started, and does only what can be simulated", source},
      {lost, safety, "program",
       "under faults the program writes every record that it writes without them", source},
      {wrong_value, safety, "program",
       "under faults each key ends with the same value as without faults", source},
      {duplicated, safety, "program",
       "under faults the program writes no record more often than without them", source},
      {unexpected, safety, "program",
       "under faults the program writes no record that it does not write without them", source},
      {reordered, safety, "program",
       "under faults the records of a key come in the order that they have without them", source},
      {assertion_failed, safety, "program",
       "each assertion that the program makes with the Antithesis SDK holds", source},
      {from_aborted, safety, "program",
       "the program writes nothing for the records of an aborted transaction", source},
      {rewound, safety, "program",
       "the program neither fetches nor commits an offset below the committed one", source},
      {send_failed, safety, "program",
       "the program retries each send until the cluster has acknowledged it", source},
      {crashed, safety, "program", "the program does not exit with an error", source},
      {stalled, liveness, "program",
       "while the cluster is available, the program makes progress within its client's timeouts",
       source},
      {standstill, liveness, "program",
       "while the cluster is available, the program makes progress within a session timeout plus a "
       "request timeout",
       source},
      {hung, liveness, "program", "the program exits within 30 s of SIGTERM", source},
      {commits_stopped, liveness, "program", "the program commits the input that it has processed",
       source}};
  return rules;
}

checkers::OutputDifference difference_of(const Program& program, const Observation& seen,
                                         const Observation& baseline) {
  if (program.confirms.empty()) return compare_with_baseline(program, seen, baseline);

  // A restarted producer begins again with its first record, so each process may write each record.
  std::vector<OutputRecord> written;
  std::map<std::string_view, std::size_t> copies;
  for (const OutputRecord& record : baseline.output) ++copies[record.id];

  // An endless producer may write records beyond the end of the baseline.
  std::size_t most_copies = 1;
  for (const auto& [id, count] : copies) most_copies = std::max(most_copies, count);
  for (const OutputRecord& record : seen.output) {
    written.push_back({"", "", record.id});
    copies.try_emplace(record.id, most_copies);
  }

  const std::size_t instances =
      std::min(seen.starts.size(), static_cast<std::size_t>(program.count));
  const std::size_t restarts = program.reads.empty() ? seen.starts.size() - instances : 0;
  std::vector<OutputRecord> permitted;
  for (const auto& [id, count] : copies)
    permitted.insert(permitted.end(), count * (1 + restarts), {"", "", std::string(id)});

  checkers::OutputDifference difference = compare_output(
      {program.guarantee, false, required_of(program, seen, baseline), permitted}, written);
  if (program.ordered) difference.reordered = confirmed_out_of_order(seen, baseline);
  return difference;
}

bool ProgramEvidence::is_stall() const {
  const bool is_long = has_stalled || seen.longest_standstill.length >= limits.stall;
  return is_long && !find_unavoidable_standstill(seen);
}

std::string standstill_text(const Standstill& standstill) {
  const Duration length = std::chrono::round<std::chrono::seconds>(standstill.length);
  return fmt::format("the program made no progress for {}, although the cluster was available",
                     in_seconds(length));
}

void check_applications(Run& run, std::span<const ProgramEvidence> applications) {
  bool has_failed = false;
  for (const ProgramEvidence& evidence : applications) {
    GuaranteeChecker checker(run, evidence, applications.size() > 1);
    checker.add_operations();
    if (!has_failed) has_failed = checker.check();
  }
}

}  // namespace faultline::harness
