#include "app/cli/app/unchecked.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/explain/traffic_text.h"
#include "harness/faults/words.h"

namespace faultline::cli {
namespace {

constexpr std::size_t records_for_batches = 20;

void add_of_baseline(const harness::Baseline& baseline, std::vector<reports::Row>& rows) {
  const auto& [trace, expectation] = baseline;
  const harness::Program& program = expectation.program;
  for (const auto& [output, comparison] : expectation.identity.comparisons) {
    const std::string how = comparison_text(comparison);
    if (!how.empty())
      rows.push_back(
          {"compared", "the records of " + program.output(output).in_words() + " " + how});
  }
  std::set<std::string> with_headers;
  for (const harness::WrittenRecord& record : trace.written) {
    if (record.has_headers) with_headers.insert(record.output);
  }
  for (const std::string& output : with_headers)
    rows.push_back({"compared", "the records of " + program.output(output).in_words() +
                                    " without their headers"});
  if (!program.ignore.empty())
    rows.push_back({"compared", "the records without " + harness::listed(program.ignore) +
                                    ", as --ignore says"});

  for (const std::string& output : expectation.empty_outputs)
    rows.push_back(
        {"not tested", program.output(output).in_words() +
                           " stays empty in the baseline, so a loss cannot be detected there"});
  if (!expectation.filtered.empty()) {
    const std::string& example =
        expectation.identity.input_ids().id_of(*expectation.filtered.begin());
    rows.push_back({"filtered",
                    fmt::format("{}, such as {}, had no output without faults, so none is expected",
                                harness::counted(std::ssize(expectation.filtered), "input"),
                                harness::quoted_bytes(example))});
  }

  if (!trace.missing_addresses.empty())
    rows.push_back({"not there", harness::missing_addresses_text(trace.missing_addresses)});
  const std::set<std::string>& refused = trace.starts.back().refused_calls;
  if (!refused.empty()) rows.push_back({"not simulated", harness::refused_calls_text(refused)});
}

void add_of_wire(const harness::WireTrace& wire, const harness::Program& program,
                 std::vector<reports::Row>& rows) {
  const std::string unsupported = unsupported_requests_text(wire.interference);
  if (!unsupported.empty()) rows.push_back({"unsupported", program.name + ": " + unsupported});
  for (const auto& [object, settings] : wire.interference.settings)
    rows.push_back(
        {"assumed", fmt::format("{} has {}. Faultline has set that, and your cluster needs it too",
                                object, harness::listed({settings.begin(), settings.end()}))});

  // A single refusal is often that of a set-up at the first use, such as "already exists".
  const auto is_refused = [&](const auto& one) {
    return one.second.accepted == 0 && std::cmp_greater(one.second.count, program.count);
  };
  const auto refused = std::ranges::find_if(wire.traffic.writes, is_refused);
  if (refused != wire.traffic.writes.end())
    rows.push_back({"refused", "without faults, " + refusal_text(refused->second)});
}

void add_of_search(const harness::AppSearch& search, std::vector<reports::Row>& rows) {
  for (const auto& [doubt, runs] : search.doubts)
    rows.push_back({"inconclusive", fmt::format("in {}, {}", count_text(runs, "run"), doubt)});

  for (const harness::KindResult& kind : search.kinds) {
    if (kind.partial > 0)
      rows.push_back(
          {"not compared", fmt::format("in {} of {}, some output was missing or different, and "
                                       "nothing shows whether that is a loss",
                                       count_text(kind.partial, "run"), kind.name)});
  }

  const auto exhausted = search.excuses.find(std::string(name_of(harness::Excuse::exhausted)));
  if (exhausted != search.excuses.end())
    rows.push_back(
        {"exhausted",
         fmt::format("over all runs, the output lacks {} because the faults used up the attempts "
                     "of the input. That is no mistake of the program (share-groups.md)",
                     count_text(exhausted->second, "record"))});

  for (const auto& [what, runs] : search.untested)
    rows.push_back({"not tested", fmt::format("in {}, {}", count_text(runs, "run"), what)});

  std::uint64_t missed = 0;
  std::vector<std::string> kinds;
  for (const harness::KindResult& kind : search.kinds) {
    missed += kind.missed;
    if (kind.missed > 0) kinds.push_back(kind.name);
    if (kind.has_missed_settling)
      rows.push_back({"not tested", "late duplicates after " + kind.name});
  }
  if (missed > 0)
    rows.push_back(
        {"not reached",
         fmt::format("in {} of {}, the program never sent the request that a fault waited for",
                     count_text(missed, "required run"), harness::listed(kinds))});

  if (search.required_left == 0) return;
  std::string advice =
      search.worst || search.is_interrupted() ? "" : ". Omit --budget and --runs to make them all";
  if (search.stop == harness::StopReason::failure && !search.worst->result.failure_ids().empty())
    advice = ". --keep-going looks for other failures";
  rows.push_back(
      {"not run", fmt::format("the search ended before {} of its {}{}", search.required_left,
                              count_text(search.required, "required run"), advice)});
}

}  // namespace

std::vector<reports::Row> unchecked_in(const AppResult& result) {
  std::vector<reports::Row> rows;
  for (const harness::Baseline& baseline : result.prepared->baselines) {
    add_of_baseline(baseline, rows);
    add_of_wire(baseline.trace, baseline.expectation.program, rows);
  }

  const harness::Expectation* irregular =
      result.irregular != nullptr ? &result.irregular->expectation : nullptr;
  if (irregular != nullptr && irregular->depends_on_positions &&
      irregular->output_from_aborted.empty())
    rows.push_back({"not tested",
                    "faults on input with transactions or gaps, because the output "
                    "changes with the offsets of the input"});

  if (result.crashes_on_irregular_input)
    rows.push_back({"not tested",
                    "input with transactions or gaps, because the program crashes on it. Pass "
                    "--fail-on crash to see its error"});
  const std::size_t records = result.prepared->input_size();
  const auto bad_records =
      std::ranges::find(result.search.kinds, "bad-record", &harness::KindResult::name);
  if (records < records_for_batches && bad_records != result.search.kinds.end() &&
      bad_records->runs > 0)
    rows.push_back(
        {"not tested",
         fmt::format(
             "a bad record among others of its batch, because the input has fewer than {} records",
             records_for_batches)});
  const harness::SystemTrace& system = *result.prepared->baselines.front().trace.system;
  if (system.clients_stopped > 0)
    rows.push_back({"stopped", harness::counted(system.clients_stopped, "client") +
                                   " did not end within 2 minutes in the baseline. A client that "
                                   "ends makes each run faster"});
  for (const std::string& request : system.unserved)
    rows.push_back(
        {"not tested",
         "whether '" + request + "' works after the faults, because it fails without them too"});
  add_of_search(result.search, rows);
  for (const std::string& message : unmet_assertions(result))
    rows.push_back({"not reached",
                    fmt::format("the assertion '{}' was never reached, or never true", message)});
  return rows;
}

std::vector<std::string> unmet_assertions(const AppResult& result) {
  std::map<std::string, bool> is_met = result.search.assertions;
  for (const harness::Baseline& baseline : result.prepared->baselines) {
    for (const auto& [message, assertion] : baseline.trace.assertions) {
      if (assertion.must_be_met) is_met[message] = is_met[message] || assertion.is_met;
    }
  }

  std::vector<std::string> unmet;
  for (const auto& [message, was_met] : is_met) {
    if (!was_met) unmet.push_back(message);
  }
  return unmet;
}

}  // namespace faultline::cli
