#include "harness/why/run_record.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/campaign/encoding.h"
#include "harness/campaign/shared_queue.h"
#include "harness/campaign/worker_pool.h"
#include "harness/faults/words.h"
#include "harness/why/explainer.h"
#include "reports/capture/capture.h"

namespace faultline::harness {
namespace {

// A request is late if it takes longer than the network's maximum latency times this factor.
constexpr int late_factor = 4;

RunEvent fault_event(const FaultSpec& fault, const std::string& node, Duration time_left,
                     std::string_view period) {
  const FaultInfo& info = info_of(fault.kind);
  return {.kind = "fault." + std::string(info.name),
          .node = has_target(fault.kind, fault) ? node : "",
          .text = suffered(fault, time_left, period),
          .subjects = {fault_subject(fault.id)},
          .role = RunEvent::Role::fault};
}

std::string file_loss_text(const sim::FileLoss& loss) {
  const auto bytes = [](std::uint64_t count) {
    return counted(static_cast<std::int64_t>(count), "byte");
  };
  switch (loss.kind) {
    case sim::FileLoss::Kind::name:
      return fmt::format("lost the file {} ({}), whose name was not synced", loss.path,
                         bytes(loss.bytes_before));
    case sim::FileLoss::Kind::renewal:
      return fmt::format("got an old file {} back, whose removal was not synced", loss.path);
    case sim::FileLoss::Kind::end:
      return fmt::format("lost the unsynced end of the file {}: {} of {}", loss.path,
                         loss.bytes_before - loss.bytes_after, bytes(loss.bytes_before));
    case sim::FileLoss::Kind::writes: break;
  }
  return "lost unsynced writes to the file " + loss.path;
}

RunEvent abandoned_event(const reports::Message& message, bool is_request) {
  const reports::Content& content = message.content;
  const std::string& client = is_request ? message.from : message.to;
  RunEvent event{.subjects = {content.subjects.begin(), content.subjects.end()},
                 .at = message.arrived.value_or(message.sent)};
  event.subjects.push_back(client_subject(client));

  if (is_request) {
    event.kind = "message.late_request";
    event.role = RunEvent::Role::late_request;
    event.node = message.to;
    event.text = fmt::format("got a late {} request, which {} had sent {} earlier", content.kind,
                             client, in_seconds(event.at - message.sent));
  } else {
    event.kind = "message.lost_response";
    event.role = RunEvent::Role::lost_response;
    event.node = message.from;
    event.text = fmt::format("sent a response to {}{} that {} never got", content.kind,
                             content.gist.empty() ? "" : " (" + content.gist + ")", client);
  }
  return event;
}

// Returns the first violation of each rule among `findings`.
std::vector<Violation> violations_of(const RunResult& result,
                                     std::span<const checkers::Finding> findings,
                                     std::span<const RunEvent> events) {
  const Explainer& explainer = explainer_of(result.sampled);
  std::vector<Violation> all;
  std::vector<Violation> firsts;
  for (const checkers::Finding& finding : findings) {
    Violation violation = explainer.violation_of(finding, result);
    if (all.empty() || all.back().rule != finding.anomaly) {
      Violation& first = firsts.emplace_back(violation);
      find_root(first, all);
      explainer.focus_chain(first, finding, result, events);
    }
    all.push_back(std::move(violation));
  }
  return firsts;
}

// A lost response is reported some time after it was sent.
void insert_by_time(std::vector<RunEvent>& events, RunEvent event) {
  if (events.empty() || events.back().at <= event.at) return events.push_back(std::move(event));
  const auto position = std::ranges::upper_bound(events, event.at, {}, &RunEvent::at);
  events.insert(position, std::move(event));
}

// The events go into `queue` as they happen, so that they outlive this process. Each event is
// tagged with the set-up time, once that time is known.
RunRecord run_with_queue(const Scenario& sampled, std::uint64_t seed, const SharedQueue& queue) {
  Duration set_up_time{};
  RunOptions options;
  options.on_begin = [&](Duration time) { set_up_time = time; };
  options.on_event = [&](const RunEvent& event) {
    queue.push({static_cast<std::uint64_t>(set_up_time.count()), encode(event)});
  };
  return record_in_this_process(sampled, seed, options, [](Time) { return false; }).record;
}

}  // namespace

RecordedRun record_in_this_process(const Scenario& scenario, std::uint64_t seed,
                                   const RunOptions& watching,
                                   const std::function<bool(Time)>& keeps_message) {
  RunRecord record;
  RunOptions options = watching;
  Time episode_began{};
  const EventListener listener = options.on_event = [&](RunEvent event) {
    if (event.kind == "episode.begins") episode_began = event.at;
    if (watching.on_event) watching.on_event(event);
    insert_by_time(record.events, std::move(event));
  };
  options.on_begin = [&](Duration time) {
    record.set_up_time = time;
    if (watching.on_begin) watching.on_begin(time);
  };

  const NodeNames observers = topology_of(scenario).observers;
  const auto on_abandoned = [&](const reports::Message& message, bool is_request) {
    // A request can be abandoned without being late, if its sender died or it was overtaken. Such
    // requests are skipped.
    const bool on_time =
        is_request && message.arrived <= message.sent + late_factor * scenario.network.latency.high;
    if (!on_time && std::ranges::count(observers, is_request ? message.from : message.to) == 0)
      listener(abandoned_event(message, is_request));
  };

  const sim::World* world = nullptr;
  reports::Decoder decoder;
  std::optional<reports::Capture> capture;
  options.on_built = [&](sim::World& built, const auto&) {
    world = &built;
    capture.emplace(built, reports::CaptureOptions{decoder, Time{}, keeps_message, on_abandoned});
    built.tap().on_file_loss = [&](sim::NodeId node, const sim::FileLoss& loss) {
      EventLog(*world, listener)
          .add({.kind = "disk.lost_file",
                .node = world->name_of(node),
                .text = file_loss_text(loss),
                .subjects = {file_subject(loss.path)},
                .weight = Weight::routine,
                .role = RunEvent::Role::lost_file});
    };
  };
  options.on_injection = [&](const FaultSpec& fault, const std::string& node) {
    const bool is_in_episode = has_episodes(scenario);
    // Nobody knows yet when the steps will end.
    const Duration length = scenario.steps.empty() ? scenario.duration : until_healed;
    const Time end = is_in_episode ? after(episode_began, scenario.episodes.length)
                                   : Time(record.set_up_time + length);
    EventLog(*world, listener)
        .add(fault_event(fault, node, end - world->now(),
                         is_in_episode ? "its episode" : "the workload"));
  };

  decoder = explainer_of(scenario).add_event_sources(options, scenario);
  RunResult result = run_scenario(scenario, seed, options);
  for (RunEvent& event : record.events) event.at -= record.set_up_time;

  record.violations = violations_of(
      result, result.findings.empty() ? result.tolerated_losses() : result.findings, record.events);
  record.outcome = outcome_of(result);
  record.simulated = result.simulated;
  record.trace_events = result.events;
  return {std::move(record), std::move(result), capture ? capture->take() : reports::Diagram()};
}

const Violation* RunRecord::violation_of(std::string_view rule) const {
  const auto found = std::ranges::find(violations, rule, &Violation::rule);
  return found == violations.end() ? nullptr : &*found;
}

reports::ReportSubject RunRecord::subject_of(std::string_view rule) const {
  const Violation* violation = violation_of(rule);
  return violation == nullptr ? reports::ReportSubject() : violation->subject;
}

Result<RunRecord> record_run(const Scenario& sampled, std::uint64_t seed) {
  SharedQueue queue;
  RunRecord record;
  const bool ran =
      queue.usable() &&
      run_in_workers(
          {0, 0}, 1, [&](std::uint64_t) { return encode(run_with_queue(sampled, seed, queue)); },
          {.on_result = [&](std::uint64_t,
                            const std::string& summarize) { decode(summarize, record); },
           .on_crash = [&](std::uint64_t,
                           std::string how) { record.outcome = outcome_of_crash(std::move(how)); },
           .on_tick = [] {},
           .quiet = true,
           .on_last_words = [&](std::string words) { record.last_words = std::move(words); }});
  if (!ran) return Error(Errc::resource_exhausted, "no process could be started");

  while (const std::optional<SharedQueue::Message> message = queue.pop()) {
    RunEvent event;
    decode(message->text, event);
    insert_by_time(record.events, std::move(event));
    record.set_up_time = Duration(message->tag);
  }
  for (RunEvent& event : record.events) event.at -= record.set_up_time;

  if (!record.outcome.crash.empty()) {
    const Time last = record.events.empty() ? Time{} : record.events.back().at;
    record.violations = {{std::string(failure::crash),
                          {},
                          "the run's process was " + record.outcome.crash,
                          last,
                          last}};
  }
  return record;
}

}  // namespace faultline::harness
