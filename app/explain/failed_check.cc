#include "app/explain/failed_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/explain/entity_flow.h"
#include "app/records/text.h"
#include "base/text.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

constexpr std::size_t violation_bytes_shown = 200;
constexpr std::size_t candidates_max = 20;

struct Entity {
  EntityIds ids;
  Flow flow;
};

/// Returns the first step of a service that has had a problem which the baseline does not have. A
/// kill leaves many requests without a response, so one that has taken effect is preferred.
const FlowStep* most_affected(const Flow& flow, const SystemSteps& baseline) {
  std::set<std::string> usual;
  for (const FlowStep* step : baseline.all()) usual.insert(step->name() + step->problem());

  const auto rank = [&](const FlowStep* step) {
    const Transfer& one = step->transfer;
    if (step->is_of_client || step->problem().empty() ||
        usual.contains(step->name() + step->problem()))
      return 0;
    if (step->held > Duration{}) return 4;
    if (one.has_taken_effect || !one.has_left) return 3;
    return one.error.empty() ? 1 : 2;
  };
  const auto found = std::ranges::max_element(flow, {}, rank);
  return found != flow.end() && rank(*found) > 0 ? *found : nullptr;
}

/// Returns the id of the step, or of its transaction, that has the fewest steps.
EntityIds narrowest_id_of(const FlowStep& step, const SystemSteps& steps) {
  std::string content = step.transfer.content;
  for (const FlowStep* other : steps.all()) {
    if (other->commit == &step) content += " " + other->transfer.content;
  }
  EntityIds ids = steps.ids_in(content);
  if (ids.empty()) return ids;
  // A time or a trace id may be in a single step.
  return {std::ranges::min(ids, {}, [&](const std::string& id) {
    const Flow flow = steps.flow_of({id});
    return std::pair(std::ranges::none_of(flow, &FlowStep::is_of_client), flow.size());
  })};
}

/// Returns an entity that begins as `bad` does, and that none of these violations names.
std::optional<Entity> another_like(const Entity& bad, const SystemSteps& steps,
                                   std::span<const std::string> violations) {
  std::size_t tried = 0;
  for (const FlowStep* step : steps.all()) {
    if (step->name() != bad.flow.front()->name() || !step->problem().empty()) continue;
    if (++tried > candidates_max) break;
    for (const std::string& id : steps.ids_in(step->transfer.content)) {
      const auto names_it = [&](const std::string& row) {
        return in_lower_case(row).find(id) != std::string::npos;
      };
      if (id.size() == bad.ids.front().size() && std::ranges::none_of(violations, names_it))
        return Entity{{id}, steps.flow_of({id})};
    }
  }
  return std::nullopt;
}

/// Names the last two writes of one service that have taken effect in the other order.
std::string swapped_writes(const Flow& bad, const Flow& good) {
  const auto first_writes = [](const Flow& flow) {
    Flow writes;
    for (const FlowStep* one : flow) {
      if (one->transfer.purpose == Purpose::write && one->transfer.has_taken_effect &&
          std::ranges::count(writes, one->name(), &FlowStep::name) == 0)
        writes.push_back(one);
    }
    return writes;
  };
  const Flow own = first_writes(bad);
  const Flow usual = first_writes(good);
  const auto place = [&](const FlowStep* one) {
    return std::ranges::find(usual, one->name(), &FlowStep::name);
  };

  std::string text;
  for (auto later = own.begin(); later != own.end(); ++later) {
    for (const FlowStep* earlier : std::span(own.begin(), later)) {
      if (earlier->transfer.node == (*later)->transfer.node && place(earlier) != usual.end() &&
          place(*later) < place(earlier))
        text = fmt::format("has {} before '{}'", earlier->name(), (*later)->transfer.label);
    }
  }
  return text;
}

