#include "app/explain/causes.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>
#include "app/explain/history.h"
#include "base/check.h"
#include "base/text.h"
#include "harness/faults/words.h"
#include "reports/explanation_text.h"

namespace faultline::harness {
namespace {

using Action = Step::Action;

// These have the order of their enums.
constexpr std::string_view action_names =
    "received skipped committed returned dropped staged written failed aborted stored read_back "
    "marked ended outage declared restarted disconnected bad_record repeated violated started "
    "unsubscribed abandoned evicted left refused unread";
constexpr std::string_view trait_names =
    "last final unseen unawaited partial held first_copy second_copy of_input request offset "
    "queued locked forgotten by_position by_script from_end reassigned new_group at_limit "
    "exclusive holding reclaims renamed untouched requeued closing at_rebalance overtaken on_timer "
    "sometimes_early cumulative blind call printed publish one_way buffered unreplicated transient "
    "item "
    "deduplicated anonymous new_session transactional with_input unfenced other_value of_record "
    "finished cut_short";
static_assert(std::ranges::count(action_names, ' ') == static_cast<int>(Action::unread));
static_assert(std::ranges::count(trait_names, ' ') + 1 == static_cast<int>(Trait::count));

template <class Enum>
Enum value_named(std::string_view name, std::string_view names) {
  const std::vector<std::string_view> all = list_items(names, " ");
  const auto found = std::ranges::find(all, name);
  ENSURE(found != all.end());
  return static_cast<Enum>(found - all.begin());
}

/// One word of a pattern.
struct Wanted {
  std::optional<Action> action;  // Unset for "any".
  Traits with;
  Traits without;
  std::string marks;  // Any of "!=~*".

  bool has(char mark) const { return marks.find(mark) != std::string::npos; }
  bool fits(const Step& step) const {
    return action.value_or(step.action) == step.action && step.traits.has_all(with) &&
           !step.traits.has_any(without);
  }
};

std::vector<Wanted> parse_pattern(std::string_view pattern) {
  static const RE2 head(R"(\s*([!=~]*)(\w+))");
  static const RE2 trait(R"(([+-])(\w+))");
  std::vector<Wanted> all;
  re2::StringPiece rest(pattern.data(), pattern.size());
  for (std::string marks, name; RE2::Consume(&rest, head, &marks, &name);) {
    Wanted& wanted = all.emplace_back(Wanted{{}, {}, {}, marks});
    if (name != "any") wanted.action = value_named<Action>(name, action_names);
    while (RE2::Consume(&rest, trait, &marks, &name))
      (marks == "+" ? wanted.with : wanted.without).add(value_named<Trait>(name, trait_names));
    if (RE2::Consume(&rest, "\\*")) wanted.marks += '*';
  }
  ENSURE(RE2::FullMatch(rest, " *"));
  return all;
}

/// Each wrong record is matched against the same rows, so these are parsed only once.
const std::vector<Wanted>& parsed_once(std::string_view pattern_of_row) {
  static const auto all = [] {
    std::map<std::string_view, std::vector<Wanted>> made;
    for (const CauseRow& row : cause_table()) {
      const std::size_t slash = row.pattern.find('/');
      for (const std::string_view part :
           {row.pattern.substr(0, slash), row.pattern.substr(slash + 1)})
        made[part] = parse_pattern(part);
    }
    return made;
  }();
  return all.at(pattern_of_row);
}

/// Finds the earliest steps that fit a pattern.
class Matcher {
 public:
  Matcher(std::string_view pattern, const Steps& steps)
      : wanted_(parsed_once(pattern)), steps_(steps) {}

  bool match() { return match_from(0, 0, nullptr); }

  std::vector<std::pair<const Wanted*, const Step*>> matched;

