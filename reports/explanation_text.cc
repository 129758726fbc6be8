#include "reports/explanation_text.h"
#include "base/sort.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <sstream>
#include <utility>

#include "checkers/sentence.h"

namespace faultline::reports {
namespace {

constexpr std::size_t step_columns = 48;

constexpr std::size_t chain_columns = 110;
constexpr std::size_t bar_columns = 16;
// So few faults were chosen by a person or by shrinking, and the failure probably needs them all.
constexpr std::ptrdiff_t few_faults = 3;

std::string odds_bar(Odds odds) {
  const std::string bar((bar_columns * odds.failed + odds.runs - 1) / odds.runs, '#');
  return fmt::format("{:.<{}} {:>3}/{:<3}", bar, bar_columns, odds.failed, odds.runs);
}

std::string parts_text(const Explanation& explanation) {
  if (explanation.parts.empty()) return {};
  std::string text = "Necessary conditions (runs that still fail without each part):\n";
  for (const PartExperiment& part : explanation.parts) {
    text += fmt::format("  {:<11} {:>3}/{:<3} {}\n", need_text(part.need), part.without.failed,
                        part.without.runs, part.part);
    for (const std::string& other : part.others) text += fmt::format("{:24}or {}\n", "", other);
  }
  return text + "  " + baseline_text(explanation) + "\n\n";
}

std::string curve_text(const Explanation& explanation) {
  const std::vector<Outlook>& curve = explanation.curve;
  if (curve.empty()) return {};
  std::string text =
      "When it became inevitable (runs that fail when new random numbers are drawn from that time "
      "on):\n";
  text += fmt::format("  {:>9}  {:<24}  {}\n", "from", "with the remaining faults",
                      "with no further fault");

  const auto bars = [&](std::size_t i) {
    return odds_bar(curve[i].as_planned) + "  " + odds_bar(curve[i].fault_free);
  };
  for (std::size_t i = 0; i < curve.size(); ++i) {
    // Skip a row that equals both of its neighbours.
    if (i > 0 && i + 1 < curve.size() && bars(i - 1) == bars(i) && bars(i) == bars(i + 1)) continue;
    const bool decides = explanation.decided && explanation.decided->until == curve[i].at;
    text += fmt::format("  {:>9}  {}{}", instant_text(curve[i].at), bars(i),
                        decides ? " <- decided here" : "");
    text.resize(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text + "\n";
}

// Appends `text` to `line`, and wraps it over as many lines as necessary.
std::string wrapped(std::string line, const std::string& text) {
  const std::size_t indent = line.size();
  if (const std::size_t end = text.find('\n'); end != std::string::npos)
    return wrapped(line, text.substr(0, end)) +
           wrapped(std::string(indent, ' '), text.substr(end + 1));

  std::string lines;
  std::istringstream words(text);
  for (std::string word; words >> word; line += " " + word) {
    if (line.size() + word.size() < chain_columns) continue;
    lines += line + "\n";
    line.assign(indent, ' ');
  }
  return lines + line + "\n";
}

std::size_t line_count(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

// Returns the lines of the links that are not empty, with one line for each run of empty ones.
std::string joined_links(const std::vector<std::string>& links) {
  std::string text;
  std::size_t left_out = 0;
  for (const std::string& link : links) {
    if (link.empty()) ++left_out;
    if (!link.empty() && left_out > 0) {
      text += fmt::format("{:12}... {} more event{}\n", "", left_out, left_out == 1 ? "" : "s");
      left_out = 0;
    }
    text += link;
  }
  return text;
}

// Returns the first fault, or the one nearest to the beginning of the largest loss.
const Cause* main_fault(const std::vector<Cause>& chain, const Cause& largest_loss) {
  const auto distance = [&](const Cause& fault) {
    return std::chrono::abs(fault.at - largest_loss.lost_since);
  };
  const Cause* main = nullptr;
  for (const Cause& cause : chain) {
    if (cause.kind == Cause::Kind::fault &&
        (main == nullptr || (largest_loss.records_lost > 0 && distance(cause) < distance(*main))))
      main = &cause;
  }
  return main;
}

// Reactions are left out first, then the faults if there are only a few, and then the smaller
// losses. The first links show the faults and the last ones the impact, so the middle is left out
// first. A chain that is still too long without all its optional links is printed anyway.
std::string links_text(const std::vector<Cause>& chain, std::size_t lines_max) {
  const bool is_of_program = std::ranges::any_of(
      chain, [](const Cause& cause) { return cause.id.starts_with("program."); });
  if (chain.empty()) return {};
  const Cause& largest_loss = *std::ranges::max_element(chain, {}, &Cause::records_lost);
  const Cause* const fault = main_fault(chain, largest_loss);
  std::vector<std::string> links;
  std::vector<std::size_t> optional;
  for (auto cause = chain.begin(); cause != chain.end(); ++cause) {
    const bool is_needed =
        is_of_program ? cause->kind == Cause::Kind::fault || cause->id == first_error_id
                      : &*cause == fault || (&*cause == &largest_loss && cause->records_lost > 0);
    if (cause + 1 != chain.end() && !cause->is_damage && !cause->is_needed && !is_needed)
      optional.push_back(links.size());
    links.push_back(
        wrapped(fmt::format("  {:>9} {}", instant_text(cause->at), links.empty() ? "  " : "->"),
                cause->text));
  }

  const bool has_few_faults = std::ranges::count_if(chain, [](const Cause& cause) {
                                return cause.kind == Cause::Kind::fault && !cause.is_needed;
                              }) <= few_faults;
  const auto worth = [&](std::size_t link) -> std::uint64_t {
    if (chain[link].records_lost > 0) return 1 + chain[link].records_lost;
    return has_few_faults && chain[link].kind == Cause::Kind::fault ? 1 : 0;
  };
  stable_sort_by(optional, worth);
  std::string shortest = joined_links(links);
  while (line_count(shortest) > lines_max && !optional.empty()) {
    const auto middle = optional.begin() + std::ranges::count(optional, 0u, worth) / 2;
    links[*middle].clear();
    optional.erase(middle);
    // Leaving out a single line saves nothing, because another line takes its place.
    if (std::string text = joined_links(links); line_count(text) < line_count(shortest))
      shortest = std::move(text);
  }
  return shortest;
}

std::string history_text(const std::optional<RecordHistory>& known) {
  if (!known) return {};
  const RecordHistory& history = *known;
  const auto step = [](const std::vector<std::string>& steps, std::size_t index) {
    if (index >= steps.size()) return std::string();
    return steps[index].size() <= step_columns ? steps[index]
                                               : steps[index].substr(0, step_columns - 3) + "...";
  };

  std::string text = fmt::format("\nWhat the program did with {}:\n  {:<{}}     in this run\n",
                                 history.subject, "in the baseline", step_columns);
  for (std::size_t index = 0; index < std::max(history.baseline.size(), history.run.size());
       ++index) {
    const bool differs = index == history.first_difference;
    const std::string rest = differs ? hidden_difference(history) : "";
    text +=
        fmt::format("  {:<{}}  {:<2} {}", step(history.baseline, index), step_columns,
                    differs ? "!=" : "", rest.empty() ? step(history.run, index) : step({rest}, 0));
    text.resize(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text;
}

std::string sequences_text(const Explanation& explanation) {
  constexpr std::size_t steps_max = 30;
  std::string text;
  for (const auto& [title, steps] : explanation.sequences) {
    text += "\n" + title + ":\n";
    for (const SequenceStep& step : std::span(steps).first(std::min(steps.size(), steps_max)))
      text += fmt::format("  {:>10}  {:<28}  {}{}\n", instant_text(step.at),
                          step.to.empty() ? step.from : step.from + " -> " + step.to, step.label,
                          step.problem.empty() ? "" : "  <- " + step.problem);
    if (steps.size() > steps_max) text += "  The report has further steps.\n";
  }
  return text;
}

// The frames of libraries are only in the report.
std::string stack_text(const char* title, const std::optional<StackTrace>& stack) {
  constexpr std::size_t frames_max = 4;
  if (!stack) return {};
  std::string frames;
  for (const StackFrame& frame : stack->frames) {
    if (frame.is_own && line_count(frames) < frames_max) frames += "  " + frame_text(frame) + "\n";
  }
  return "\n" + wrapped(title, stack->heading) + frames;
}

// A stall may be inside a library, so the innermost frames are shown even if they are a library's.
std::string threads_text(std::span<const StackTrace> threads) {
  constexpr std::size_t threads_max = 4;
  constexpr std::size_t innermost_frames = 3;
  constexpr std::size_t frames_max = 6;
  std::string text;
  for (const StackTrace& thread : threads.first(std::min(threads.size(), threads_max))) {
    text += text.empty() ? "\n" + wrapped("Thread dump:", thread.heading) : thread.heading + "\n";
    std::size_t shown = 0;
    for (StackFrame frame : thread.frames) {
      if (shown >= (frame.is_own ? frames_max : innermost_frames)) continue;
      if (!frame.is_own) frame.file.erase(0, frame.file.rfind('/') + 1);
      text += "  " + frame_text(frame) + "\n";
      ++shown;
    }
  }
  if (threads.size() > threads_max)
    text += fmt::format("The report has {} more.\n", threads.size() - threads_max);
  return text;
}

/// `cause` is an Explanation or a CauseGroup.
std::string lines_and_fix_text(const auto& cause) {
  const bool has_evidence = cause.history || cause.stack || cause.setting || !cause.threads.empty();
  return stack_text("Setting:", cause.setting) + stack_text("Stack trace:", cause.stack) +
         threads_text(cause.threads) + (has_evidence && !cause.fix.empty() ? "\n" : "") +
         fix_text(cause.fix);
}

std::string group_heading(const std::vector<CauseGroup>& groups, std::size_t index) {
  if (groups.size() < 2) return {};
  return "\n" + wrapped(fmt::format("Cause {} of {},", index + 1, groups.size()),
                        group_text(groups[index]));
}

}  // namespace

std::string instant_text(Duration at) {
  std::string text = checkers::seconds_text(Time(at));
  return text.erase(text.find('.') + 4, 3);
}

std::string hidden_difference(const RecordHistory& history) {
  const std::size_t index = history.first_difference;
  if (index >= std::min(history.baseline.size(), history.run.size())) return {};

  const std::string& step = history.run[index];
  const auto rest = std::ranges::mismatch(step, history.baseline[index]).in1;
  const bool is_hidden = std::cmp_greater_equal(rest - step.begin(), step_columns - 3);
  return is_hidden && rest != step.end() ? "..." + std::string(rest, step.end()) : "";
}

std::string_view need_text(PartExperiment::Need need) {
  constexpr std::array<std::string_view, 4> texts{"necessary", "one of", "not needed",
                                                  "cannot tell"};
  return texts.at(static_cast<std::size_t>(need));
}

std::string baseline_text(const Explanation& explanation) {
  if (explanation.parts.empty()) return {};
  const bool in_doubt = std::ranges::count(explanation.parts, PartExperiment::Need::unknown,
                                           &PartExperiment::need) > 0;
  return fmt::format(
      "With all parts, {} of {} fail{}.", explanation.whole.failed, explanation.whole.runs,
      in_doubt ? ": too few to tell which parts are necessary (raise --branches or --budget)" : "");
}

std::string fix_text(const std::string& fix) { return fix.empty() ? "" : wrapped("Fix:", fix); }

std::string group_text(const CauseGroup& group) {
  return fmt::format("{} {}: {}", group.records, group.symptom,
                     group.cause.empty() ? "the cause is not known" : group.cause);
}

std::string frame_text(const StackFrame& frame) {
  return fmt::format("{}:{}{}{}{}", frame.file, frame.line,
                     frame.function.empty() ? "" : " in " + frame.function,
                     frame.source.empty() ? "" : ": ", frame.source);
}

std::string causes_text(const Explanation& explanation, std::size_t lines_max) {
  return links_text(explanation.chain, lines_max) + group_heading(explanation.groups, 0) +
         history_text(explanation.history) + sequences_text(explanation);
}

std::string stack_and_fix_text(const Explanation& explanation) {
  const std::vector<CauseGroup>& groups = explanation.groups;
  std::string text = lines_and_fix_text(explanation);
  for (std::size_t index = 1; index < groups.size(); ++index)
    text += group_heading(groups, index) + history_text(groups[index].history) +
            lines_and_fix_text(groups[index]);
  return text;
}

std::string chain_text(const Explanation& explanation, std::size_t lines_max) {
  return causes_text(explanation, lines_max) + stack_and_fix_text(explanation);
}

std::string explanation_text(const Explanation& explanation) {
  return fmt::format("{}{}Why {}:\n{}", parts_text(explanation), curve_text(explanation),
                     explanation.rule, chain_text(explanation));
}

}  // namespace faultline::reports
