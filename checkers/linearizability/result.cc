#include "checkers/linearizability/result.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/names/printable.h"
#include "checkers/linearizability/check.h"

namespace faultline::linearizability {
namespace {

std::string name_of(const WitnessOperation& operation) {
  return fmt::format("op {} (process {}: {})", operation.source, operation.process, operation.text);
}

const WitnessOperation* last_placed(const Result& result) {
  const WitnessOperation* last = nullptr;
  for (const WitnessOperation& operation : result.witness) {
    if (operation.placed && (last == nullptr || operation.position > last->position))
      last = &operation;
  }
  return last;
}

std::string overwritten_text(const Overwritten& overwritten, std::string_view writer) {
  return fmt::format("it returned {}, which {} had {}", overwritten.value, writer,
                     overwritten.is_append ? "appended to" : "overwritten");
}

}  // namespace

void keep_latest(Result& result) {
  if (result.witness.size() <= witness_operations_max) return;
  result.minimal = false;
  result.witness_left_out = result.witness.size() - witness_operations_max;
  result.witness.erase(
      result.witness.begin(),
      result.witness.begin() + static_cast<std::ptrdiff_t>(result.witness_left_out));
}

void explain(Result& result) {
  const auto stuck = std::find_if(result.witness.begin(), result.witness.end(),
                                  [](const auto& operation) { return operation.stuck; });
  const std::string where = result.object.empty() ? "" : fmt::format(" on {}", result.object);
  if (stuck == result.witness.end()) {
    result.text =
        fmt::format("no order explains these {} operations{}", result.witness.size(), where);
    return;
  }

  result.text = fmt::format("{}{}, events {} to {}, fits nowhere", name_of(*stuck), where,
                            stuck->invoke_index, stuck->completion_index);
  if (result.overwritten) {
    const WitnessOperation& writer = result.overwritten->writer;
    result.text +=
        fmt::format(": {} (process {}: {})",
                    overwritten_text(*result.overwritten, fmt::format("op {}", writer.source)),
                    writer.process, writer.text);
    return;
  }
  if (!result.cause.empty()) {
    result.text += ": " + result.cause;
    return;
  }

  const WitnessOperation* last = last_placed(result);
  if (last == nullptr) {
    result.text += ": nothing that began before it ended makes this result possible";
    return;
  }

  const auto placed = std::count_if(result.witness.begin(), result.witness.end(),
                                    [](const auto& operation) { return operation.placed; });
  result.text += fmt::format(
      ": {} of the {} other operations that matter can be put in order, the last {}, and no order "
      "of them leaves a moment for it before it ends",
      placed, result.witness.size() - 1, name_of(*last));
}

checkers::Verdict to_verdict(const Result& result, bool tolerated) {
  checkers::Verdict verdict;
  verdict.outcome = result.outcome;
  verdict.reason = result.reason;
  verdict.vacuity.operations = result.operations;
  verdict.vacuity.indefinite = result.indefinite;
  verdict.vacuity.ok = result.operations - result.indefinite;
  if (result.outcome != checkers::Verdict::Outcome::invalid) return verdict;

  if (tolerated) verdict.outcome = checkers::Verdict::Outcome::valid;
  checkers::Finding finding{.anomaly = std::string(checkers::anomaly::not_linearizable),
                            .failure = !tolerated,
                            .subject = result.object,
                            .sentence = result.text};
  for (const WitnessOperation& operation : result.witness) {
    if (operation.stuck) finding.offender = finding.witness.size();
    finding.witness.push_back(operation.source);
  }
  verdict.findings.push_back(std::move(finding));
  verdict.counts.push_back({std::string(checkers::anomaly::not_linearizable), !tolerated, 1});
  return verdict;
}

checkers::Verdict to_verdict(const Result& result, bool tolerated, const checkers::Names& names) {
  constexpr std::size_t short_witness = 5;
  checkers::Verdict verdict = to_verdict(result, tolerated);
  if (verdict.findings.empty() || names.processes.empty() || result.witness.size() > short_witness)
    return verdict;

  const auto named = [&](const WitnessOperation& operation) {
    return "'" + operation.text + "' of " + names.process(operation.process);
  };
  std::string stuck;
  std::string others;
  for (const WitnessOperation& operation : result.witness) {
    if (operation.stuck) stuck = named(operation);
    if (!operation.stuck) others += (others.empty() ? "" : ", ") + named(operation);
  }
  if (stuck.empty() || others.empty()) return verdict;

  std::string text = stuck + " is impossible";
  if (result.overwritten) {
    text += ": " + overwritten_text(*result.overwritten, named(result.overwritten->writer));
  } else {
    text += " in every order with " + others;
    if (!result.cause.empty()) text += ": " + result.cause;
  }
  verdict.findings.front().sentence = text;
  return verdict;
}

std::string witness_text(const Result& result, std::size_t lines_max) {
  std::string text;
  const std::size_t left_out = result.witness.size() - std::min(result.witness.size(), lines_max);
  const std::size_t hidden = left_out + result.witness_left_out;
  if (hidden > 0) text += fmt::format("  ({} earlier operations are not shown)\n", hidden);

  for (std::size_t i = left_out; i < result.witness.size(); ++i) {
    const WitnessOperation& operation = result.witness[i];
    const std::string end =
        operation.indefinite ? "never ended" : fmt::format("event {}", operation.completion_index);
    text += fmt::format("{} event {:>6} to {:<12} {}{}\n", operation.stuck ? '>' : ' ',
                        operation.invoke_index, end, printable(name_of(operation)),
                        operation.placed ? fmt::format("  [{}]", operation.position + 1) : "");
  }
  return text;
}

}  // namespace faultline::linearizability
