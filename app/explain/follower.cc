#include "app/explain/follower.h"

#include <fmt/format.h>
#include <algorithm>
#include "app/explain/file_causes.h"
#include "app/records/text.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using Action = Step::Action;

// The causal chain has room for this many requests of a history, half of them from each end.
constexpr std::size_t witness_steps_max = 8;
constexpr std::size_t inputs_tried_max = 200;
constexpr std::size_t line_bytes_quoted = 160;

bool is_copy(const Step& step) { return step.action == Action::written || step.is_in_doubt(); }

/// Returns how often the record's write has taken effect, at least and at most.
std::pair<std::size_t, std::size_t> effects_in(const Steps& steps) {
  std::size_t certain = 0;
  std::size_t in_doubt = 0;
  bool has_changed = false;  // By a write that is not committed yet.
  for (const Step& step : steps) {
    if (step.action == Action::staged) has_changed = step.changes_data;
    if (step.action == Action::written && (std::exchange(has_changed, false) || step.changes_data))
      ++certain;
    if (step.is_in_doubt()) ++in_doubt;
  }
  return {certain, certain + in_doubt};
}

/// Returns whether a write was sent twice with the same values. If the values differ, the program
/// has computed them wrongly, and the repetition is not the cause.
bool repeats_a_call(const Steps& steps) {
  std::set<std::pair<std::string_view, std::string_view>> sent;
  return std::ranges::any_of(steps, [&](const Step& step) {
    if (!step.traits.has(Trait::call) || !(is_copy(step) || step.action == Action::staged))
      return false;
    const auto* call = static_cast<const ServerCall*>(step.request);
    return !is_commit(call->kind) && !sent.emplace(call->text, call->data).second;
  });
}

/// Marks the last two writes that may both have taken effect. A record may need several statements,
/// so two writes count only if they are the same.
void mark_copies(Steps& steps) {
  for (const bool accepts_doubt : {false, true}) {
    const auto counts = [&](const Step& step) {
      return accepts_doubt ? is_copy(step) : step.action == Action::written;
    };
    for (auto second = steps.rbegin(); second != steps.rend(); ++second) {
      const auto first = std::find_if(steps.begin(), second.base() - 1, [&](const Step& one) {
        return counts(one) && one.statement == second->statement &&
               (one.identity.empty() || one.identity != second->identity);
      });
      if (!counts(*second) || first == second.base() - 1) continue;
      first->traits.add(Trait::first_copy);
      second->traits.add(Trait::second_copy);
      return;
    }
  }
}

/// The baseline's write says something about a run only if the program has had the record there.
void add_writes(const Steps& run, const Steps& baseline, Explanation& found) {
  const auto is_write = [](const Step& step) {
    return step.request != nullptr && step.action >= Action::staged &&
           step.action <= Action::stored && step.action != Action::aborted;
  };
  const auto last = std::find_if(run.rbegin(), run.rend(), is_write);
  const auto usual = std::ranges::find_if(baseline, is_write);
  if (last != run.rend()) {
    found.last_write = *last;
  } else if (usual != baseline.end() && first_step(run, Action::received) != nullptr) {
    found.usual_write = *usual;
  }
}

bool commits_early(const Steps& steps) {
  const Step* commit = first_step(steps, Action::committed);
  const Step* written = last_step(steps, Action::written);
  return commit != nullptr && written != nullptr && commit->at < written->responded;
}

}  // namespace

struct RecordFollower::Histories {
  FollowedRecord followed;
  Steps run;
  Steps baseline;
  std::string missing_write{};  // If set, the record has been written, and lacks only this.

  bool is_traceable() const { return first_step(baseline, Action::written) != nullptr; }
  /// A record that was never received was not written either, whether or not a write would show.
  bool is_passed_over() const {
    return first_step(run, Action::received) == nullptr &&
           (first_step(run, Action::skipped) != nullptr ||
            first_step(run, Action::dropped) != nullptr);
  }

  /// A producer that is started again publishes the record again. That copy counts for its own
  /// confirmation, and does not explain why the first process has none.
  void narrow_to_confirming_process() {
    const Step* confirmed = first_step(run, Action::committed);
    const Step* written = first_step(run, Action::written);
    if (confirmed == nullptr || written == nullptr || !written->traits.has(Trait::publish) ||
        written->start <= confirmed->start)
      return;
    std::erase_if(run, [start = confirmed->start](const Step& step) { return step.start > start; });
  }

