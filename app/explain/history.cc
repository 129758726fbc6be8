#include "app/explain/history.h"

#include <fmt/format.h>
#include <algorithm>
#include "app/explain/call_steps.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

using Action = Step::Action;

/// Steps of one instant keep their order.
void sort_by_time(Steps& steps) {
  std::multimap<Time, Step> by_time;
  for (Step& step : steps) by_time.emplace(step.at, std::move(step));
  steps.clear();
  for (auto& [at, step] : by_time) steps.push_back(std::move(step));
}

// A printed line does not show its process, which is the last one that has received the input.
void add_printed_lines(TraceView<const ProcessTrace, const OutputTrace> trace,
                       const checkers::OutputRecord& record, Steps& steps) {
  for (std::size_t index = 0; record.topic.empty() && index < trace.outputs().output.size();
       ++index) {
    if (trace.outputs().output[index] != record) continue;
    const Time at = trace.outputs().output_times[index];
    Step printed{Action::written,
                 at,
                 trace.processes().start_at(at),
                 "printed it",
                 "",
                 {Trait::printed},
                 {},
                 at};
    for (const Step& step : steps) {
      if (step.action == Action::received && step.at <= at) printed.start = step.start;
    }
    // A request of the same instant reaches its server after the line is out.
    const auto is_ack_then = [&](const Step& one) {
      return one.action == Action::committed && one.at == at;
    };
    steps.insert(std::ranges::find_if(steps, is_ack_then), printed);
  }
}

void add_ends(const ProcessTrace& trace, Steps& steps) {
  std::set<std::size_t> holders;
  for (Step& step : steps) {
    if (step.is_circumstance() && step.action != Action::unsubscribed) continue;
    holders.insert(step.start);
    const ProgramStart& start = trace.starts.at(step.start);
    step.traits.add(Trait::closing,
                    start.exit && step.at >= start.terminated.value_or(no_deadline));
  }

  for (const std::size_t index : holders) {
    const ProgramStart& start = trace.starts[index];
    if (!start.ended) continue;
    const bool is_cut_short = !start.exit || start.terminated;
    steps.push_back({Action::ended, *start.ended, index, how_it_ended(start), "",
                     Traits()
                         .add(Trait::cut_short, is_cut_short)
                         .add(Trait::finished, !is_cut_short && start.exit->succeeded())});
  }
}

/// Returns the servers that the baseline uses to write the record. Empty stands for the brokers.
std::set<std::string> servers_needed(const Steps& usual, const WireTrace& baseline) {
  const Step* received = first_step(usual, Action::received);
  const Step* written = last_step(usual, Action::written);
  if (written == nullptr) return {};

  std::set<std::string> servers;
  if (!written->traits.has(Trait::printed)) servers.insert(written->server);
  for (const ServerCall& call : baseline.calls) {
    const bool is_meanwhile =
        received != nullptr && received->at <= call.sent && call.sent <= written->at;
    if (is_meanwhile && call.kind != nullptr && call.start == written->start &&
        !call.handles_input && !is_of_queue(*call.kind))
      servers.insert(call.server);
  }
  return servers;
}

constexpr std::size_t steps_at_each_end = 6;

/// Adds the texts of the steps, without repetitions and without the middle of a long list.
void add_texts(std::vector<std::string>& texts, std::span<const Step> steps) {
  std::vector<std::string> all;
  for (auto step = steps.begin(); step != steps.end();) {
    const auto other =
        std::find_if(step, steps.end(), [&](const Step& one) { return one.text != step->text; });
    all.push_back(other - step > 2 ? fmt::format("{} times: {}", other - step, step->text)
                                   : step->text);
    step = other - step > 2 ? other : step + 1;
  }

  for (std::size_t index = 0; index < all.size(); ++index) {
    const std::size_t left = all.size() - index;
    if (index == steps_at_each_end && left > steps_at_each_end + 1) {
      texts.push_back(fmt::format("... {} more steps", left - steps_at_each_end));
      index = all.size() - steps_at_each_end;
    }
    texts.push_back(all[index]);
  }
}

}  // namespace

const FedRecord* input_in(const InputTrace& trace, const FollowedRecord& followed) {
  // If different input records have the id, nothing shows which one the record is made from.
  const FedRecord* source = nullptr;
  for (const FedRecord& fed : trace.input) {
    if (!followed.input || std::ranges::count(fed.inputs, *followed.input) == 0) continue;
    if (source == nullptr) source = &fed;
    if (source->value != fed.value) return nullptr;
  }
  return source;
}