/// Names the first step that only the good entity has, and the first that the bad one has more
/// often.
std::string difference_of_flows(const Flow& bad, const Flow& good, const std::string& id) {
  const auto count = [](const Flow& flow, const FlowStep* like) {
    return std::ranges::count_if(flow, [&](const FlowStep* one) {
      const Transfer& own = one->transfer;
      return one->name() == like->name() && own.purpose != Purpose::lookup && !one->is_of_client &&
             own.has_taken_effect;
    });
  };
  const auto missing =
      std::ranges::find_if(good,
                           [&](const FlowStep* one) {  // A request that has had a problem is marked
                                                       // as such, and may still have taken effect.
                             const auto is_unknown = [&](const FlowStep* own) {
                               return own->name() == one->name() && !own->problem().empty();
                             };
                             return count(good, one) > 0 && count(bad, one) == 0 &&
                                    std::ranges::none_of(bad, is_unknown);
                           });
  const auto extra = std::ranges::find_if(
      bad, [&](const FlowStep* one) { return count(bad, one) > count(good, one); });

  std::vector<std::string> parts;
  if (missing != good.end()) parts.push_back("lacks a successful " + (*missing)->name());
  // A further step with a short number may well belong to something else.
  if (!is_distinctive(id)) return parts.empty() ? "" : parts.front();
  if (extra != bad.end())
    parts.push_back(count(good, *extra) == 0
                        ? "has a successful " + (*extra)->name()
                        : fmt::format("has {} successful {} instead of {}", count(bad, *extra),
                                      (*extra)->name(), count(good, *extra)));
  return parts.empty() ? swapped_writes(bad, good) : listed(parts);
}

/// Returns the last step of the flow that a process has made before its end, and that process.
std::pair<const FlowStep*, const ProgramStart*> last_step_before_end(
    const Flow& flow, std::span<const TracedApp> applications) {
  for (const TracedApp& application : applications) {
    for (const ProgramStart& start : application.trace.starts) {
      const auto last = std::ranges::find_if(flow.rbegin(), flow.rend(), [&](const FlowStep* one) {
        return one->transfer.node == start.node && start.began <= one->at() &&
               one->at() <= start.ended;
      });
      if (last != flow.rend()) return {*last, &start};
    }
  }
  return {};
}

std::string problem_text(const FlowStep& step, const Flow& flow) {
  const Transfer& own = step.transfer;
  if (step.held > Duration{}) {
    Flow passing;
    std::ranges::copy_if(flow, std::back_inserter(passing), [&](const FlowStep* one) {
      return one->transfer.sent > step.at() - step.held && one->at() < step.at() &&
             one->transfer.has_taken_effect && one->transfer.purpose == Purpose::write;
    });
    const auto nearest = std::ranges::max_element(passing, {}, [&](const FlowStep* one) {
      return std::tuple(one->name() == step.name(), one->transfer.server == own.server,
                        one->transfer.node == own.node);
    });
    return fmt::format("{} arrived {} late{}", step.name(), in_seconds(step.held),
                       nearest != passing.end() ? ", after a later " + (*nearest)->name() : "");
  }
  if (own.purpose == Purpose::fetch || !own.has_left) {
    if (own.error.empty()) return step.name() + " was " + step.problem();
  }
  return fmt::format("{} {}got {}", step.name(),
                     own.has_taken_effect ? "was carried out, but " : "",
                     own.error.empty() ? "no response" : own.error);
}

}  // namespace

std::string violation_text(const std::string& check, const SystemTrace& trace) {
  const CheckResult& result = trace.checks.at(check);
  const std::string row = quoted_bytes(one_line(result.violations.front(), violation_bytes_shown),
                                       2 * violation_bytes_shown);
  const std::string rows =
      result.violations.size() == 1
          ? "the violation " + row
          : fmt::format("{} violations, such as {}", result.violations.size(), row);
  if (result.is_final) return fmt::format("'{}' had {}", check, rows);

  const Duration waited = trace.skipped.between(*trace.input_ended, result.at);
  return fmt::format(
      "'{2}' still had {3} after {0}{1}",
      waited < 2min ? fmt::format("{} s", waited / 1s) : fmt::format("{} min", waited / 1min),
      trace.has_settled ? " of waiting" : " in which the system never became quiet", check, rows);
}