  /// A record may need several statements. The first one that is missing in the run is its write,
  /// and the others count as `stored`.
  void narrow_to_missing_write() {
    const auto is_missing = [this](const Step& usual) {
      return usual.action == Action::written && std::ranges::none_of(run, [&](const Step& other) {
               return other.action == usual.action && other.statement == usual.statement;
             });
    };
    const auto missing = std::ranges::find_if(baseline, is_missing);
    if (missing == baseline.end()) return;

    for (Steps* steps : {&run, &baseline}) {
      for (Step& step : *steps) {
        if (step.action == Action::written && step.statement != missing->statement)
          step.action = Action::stored;
      }
    }
  }
};

bool RecordFollower::is_exhausted() const {
  constexpr std::size_t entries_read_max = 10'000'000;
  constexpr std::size_t histories_max = 3000;
  std::size_t entries = 0;
  for (const auto* trace : {&run_, &baseline_}) {
    entries += trace->calls.size() + trace->input.size() + trace->output.size();
    for (const std::shared_ptr<ServerLog>& log : trace->logs) entries += log->request_count();
  }
  return histories_made_ > histories_max || histories_made_ * entries > entries_read_max;
}

RecordFollower::Histories RecordFollower::follow(const FollowedRecord& followed) const {
  ++histories_made_;
  const IoChannel& output = program_.output(followed.record.topic);
  return {followed, history_of(run_, followed, output, attribution_),
          history_of(baseline_, followed, output, attribution_)};
}

FollowedRecord RecordFollower::with_input(const OutputRecord& record) const {
  if (!record.inputs.empty()) return {record, record.inputs.back()};
  const FedRecord* source = run_.source_of(record);
  if (source == nullptr || source->inputs.empty()) return {record};
  return {record, source->inputs.back()};
}

Explanation RecordFollower::cause_of(Symptom symptom, Histories histories) const {
  const auto& [record, input] = histories.followed;
  const FedRecord* source = input_in(run_, histories.followed);
  const InputIds& ids = run_.identity.input_ids();
  CauseWords words{input && ids.has_id(*input) ? ids.id_of(*input) : quoted_bytes(record.id),
                   program_.output(record.topic).in_words()};
  std::string name = words.it;
  if (source != nullptr && source->has_offset()) {
    name = fmt::format("record {} of {}", source->receipt.position, source->receipt.queue);
    // The cause of a loss names the partition together with the commit.
    words.it = symptom == Symptom::loss ? fmt::format("record {}", source->receipt.position) : name;
  }
  if (!program_.confirms.empty()) words.output = "a broker";

  const Step* written = last_step(histories.baseline, Action::written);
  const bool needs_commit = written != nullptr && written->traits.has(Trait::call) &&
                            is_commit(static_cast<const ServerCall*>(written->request)->kind);
  words.missing = (needs_commit ? "the commit of the write of " : "it had written ") + words.it;
  if (needs_commit && is_sql(*static_cast<const ServerCall*>(written->request)->kind))
    words.missing = "the COMMIT of " + words.it;
  if (!histories.missing_write.empty())
    words.missing = fmt::format("its {} for {}", quoted_bytes(histories.missing_write), words.it);

  const bool is_traceable = histories.is_traceable();
  Explanation found{fmt::format(
      "the cause is not known, because even in the baseline no request shows the write of {} to {}",
      name, words.output)};
  if (program_.output(record.topic).is_command() &&
      first_step(histories.run, Action::written) != nullptr && symptom == Symptom::loss) {
    found.text =
        "the cause is not known, because no request shows where the command finds its records";
  } else if (is_traceable || histories.is_passed_over()) {
    found = find_cause(symptom, histories.run, histories.baseline, words).explanation;
  }
  if (symptom == Symptom::loss && input && found.fix == nullptr)
    found =
        loss_at_file(run_, baseline_, *input, histories.run, is_traceable, name).value_or(found);

  found.input = input;
  found.has_no_write = !is_traceable;
  // The write of a record has no part in where a later process begins.
  if (found.fix == nullptr || found.fix->mistake != Mistake::starts_at_end)
    add_writes(histories.run, histories.baseline, found);
  std::erase_if(histories.run, std::mem_fn(&Step::is_circumstance));
  for (std::size_t index = 0; index < histories.run.size(); ++index) {
    if (std::min(index, histories.run.size() - 1 - index) < witness_steps_max / 2 &&
        histories.run[index].request != nullptr)
      found.witness.push_back(histories.run[index].request);
  }
  if (!histories.run.empty() || !histories.baseline.empty())
    found.history = side_by_side(name, histories.baseline, histories.run);
  return found;
}

