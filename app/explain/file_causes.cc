#include "app/explain/file_causes.h"

#include <fmt/format.h>
#include <algorithm>

#include "app/explain/causes.h"
#include "app/explain/history.h"
#include "app/records/text.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

std::string file_of(const FileCall& call) { return quoted_bytes(call.path, 200); }

struct FileWords {
  std::string_view noun, verb, past;
};

FileWords words_of_call(const FileCall& call) {
  using request_kinds::of_files;
  static constexpr FileWords all[std::size(of_files)] = {
      {"removal of", "remove", "removed"},
      {"rename to", "rename a file to", "renamed a file to"},
      {"truncation of", "truncate", "truncated"},
      {"write to", "write to", "wrote to"},
      {"creation of", "create", "created"},
      {"sync of", "sync", "synced"}};
  return all[std::ranges::find(of_files, call.kind) - of_files];
}

std::string name_of_call(const FileCall& call) {
  return fmt::format("its {} {}", words_of_call(call).noun, file_of(call));
}

/// The last kill that has come during a call on a file.
class KillAtFile {
 public:
  explicit KillAtFile(const AppTrace& run) {
    for (auto call = run.file_calls.rbegin(); call != run.file_calls.rend(); ++call) {
      const bool is_interrupted =
          !call->has_returned && run.starts[call->start].ended.value_or(no_deadline) < run.ended;
      if (calls.empty() ? is_interrupted : call->start == calls.front()->start)
        calls.push_back(&*call);
    }
  }

  /// For a process that was killed elsewhere.
  KillAtFile(const FileTrace& files, std::size_t start) {
    for (auto call = files.file_calls.rbegin(); call != files.file_calls.rend(); ++call) {
      if (call->start == start) calls.push_back(&*call);
    }
  }

  /// Returns nullptr if the process has changed nothing.
  const FileCall* last_change() const {
    const auto found = std::ranges::find_if(calls, [](const FileCall* call) {
      return call->has_taken_effect && call->kind != &request_kinds::file_sync;
    });
    return found != calls.end() ? *found : nullptr;
  }

  bool has_emptied_file() const {
    const FileCall* last = last_change();
    return last != nullptr && last->kind == &request_kinds::file_truncation && last->size == 0;
  }

  std::string text() const {
    if (has_emptied_file())
      return "was killed after " + name_of_call(*last_change()) + ", which left that file empty";
    const FileCall& call = *calls.front();
    return (call.has_taken_effect ? "was killed after " : "was killed before ") +
           name_of_call(call);
  }

  Explanation as_mistake(Mistake mistake, const std::string& consequence) const {
    return {.text = "it " + text() + consequence,
            .fix = &*std::ranges::find(general_fixes(), mistake, &Fix::mistake),
            .decisive = last_change()};
  }

  std::vector<const FileCall*> calls;  // Those of its process, the last one first.
};

/// Returns whether a later record of the input's partition was there at `end`, and was written only
/// after it. The next process has then begun between the two, and not at the partition's end.
bool has_resumed_past(std::size_t input, Time end, const InputTrace& fed, const OutputTrace& out) {
  std::set<std::vector<std::size_t>> written_later;
  for (const WrittenRecord& record : out.written) {
    if (record.at <= end) continue;
    for (const checkers::OutputRecord& one : out.identity.of_record(record))
      written_later.insert(one.inputs);
  }
  const auto own = std::ranges::find(fed.input, std::vector{input}, &FedRecord::inputs);
  return std::any_of(own, fed.input.end(), [&](const FedRecord& later) {
    return later.receipt.queue == own->receipt.queue && later.written < end &&
           written_later.contains(later.inputs);
  });
}

}  // namespace