Explanation explain_check(const std::string& check, std::span<const TracedApp> applications) {
  std::vector<const AppTrace*> traces;
  std::vector<const AppTrace*> baselines;
  for (const auto& [trace, expectation] : applications) {
    traces.push_back(&trace);
    baselines.push_back(expectation.baseline);
  }
  const SystemSteps run(traces);
  const SystemSteps baseline(baselines);
  const std::vector<std::string>& violations = traces.front()->system->checks.at(check).violations;

  // Of several rows, that of the entity which has met the fault says the most.
  const FlowStep* hit = most_affected(run.all(), baseline);
  EntityIds ids;
  for (const std::string& row :
       std::span(violations).first(std::min(violations.size(), candidates_max))) {
    const EntityIds own = run.ids_in(row);
    const bool was_hit = std::ranges::count(run.flow_of(own), hit) > 0;
    if (ids.empty() || was_hit) ids = own;
    if (was_hit) break;
  }
  const bool is_named = !ids.empty();
  if (!is_named && hit != nullptr) ids = narrowest_id_of(*hit, run);
  const Entity bad{ids, run.flow_of(ids)};
  if (bad.flow.empty() && hit != nullptr)
    return {
        .text = "no request has an id of that row. In this run, " + problem_text(*hit, run.all()),
        .witness = {hit->transfer.request},
        .decisive = hit->transfer.request};
  if (bad.flow.empty()) return {"the cause is not known, because no request has an id of that row"};

  Explanation explanation;
  explanation.sequences.push_back(run.sequence_of(
      fmt::format("The steps with {}, {}", listed(ids),
                  is_named ? "from a violation" : "which has met the fault. The row has no id"),
      bad.flow, ids));
  std::vector<std::string> sentences;
  const auto [last, start] = last_step_before_end(bad.flow, applications);
  if (const FlowStep* step = most_affected(bad.flow, baseline)) {
    sentences.push_back(problem_text(*step, bad.flow));
    if (start != nullptr && start->node == step->transfer.node &&
        start->ended >= step->transfer.sent && !step->transfer.responded)
      sentences.back() += fmt::format(", and {} {}", start->node, how_it_ended(*start));
    explanation.witness = {explanation.decisive = step->transfer.request};
  } else if (last != nullptr) {
    sentences.push_back(
        fmt::format("{} {} after '{}'", start->node, how_it_ended(*start), last->transfer.label));
    explanation.witness = {explanation.decisive = last->transfer.request};
  }

  const bool has_good_baseline = !baselines.front()->system->has_violation();
  const SystemSteps& reference = has_good_baseline ? baseline : run;
  std::optional<Entity> good = Entity{ids, has_good_baseline ? baseline.flow_of(ids) : Flow()};
  if (good->flow.empty())
    good = has_good_baseline || is_named ? another_like(bad, reference, violations) : std::nullopt;
  if (good) {
    const std::string other =
        listed(good->ids) + (has_good_baseline ? " in the baseline" : " in this run");
    explanation.sequences.push_back(reference.sequence_of(
        "The steps with " + other + ", which ended well", good->flow, good->ids));
    const std::string difference = good->ids.size() == ids.size()
                                       ? difference_of_flows(bad.flow, good->flow, ids.front())
                                       : "";
    if (!difference.empty())
      sentences.push_back(
          fmt::format("unlike {}, it {}", good->ids == ids ? "the baseline" : other, difference));
  }
  explanation.text = sentences.empty() ? "the cause is not known"
                                       : fmt::format("in the flow of {}, {}", listed(ids),
                                                     fmt::join(sentences, "; "));
  return explanation;
}

}  // namespace faultline::harness