bool RecordFollower::has_early_commit_in_baseline() const {
  constexpr std::size_t records_max = 200;
  const auto is_early = [this](const OutputRecord& record) {
    return commits_early(
        history_of(baseline_, with_input(record), program_.output(record.topic), attribution_));
  };
  if (!has_early_commit_)
    has_early_commit_ = std::ranges::any_of(
        std::span(baseline_.output).first(std::min(baseline_.output.size(), records_max)),
        is_early);
  return *has_early_commit_;
}

Explanation RecordFollower::cause_of_loss(Histories histories) const {
  if (!program_.confirms.empty()) histories.narrow_to_confirming_process();
  histories.narrow_to_missing_write();
  add_outages(histories.run, run_, histories.baseline, baseline_);
  // An outage hides whether the program gave a write up, or had not begun it at its commit.
  if (first_step(histories.run, Action::outage) != nullptr && has_early_commit_in_baseline()) {
    for (Step& step : histories.baseline) step.traits.add(Trait::sometimes_early);
  }
  if (run_.disturbance.bad_input && is_only_fault_)
    histories.run.insert(histories.run.begin(),
                         {Action::bad_record, {}, 0, run_.disturbance.bad_text});

  // A client may send one record several times, so only the output of a topic tells their number.
  const Step* usual = first_step(histories.baseline, Action::written);
  const std::int64_t copies =
      usual != nullptr && !usual->traits.has(Trait::call)
          ? std::ranges::count(baseline_.output, histories.followed.record)
          : std::ranges::count(histories.baseline, Action::written, &Step::action);
  const bool is_partial =
      std::ranges::count(histories.run, Action::written, &Step::action) < copies;
  for (Step& step : histories.run) step.traits.add(Trait::partial, is_partial);
  return cause_of(Symptom::loss, std::move(histories));
}

Explanation RecordFollower::cause_of_duplicate(Histories histories) const {
  const OutputRecord& record = histories.followed.record;
  const auto is_its_input = [&](const FedRecord& fed) { return fed.inputs == record.inputs; };
  if (record.inputs.size() == 1 && std::ranges::count_if(run_.input, is_its_input) >
                                       std::ranges::count_if(baseline_.input, is_its_input))
    histories.run.insert(
        histories.run.begin(),
        {Action::repeated, {}, 0, run_.identity.input_ids().id_of(record.inputs.front())});
  mark_copies(histories.run);
  return cause_of(Symptom::duplicate, std::move(histories));
}

Explanation RecordFollower::explain_loss(const OutputRecord& record) const {
  const FollowedRecord followed = with_input(record);
  const IoChannel& output = program_.output(record.topic);
  if (!followed.input && (output.kind == IoChannel::Kind::server || output.is_command() ||
                          run_.identity.is_last_value()))
    return explain_wrong(record);

  if (record.inputs.size() < 2) return cause_of_loss(follow(followed));

  // A join writes after the last of its inputs. If the baseline commits that one only after the
  // write, the program waits for its output, and has merely held the others.
  std::vector<Histories> of_inputs;
  for (const std::size_t input :
       std::span(record.inputs).first(std::min(record.inputs.size(), inputs_tried_max)))
    of_inputs.push_back(follow({record, input}));
  const auto is_committed_early = [](const Histories& one) { return commits_early(one.baseline); };
  const auto held = std::ranges::find_if(of_inputs, is_committed_early);
  if (held == of_inputs.end() || std::ranges::all_of(of_inputs, is_committed_early))
    return cause_of_loss(follow(followed));

  for (Step& step : held->baseline) step.traits.add(Trait::held);
  return cause_of_loss(*held);
}