LoggedRequest logged(TraceView<const ProcessTrace, const OutputTrace> seen, const FileCall& call) {
  const FileWords words = words_of_call(call);
  std::string text(call.has_taken_effect ? words.past : words.verb);
  if (!call.has_taken_effect) text.insert(0, call.has_returned ? "failed to " : "was about to ");
  text += " " + file_of(call);
  if (call.size > 0) text += fmt::format(" ({} B)", call.size);
  if (call.inputs.size() == 1)
    text += " for " + seen.outputs().identity.input_ids().id_of(call.inputs[0]);

  const Time at = call.before.at;
  return {&call,
          call.kind,
          call.fingerprint,
          name_of_call(call),
          call.has_returned ? std::optional(call.after.at) : std::nullopt,
          "",
          {.lane = seen.processes().starts[call.start].node,
           .begin = at,
           .end = at,
           .text = text,
           .outcome = call.has_taken_effect ? checkers::Outcome::ok : checkers::Outcome::indefinite,
           .writes = true,
           .gist = std::string(words.verb.substr(0, words.verb.find(' ')))}};
}

std::optional<Explanation> loss_at_file(const AppTrace& run, const AppTrace& baseline,
                                        std::size_t input, const Steps& steps, bool is_traceable,
                                        const std::string& name) {
  KillAtFile kill(run);
  const Step* end = last_step(steps, Step::Action::ended);
  const bool is_killed_elsewhere = kill.calls.empty() && !run.file_calls.empty() &&
                                   end != nullptr && !run.starts[end->start].exit;
  if (is_killed_elsewhere && has_resumed_past(input, end->at, run, run))
    kill = KillAtFile(run, end->start);
  const FileCall* last = kill.last_change();
  if (last == nullptr) return std::nullopt;
  const auto has_it = [&](const FileCall& call) {
    return call.has_taken_effect && std::ranges::count(call.inputs, input) > 0;
  };

  if (kill.has_emptied_file()) {
    // That file must have been the record's only home.
    const auto is_elsewhere = [&](const FileCall& call) {
      return has_it(call) && call.path != last->path;
    };
    const auto written = std::find_if(run.file_calls.rbegin(), run.file_calls.rend(), has_it);
    if (is_traceable || std::ranges::any_of(baseline.file_calls, is_elsewhere) ||
        written == run.file_calls.rend() || written->before.at > last->before.at)
      return std::nullopt;
    return kill.as_mistake(Mistake::rewrite_in_place, ". It had written " + name + " there");
  }

  // Neither a commit, a reset of the offset nor another server may explain the new position.
  const Step* received = last_step(steps, Step::Action::received);
  if (received == nullptr || !received->traits.has(Trait::offset) ||
      received->start != last->start || received->at > last->before.at)
    return std::nullopt;
  const auto is_neutral = [&](const Step& step) {
    return step.action == Step::Action::received || step.action == Step::Action::ended ||
           step.outcome == Step::Outcome::not_sent ||
           (step.action == Step::Action::committed && step.start > last->start);
  };
  const auto may_store_position = [&](const ServerCall& call) {
    return call.is_write() && call.inputs.empty() && call.sent > received->at;
  };
  const bool is_unwritten = (is_traceable || std::ranges::any_of(baseline.file_calls, has_it)) &&
                            std::ranges::none_of(run.file_calls, has_it);
  if (!is_unwritten || !std::ranges::all_of(steps, is_neutral) ||
      std::ranges::any_of(run.calls, may_store_position))
    return std::nullopt;
  return kill.as_mistake(Mistake::early_position, ". It had neither written nor committed " + name +
                                                      ", and never fetched it again");
}

Explanation with_kill_at_file(Explanation explanation, const AppTrace& run) {
  constexpr std::size_t calls_shown = 3;
  const KillAtFile kill(run);
  if (kill.calls.empty()) return explanation;
  for (const FileCall* call : std::span(kill.calls).first(std::min(kill.calls.size(), calls_shown)))
    explanation.witness.push_back(call);
  if (explanation.fix != nullptr) return explanation;

  if (explanation.text.empty()) explanation.text = "the cause is not known";
  explanation.text += ". It " + kill.text();
  explanation.decisive = kill.calls.front();
  return explanation;
}

}  // namespace faultline::harness
