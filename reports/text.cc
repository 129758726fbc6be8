#include "reports/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/names/counted.h"
#include "base/names/printable.h"
#include "base/sort.h"
#include "reports/finding.h"
#include "reports/record_life.h"

namespace faultline::reports {

using checkers::Vacuity;
using checkers::Verdict;

namespace {

constexpr std::size_t columns = 100;

// Wraps `text` between words, so that only a single long word can exceed `columns`. Existing line
// breaks are kept.
std::string wrapped(std::string_view text, std::string_view first_indent, std::string_view indent) {
  if (const std::size_t end = text.find('\n'); end != std::string_view::npos)
    return wrapped(text.substr(0, end), first_indent, indent) +
           wrapped(text.substr(end + 1), indent, indent);

  std::string result(first_indent);
  std::size_t column = first_indent.size();
  while (!text.empty()) {
    const std::size_t space = text.find(' ');
    const std::string_view word = text.substr(0, space);
    text = space == std::string_view::npos ? std::string_view() : text.substr(space + 1);

    if (column > indent.size() && column + word.size() > columns) {
      while (!result.empty() && result.back() == ' ') result.pop_back();
      result += fmt::format("\n{}", indent);
      column = indent.size();
    }

    result += word;
    column += word.size() + 1;
    if (!text.empty()) result += ' ';
  }
  return result + "\n";
}

// Returns text such as "97.3 %". The value is rounded down, so that 100 % really means all.
std::string share(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "none to count";
  __extension__ using Wide = unsigned __int128;
  const auto tenths = static_cast<std::uint64_t>(static_cast<Wide>(part) * 1000 / whole);
  return fmt::format("{}.{} %", tenths / 10, tenths % 10);
}

using Escape = std::string (*)(std::string_view);

std::string life_text(const std::optional<RecordLife>& life, Escape escape) {
  if (!life) return {};
  std::string text = "      the life of this record:\n";
  for (const LifeStep& step : life->steps) {
    text += wrapped(
        escape(step.who + ": " + step.what + (step.ending.empty() ? "" : "; ") + step.ending),
        fmt::format("      {} {:>12}  ", step.is_offending ? '>' : ' ',
                    checkers::seconds_text(Time(step.from))),
        std::string(24, ' '));
  }
  return text;
}

}  // namespace

std::string first_names(std::span<const std::string> names, std::size_t count) {
  if (names.size() <= count) return fmt::format("{}", fmt::join(names, ", "));
  return fmt::format("{} and {} more", fmt::join(names.first(count), ", "), names.size() - count);
}

std::string rows_text(std::span<const Row> rows) {
  std::string text;
  for (const Row& row : rows)
    text += wrapped(row.text, fmt::format("  {:<12}  ", row.label), std::string(16, ' '));
  return text;
}

static std::string escaped_findings_text(const Verdict& verdict,
                                         const checkers::LogHistory* history, Escape escape) {
  std::string text;
  for (const checkers::AnomalyCount& entry : verdict.counts) {
    const auto finding = std::ranges::find_if(verdict.findings, [&](const checkers::Finding& each) {
      return each.anomaly == entry.anomaly && each.failure == entry.failure;
    });
    if (finding == verdict.findings.end()) continue;

    const checkers::Rule& rule = checkers::rule_of(finding->anomaly);
    text +=
        wrapped(escape(finding_text(*finding, history)),
                fmt::format("  {}{}: ", entry.anomaly, entry.failure ? "" : " (allowed)"), "    ");
    text += wrapped(fmt::format("rule: {} ({})", rule.promise, rule.source), "      ", "        ");

    std::vector<std::uint32_t> witness = finding->witness;
    sort_range(witness);
    witness.erase(std::unique(witness.begin(), witness.end()), witness.end());
    for (const std::uint32_t operation : witness) {
      if (history != nullptr)
        text += wrapped(escape(checkers::describe(*history, operation)), "      ", "        ");
    }
    if (history != nullptr) text += life_text(record_life(*finding, *history), escape);
    if (entry.count > 1) text += fmt::format("      and {} more like it\n", entry.count - 1);
  }
  return text;
}

std::string findings_text(const Verdict& verdict, const checkers::LogHistory* history) {
  return escaped_findings_text(verdict, history,
                               [](std::string_view text) { return std::string(text); });
}

std::string printable_findings_text(const Verdict& verdict, const checkers::LogHistory* history) {
  return escaped_findings_text(verdict, history, printable);
}

Row linearizability_row(std::uint64_t operations, std::span<const checkers::AnomalyCount> found,
                        std::span<const std::string> gaps, const checkers::Impact& impact) {
  bool is_violated = false;
  std::uint64_t stale_ends = 0;
  for (const checkers::AnomalyCount& count : found) {
    const bool is_stale_end = count.anomaly == checkers::anomaly::stale_end;
    if (is_stale_end) stale_ends += count.count;
    if (is_stale_end ? count.failure : count.anomaly == checkers::anomaly::not_linearizable)
      is_violated = true;
  }

  std::string answer = gaps.empty() ? "yes" : "in part";
  // A bare "yes" would seem to deny the loss of records that were sent with weaker acks.
  if (impact.acks_1.lost + impact.acks_0.lost > 0) answer += " for acks=all";
  if (is_violated) answer = "NO";
  if (stale_ends > 0)
    answer += fmt::format(", {} {} stale end{}", is_violated ? "with" : "except", stale_ends,
                          stale_ends == 1 ? "" : "s");
  std::string text = fmt::format("{}; {} checked", answer, counted(operations, "operation"));
  if (operations == 0) text = "not checked";
  const std::string summary = gaps.empty() ? text : text + " (--verbose says why)";

  std::map<std::string_view, std::size_t> counts;
  for (const std::string& gap : gaps) ++counts[gap];
  for (const auto& [gap, count] : counts)
    text += fmt::format("; left out in {} partition{}: {}", count, count == 1 ? "" : "s", gap);
  return {"linearizable", text, true, summary};
}

std::vector<Row> vacuity_rows(const Vacuity& did, const checkers::Impact& impact) {
  // A record may be read and lost afterwards, so a share of read records would hide the loss.
  const auto records_read = [](std::uint64_t records, std::uint64_t read, std::uint64_t lost) {
    if (lost > 0) return fmt::format("{}, {} of them lost", counted(records, "record"), lost);
    return fmt::format("{}, {} of them read ({})", counted(records, "record"), read,
                       share(read, records));
  };
  std::vector<Row> rows;
  rows.push_back({std::string(operations_label),
                  fmt::format("{} ({}, {}): {} ok, {} failed, {} indefinite ({})", did.operations,
                              counted(did.sends, "send"), counted(did.polls, "poll"), did.ok,
                              did.failed, did.indefinite, share(did.indefinite, did.operations))});
  const std::uint64_t lost = impact.acks_all.lost + impact.acks_1.lost;
  std::string acknowledged = records_read(did.acknowledged, did.acknowledged_read, lost);
  if (const std::uint64_t dropped = impact.by_share_groups.lost; dropped > 0) {
    if (lost == 0) acknowledged = counted(did.acknowledged, "record");
    acknowledged += fmt::format("; share groups dropped {}", dropped);
  }
  rows.push_back({"acknowledged", std::move(acknowledged), true});
  if (did.sent_acks_0 > 0)
    rows.push_back({"sent, acks=0",
                    records_read(did.sent_acks_0, did.sent_acks_0_read, impact.acks_0.lost), true});
  rows.push_back({"read", fmt::format("{} in {}", counted(did.records_read, "record"),
                                      counted(did.ok_polls, "poll"))});
  rows.push_back({std::string(faults_label), fmt::format("{}, {} of them during an operation",
                                                         did.faults, did.faults_overlapping)});
  if (!did.never_polled.empty()) rows.push_back({"never polled", first_names(did.never_polled, 8)});
  if (!did.never_read_to_end.empty())
    rows.push_back({"end not read", first_names(did.never_read_to_end, 8)});
  return rows;
}

}  // namespace faultline::reports