Explanation RecordFollower::explain_duplicate(const OutputRecord& record) const {
  const Histories histories = follow(with_input(record));
  return histories.is_traceable() || histories.followed.input ? cause_of_duplicate(histories)
                                                              : explain_wrong(record);
}

Explanation RecordFollower::explain_disorder(const OutputRecord& record) const {
  return cause_of(Symptom::disorder, follow(with_input(record)));
}

Explanation RecordFollower::explain_wrong(const OutputRecord& record,
                                          const OutputRecord* usual) const {
  std::vector<std::set<std::size_t>> groups = attribution_.inputs_like(record);
  groups.emplace(groups.begin(), record.inputs.begin(), record.inputs.end());
  bool is_any_traceable = false;
  std::size_t tried = 0;
  for (const std::set<std::size_t>& inputs : groups) {
    tried += inputs.size();
    if (tried > inputs_tried_max) break;
    if (std::optional<Explanation> found = explain_by_inputs(record, inputs, is_any_traceable))
      return *found;
  }

  for (const std::shared_ptr<ServerLog>& log : run_.logs) {
    const auto [earlier, steps] = log->steps_of_key(run_, baseline_, record);
    if (steps.empty()) continue;
    Explanation found = find_cause(Symptom::wrong_value, steps, earlier, {}).explanation;
    found.history = side_by_side("the key " + quoted_bytes(record.key), earlier, steps);
    return found;
  }

  if (std::optional<Explanation> found = explain_by_gap(record)) return *found;
  if (!record.inputs.empty()) {
    if (std::optional<Explanation> found = explain_by_follow_up(with_input(record))) return *found;
    Histories histories = follow(with_input(record));
    if (usual != nullptr) histories.baseline = follow(with_input(*usual)).baseline;
    return cause_of(Symptom::wrong_value, std::move(histories));
  }
  if (is_any_traceable) return {};
  return {fmt::format(
      "the cause is not known, because the writes to {} cannot be traced to their inputs",
      program_.output(record.topic).in_words())};
}

std::optional<Explanation> RecordFollower::explain_by_follow_up(
    const FollowedRecord& followed) const {
  const IoChannel& output = program_.output(followed.record.topic);
  if (output.kind != IoChannel::Kind::server) return std::nullopt;
  if (!with_follow_ups_) with_follow_ups_.emplace(attribution_).add_follow_ups(baseline_, run_);

  ++histories_made_;
  Histories histories{followed, history_of(run_, followed, output, *with_follow_ups_),
                      history_of(baseline_, followed, output, *with_follow_ups_)};
  // The causes of a process that has gone on would say that the record was never written.
  if (first_step(histories.run, Action::ended) == nullptr || !run_.outages.empty())
    return std::nullopt;
  if (effects_in(histories.run).second >= effects_in(histories.baseline).first) return std::nullopt;
  histories.narrow_to_missing_write();
  const std::string& statement = last_step(histories.baseline, Action::written)->statement;
  histories.missing_write = statement.substr(statement.find(' ') + 1);  // Without its server.
  return cause_of_loss(std::move(histories));
}

std::optional<Explanation> RecordFollower::explain_by_gap(const OutputRecord& total) const {
  if (!is_only_fault_ || !run_.identity.is_last_value() || !total.inputs.empty() ||
      !program_.output(total.topic).is_topic())
    return std::nullopt;

  // If the baseline has one value for each input of the key, they belong together in their order.
  std::vector<std::size_t> inputs;
  for (const auto& [input, key] : run_.identity.input_ids().keys) {
    if (key == total.key) inputs.push_back(input);
  }
  std::vector<OutputRecord> values;
  std::ranges::copy_if(baseline_.output, std::back_inserter(values), [&](const OutputRecord& one) {
    return one.topic == total.topic && one.key == total.key;
  });
  const auto gap = std::ranges::find_if(values, [this](const OutputRecord& value) {
    return std::ranges::count(run_.output, value) == 0;
  });
  if (values.size() != inputs.size() || gap == values.end()) return std::nullopt;

  // A later process may have written another value for that input, from a wrong state.
  Histories histories = follow({*gap, inputs[static_cast<std::size_t>(gap - values.begin())]});
  const Step* received = last_step(histories.run, Action::received);
  if (received == nullptr || received->start > 0 ||
      last_step(histories.run, Action::ended) == nullptr)
    return std::nullopt;
  return cause_of_loss(std::move(histories));
}