 private:
  bool match_from(std::size_t word, std::size_t first, const Step* previous) {
    if (!tried_.emplace(word, first).second) return false;
    const std::size_t first_absent = word;
    while (word < wanted_.size() && wanted_[word].has('!')) ++word;
    const auto fits = [&](const Wanted& one, const Step& step) {
      return one.fits(step) && (!one.has('=') || step.start == previous->start);
    };

    for (std::size_t index = first; index < steps_.size(); ++index) {
      const Step& step = steps_[index];
      if (word < wanted_.size() && fits(wanted_[word], step)) {
        matched.emplace_back(&wanted_[word], &step);
        if (match_from(word + 1, index + 1, &step)) return true;
        matched.pop_back();
      }
      for (std::size_t absent = first_absent; absent < word; ++absent) {
        if (fits(wanted_[absent], step)) return false;
      }
    }
    return word == wanted_.size();
  }

  const std::vector<Wanted>& wanted_;
  const Steps& steps_;
  std::set<std::pair<std::size_t, std::size_t>> tried_;
};

/// Sets the traits that follow from the order of the steps.
void add_traits(Steps& steps) {
  bool is_final = true;
  std::set<Action> later;
  std::map<std::size_t, Time> next_commit;  // Of each process.
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    const auto commit = next_commit.find(step->start);
    const bool is_answered =
        step->outcome == Step::Outcome::succeeded || step->outcome == Step::Outcome::refused;
    step->traits.add(Trait::final, is_final)
        .add(Trait::last, later.insert(step->action).second)
        .add(Trait::unseen, step->outcome != Step::Outcome::succeeded)
        .add(Trait::unawaited,
             !is_answered || (commit != next_commit.end() && step->responded > commit->second));
    if (step->action == Action::committed) next_commit[step->start] = step->at;
    if (step->action == Action::received) is_final = false;
  }
}

/// The fix of the output's server comes first, because it knows best how to write there.
const Fix* fix_for(Mistake mistake, const Steps& run, const Steps& baseline) {
  Traits shown;
  for (const Step& step : run) shown.add(step.traits);
  const auto fix_among = [&](std::span<const Fix> fixes, Fix::Side other_side) {
    const auto found = std::ranges::find_if(fixes, [&](const Fix& fix) {
      return fix.mistake == mistake && fix.side != other_side && shown.has_all(fix.needs);
    });
    return found == fixes.end() ? nullptr : &*found;
  };

  for (const bool is_output : {true, false}) {
    for (const Steps* steps : {&run, &baseline}) {
      for (const Step& step : *steps) {
        const bool is_write = step.action >= Action::staged && step.action <= Action::failed;
        const bool is_elsewhere = step.action >= Action::stored && step.action <= Action::marked;
        if (step.kind == nullptr || is_write != is_output || is_elsewhere) continue;
        if (const Fix* fix =
                fix_among(step.kind->fixes, is_output ? Fix::Side::input : Fix::Side::output))
          return fix;
      }
    }
  }
  return fix_among(general_fixes(), Fix::Side::output);
}

std::string replaced(std::string text, const std::map<std::string, std::string>& words) {
  for (std::size_t open = text.find('{'); open != std::string::npos; open = text.find('{', open)) {
    const auto word = words.find(text.substr(open + 1, text.find('}', open) - open - 1));
    if (word != words.end()) text.replace(open, word->first.size() + 2, word->second);
    open += word != words.end() ? word->second.size() : 1;
  }
  return text;
}

/// Returns what the run shows of why a process that went on did not write the record.
std::string obstacle_in(const Steps& run) {
  if (const Step* failed = last_step(run, Action::failed))
    return " (its last attempt: " + one_line(failed->text, 200) + ")";
  const Step* outage = last_step(run, Action::outage);
  return outage != nullptr ? " (meanwhile " + outage->text + ")" : "";
}

std::string sentence_of(const CauseRow& row, const Matcher& matcher, const Steps& run,
                        const CauseWords& given, const std::string& rest) {
  std::map<std::string, std::string> words{{"it", given.it},
                                           {"output", given.output},
                                           {"missing", given.missing},
                                           {"last_line", given.last_line},
                                           {"rest", rest}};
  for (std::size_t index = 0; index < matcher.matched.size(); ++index) {
    const auto [wanted, step] = matcher.matched[index];
    const std::string number = std::to_string(index);
    words[number] = replaced(step->phrase.empty() ? step->text : step->phrase, {{"it", given.it}});
    words["s" + number] = step->server.empty() ? "the cluster" : step->server;
    words["n" + number] = counted(
        std::ranges::count_if(run, [&](const Step& one) { return wanted->fits(one); }), "time");

    const auto end = std::ranges::find_if(run, [&](const Step& one) {
      return one.action == Action::ended && one.start == step->start;
    });
    // After a write to another place, the sentence has to say which write is missing.
    const std::string missing =
        step->action == Action::stored ? "it had written it to " + given.output : given.missing;
    words["fate"] = end != run.end() ? end->text + " before " + missing
                                     : fmt::format("never wrote {} to {}{}", given.it, given.output,
                                                   obstacle_in(run));
  }
  return replaced(std::string(row.text), words);
}

/// Returns what can be said without a row.
std::string first_difference_in(const Steps& run, const Steps& baseline, const CauseWords& words) {
  const reports::RecordHistory both = side_by_side("", baseline, run);
  const auto step_in = [&](const std::vector<std::string>& texts) {
    return both.first_difference < texts.size()
               ? '"' + one_line(texts[both.first_difference], 100) + '"'
               : "nothing";
  };
  std::string own = step_in(both.run);
  if (own == step_in(both.baseline)) {
    const std::string rest = reports::hidden_difference(both);
    if (rest.empty()) return {};
    own = '"' + one_line(rest, 100) + '"';
  }
  return fmt::format(
      "the cause is not known. The first step of {} that differs is {} in this run, and {} in the "
      "baseline",
      words.it, own, step_in(both.baseline));
}

FoundCause first_match(std::span<const CauseRow> rows, Symptom symptom, const Steps& run,
                       const Steps& baseline, const CauseWords& words) {
  for (const CauseRow& row : rows) {
    const std::size_t slash = std::min(row.pattern.find('/'), row.pattern.size());
    if (row.symptom != symptom) continue;
    Matcher matcher(row.pattern.substr(0, slash), run);
    if (!matcher.match() ||
        (slash < row.pattern.size() && !Matcher(row.pattern.substr(slash + 1), baseline).match()))
      continue;

    Explanation found{.row = row.name};
    if (row.mistake == Mistake::of_library) {
      found.fix = matcher.matched.front().second->fix;
    } else if (row.mistake != Mistake::none) {
      found.fix = fix_for(row.mistake, run, baseline);
    }
    if (found.fix == nullptr && row.mistake != Mistake::none) continue;

    std::string rest;
    if (row.text.starts_with("{rest}")) {
      Steps others = run;
      std::erase_if(others, [](const Step& step) { return step.action == Action::bad_record; });
      rest = first_match(rows, symptom == Symptom::blocked ? Symptom::stall : symptom, others,
                         baseline, words)
                 .explanation.text;
      if (rest.empty()) rest = "it never wrote " + words.it;
    }
    found.text = sentence_of(row, matcher, run, words, rest);
    for (const auto& [wanted, step] : matcher.matched) {
      if (step->request != nullptr) found.witness.push_back(step->request);
      // No thread waits for a request without a response, so a stack trace would show another line.
      if (wanted->has('*') && !step->traits.has(Trait::one_way)) found.decisive = step->request;
    }
    return {&row, std::move(found)};
  }

  if (symptom == Symptom::blocked) return first_match(rows, Symptom::stall, run, baseline, words);
  if (symptom == Symptom::stall)
    return {nullptr, {"it is running, but has stopped working" + words.last_line}};
  return {nullptr, {first_difference_in(run, baseline, words)}};
}

}  // namespace

FoundCause find_cause(Symptom symptom, Steps run, Steps baseline, const CauseWords& words) {
  add_traits(run);
  add_traits(baseline);
  return first_match(cause_table(), symptom, run, baseline, words);
}

Steps steps_in(std::string_view pattern) {
  Steps steps;
  std::size_t start = 0;
  for (const Wanted& wanted : parse_pattern(pattern)) {
    if (wanted.has('~')) ++start;
    steps.push_back({.action = wanted.action.value(),
                     .at = Time{} + 1s * steps.size(),
                     .start = start,
                     .traits = wanted.with});
  }
  return steps;
}

}  // namespace faultline::harness