Steps history_of(const AppTrace& trace, const FollowedRecord& followed, const IoChannel& output,
                 const Attribution& attribution) {
  Steps steps;
  add_call_steps(trace, output, followed, attribution, steps);
  const FedRecord* source = input_in(trace, followed);
  for (const std::shared_ptr<ServerLog>& log : trace.logs)
    log->add_steps(trace, followed, source, steps);
  add_printed_lines(trace, followed.record, steps);

  if (const auto confirmed = trace.first_confirmations.find(followed.record.id);
      confirmed != trace.first_confirmations.end()) {
    const auto [at, start] = confirmed->second;
    steps.push_back({Action::committed, at, start, "logged it as confirmed", "confirmed {it}"});
  }
  add_ends(trace, steps);
  sort_by_time(steps);
  return steps;
}

void add_outages(Steps& steps, TraceView<const RunTrace, const ProcessTrace, const WireTrace> run,
                 const Steps& usual,
                 TraceView<const RunTrace, const ProcessTrace, const WireTrace> baseline) {
  const Step* received = last_step(steps, Action::received);
  if (received == nullptr) return;
  const Step* commit = first_step(steps, Action::committed, received->at);
  const Time from = received->at;
  const Time to = commit != nullptr ? commit->at : no_deadline;
  const std::size_t start = received->start;

  // A program that commits first still needs its servers for as long as its write usually takes.
  const Step* usual_receipt = first_step(usual, Action::received);
  const Step* usual_write = last_step(usual, Action::written);
  const bool is_timed = commit != nullptr && usual_receipt != nullptr && usual_write != nullptr;
  const Time write_due = is_timed ? to + (usual_write->at - usual_receipt->at) : to;

  for (const std::string& server : servers_needed(usual, baseline.wire())) {
    const auto outage = std::ranges::find_if(run.run().outages, [&](const Outage& one) {
      return one.server == server && one.from < std::max(to, write_due) && from <= one.to;
    });
    const auto failed = std::ranges::find_if(run.wire().calls, [&](const ServerCall& call) {
      const bool is_meanwhile =
          call.start == start && from <= call.sent && call.responded.value_or(call.sent) < to;
      return is_meanwhile && call.kind != nullptr && call.server == server &&
             (!call.error.empty() || (!call.responded && !run.processes().starts[start].ended));
    });

    Step step{.action = Action::outage, .at = from, .start = start, .server = server};
    if (failed != run.wire().calls.end()) {
      step.text = fmt::format("a request to {} got {}", server,
                              failed->error.empty() ? "no response" : "an error");
    } else if (outage != run.run().outages.end()) {
      step.text = "a fault disrupted " + (server.empty() ? "the brokers" : server);
      if (outage->from >= to) step.at = to;
    }
    if (!step.text.empty()) steps.push_back(std::move(step));
  }
  sort_by_time(steps);
}

Steps history_of_stall(const AppTrace& trace, Time since) {
  Steps steps;
  for (const std::shared_ptr<ServerLog>& log : trace.logs)
    log->add_stall_steps(trace, since, steps);
  add_ends(trace, steps);

  for (const ProgramStart& start : trace.starts) {
    if (start.began > since) steps.push_back({Action::started, start.began});
  }
  if (!trace.requests.last_failure.empty())
    steps.push_back(
        {Action::refused, trace.ended, 0, trace.requests.last_failure, "", {Trait::request}});
  sort_by_time(steps);
  return steps;
}

const Step* first_step(const Steps& steps, Action action, Time from) {
  const auto found = std::ranges::find_if(
      steps, [&](const Step& step) { return step.action == action && step.at >= from; });
  return found == steps.end() ? nullptr : &*found;
}

const Step* last_step(const Steps& steps, Action action) {
  const auto found = std::ranges::find(steps.rbegin(), steps.rend(), action, &Step::action);
  return found == steps.rend() ? nullptr : &*found;
}

reports::RecordHistory side_by_side(std::string record, Steps baseline, Steps run) {
  for (Steps* steps : {&baseline, &run}) std::erase_if(*steps, std::mem_fn(&Step::is_circumstance));
  const auto is_same = [](const Step& one, const Step& other) {
    return one.action == other.action && one.outcome == other.outcome &&
           !other.traits.has(Trait::other_value);
  };
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(baseline, run, is_same).in1 -
                                             baseline.begin());

  reports::RecordHistory history{std::move(record), {}, {}};
  add_texts(history.baseline, std::span(baseline).first(same));
  add_texts(history.run, std::span(run).first(same));
  const std::size_t rows = std::max(history.baseline.size(), history.run.size());
  history.baseline.resize(rows);
  history.run.resize(rows);
  history.first_difference = static_cast<std::uint32_t>(rows);

  add_texts(history.baseline, std::span(baseline).subspan(same));
  add_texts(history.run, std::span(run).subspan(same));
  return history;
}

}  // namespace faultline::harness