std::optional<Explanation> RecordFollower::explain_by_inputs(const OutputRecord& record,
                                                             const std::set<std::size_t>& inputs,
                                                             bool& is_any_traceable) const {
  // A missing write explains more than a repeated one, which may have been harmless.
  enum Evidence : std::uint8_t { missing, repeated, maybe_missing, maybe_repeated, none };
  std::optional<Histories> best;
  Evidence strongest = none;

  for (const std::size_t input : inputs) {
    Histories histories = follow({record, input});
    // The sends to a topic are found by the record, and so are not those of this input.
    const bool is_traceable = histories.is_traceable() && !program_.output(record.topic).is_topic();
    is_any_traceable = is_any_traceable || is_traceable;

    const std::size_t usual = effects_in(histories.baseline).first;
    const auto [least, most] = effects_in(histories.run);
    Evidence evidence = none;
    if (is_traceable && most > usual && repeats_a_call(histories.run))
      evidence = least > usual ? repeated : maybe_repeated;
    if (is_traceable && least < usual) evidence = most < usual ? missing : maybe_missing;
    if (histories.is_passed_over()) evidence = missing;
    if (evidence >= strongest) continue;
    strongest = evidence;
    best = std::move(histories);
  }

  if (!best) return std::nullopt;
  return strongest == repeated || strongest == maybe_repeated ? cause_of_duplicate(*best)
                                                              : cause_of_loss(*best);
}

Explanation explain_stall(const AppTrace& seen, bool is_blocked) {
  Steps steps = history_of_stall(seen, seen.last_progress);
  const std::optional<std::size_t> bad = seen.disturbance.bad_input;
  if (is_blocked && bad) {
    // The history of that input shows which server has it.
    Steps of_input;
    for (const std::shared_ptr<ServerLog>& log : seen.logs)
      log->add_steps(seen, {{}, bad}, input_in(seen, {{}, bad}), of_input);
    const Step* received = first_step(of_input, Action::received);
    const auto refused = std::ranges::find_if(seen.calls, [&](const ServerCall& call) {
      return std::ranges::count(call.failed_inputs, *bad) > 0;
    });
    steps.insert(steps.begin(), {.action = Action::bad_record,
                                 .request = refused != seen.calls.end() ? &*refused : nullptr,
                                 .kind = received != nullptr ? received->kind : nullptr});
  }

  const ProgramStart& last = seen.starts.back();
  const bool restarts =
      std::ranges::count(steps, Action::started, &Step::action) > 2 && !last.ended;
  const std::size_t shown = seen.starts.size() - (restarts ? 2 : 1);
  Explanation found = find_cause(is_blocked ? Symptom::blocked : Symptom::stall, steps, {},
                                 {.last_line = last_line_of(seen.starts[shown])})
                          .explanation;

  // If the last thing that a process did for any record was a write that failed, it stopped there.
  const auto call =
      std::find_if(seen.calls.rbegin(), seen.calls.rend(), [&](const ServerCall& one) {
        return one.start == shown && !one.inputs.empty() && one.kind != nullptr &&
               one.kind != &request_kinds::delivery;
      });
  if (found.decisive == nullptr && call != seen.calls.rend() && call->is_write() &&
      (!call->responded || !call->error.empty())) {
    found.input = call->inputs.front();
    found.last_write = Step{.action = Action::failed,
                            .traits = Traits().add(Trait::one_way, call->is_one_way),
                            .request = &*call};
  }
  return found;
}

std::string last_line_of(const ProgramStart& start) {
  const auto last =
      std::find_if(start.last_lines.rbegin(), start.last_lines.rend(),
                   [](const std::string& line) { return !without_blanks(line).empty(); });
  return last == start.last_lines.rend()
             ? ""
             : "; its last line is " + quoted_bytes(*last, line_bytes_quoted);
}

}  // namespace faultline::harness
