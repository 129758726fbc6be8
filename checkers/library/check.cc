#include "checkers/library/check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/check.h"
#include "checkers/library/findings.h"

namespace faultline::checkers::library {
namespace {

constexpr RuleSet timed_calls{"calls of a library with a timeout", {anomaly::call_overdue}};
constexpr RuleSet ended_calls{
    "calls of a library that have ended",
    {anomaly::undeclared_error, anomaly::callback_order, anomaly::broken_promise}};
constexpr RuleSet healed_clients{"clients of a library that worked after the healing",
                                 {anomaly::no_recovery}};
constexpr RuleSet sent_requests{"requests of a library", {anomaly::request_flood}};

/// Requires: the call has a timeout.
Time deadline_of(const History& history, const Call& call) {
  return deadline_for(history, history.clients[call.client], call.began,
                      *call.timeout + timeout_margin);
}

void check_timeout(const History& history, std::size_t index, LibraryFindings& findings) {
  const Call& call = history.calls[index];
  const Time last = call.ended.value_or(end_of_process(history, history.clients[call.client]));
  if (last - call.began <= *call.timeout + timeout_margin) return;
  const Time deadline = deadline_of(history, call);
  if (last <= deadline) return;

  Sentence what = say("{} with a timeout of {}, {} after {}", call_in_words(call),
                      length_in_words(*call.timeout), call.ended ? "ended only" : "was still open",
                      length_in_words(last - call.began));
  const Duration excused = deadline - call.began - *call.timeout - timeout_margin;
  if (excused > Duration{}) what += ". Faults of its process explain " + length_in_words(excused);
  findings.add(anomaly::call_overdue, call.function, call.client, what, {call.began, deadline},
               {index});
}

void check_error(const History& history, std::size_t index, LibraryFindings& findings) {
  const Call& call = history.calls[index];
  if (std::ranges::find_first_of(call.error, call.declared) != call.error.end()) return;
  const std::string declared =
      call.declared.empty() ? "no error" : fmt::format("only {}", fmt::join(call.declared, ", "));
  findings.add(anomaly::undeclared_error, call.function + " fails with " + call.error.front(),
               call.client,
               say("{}, failed at {} with {}{}. It declares {}", call_in_words(call),
                   part::Instant{*call.ended}, call.error.front(),
                   call.error_text.empty() ? "" : " (" + call.error_text + ")", declared),
               {call.began, *call.ended}, {index});
}

void check_promises(const History& history, LibraryFindings& findings) {
  for (const Event& event : history.events) {
    if (event.kind != Event::Kind::broken) continue;
    findings.add(anomaly::broken_promise, event.promise, event.client,
                 say("it broke the promise \"{}\" at {}{}", event.promise, part::Instant{event.at},
                     event.text.empty() ? "" : ": " + event.text),
                 {event.at, event.at});
  }

  // The client that was opened last stands for its process.
  for (std::size_t index = history.clients.size(); index-- > 0;) {
    const Process& process = history.processes[history.clients[index].process];
    if (process.exit.empty() || !process.ended) continue;
    findings.add(anomaly::broken_promise, "the process goes on", index,
                 say("its process ended by itself at {}: it {}", part::Instant{*process.ended},
                     process.exit),
                 {*process.ended, *process.ended});
  }
}

/// The calls that need the cluster after the healing, until one of them makes progress.
struct Recovery {
  std::optional<std::size_t> first_call{};
  std::size_t last_call = 0;
  Time tried_until{};
  Duration allowed{};
  std::optional<Time> progressed{};  // For the first time.
};

/// The members, locks and transactions of a client outlive it by its own timeouts.
Time leftovers_end(const History& history) {
  Time end = *history.healed;
  for (const Client& client : history.clients) {
    const std::optional<Time> gone =
        client.closed ? client.closed : history.processes[client.process].ended;
    if (gone && *gone <= *history.healed) end = std::max(end, after(*gone, client.recovers));
  }
  return end;
}

/// A workload may replace each client before its time is up, so the clients of a process also
/// count together.
struct Recoveries {
  explicit Recoveries(const History& history) : begin(leftovers_end(history)) {
    const auto for_each_try = [&](const auto& take) {
      for (std::size_t index = 0; index < history.calls.size(); ++index) {
        const Call& call = history.calls[index];
        const Client& client = history.clients[call.client];
        const Time last = call.ended.value_or(end_of_process(history, client));
        if (!call.needs_cluster || last < *history.healed) continue;
        take(of_clients[call.client], index, last);
        take(of_processes[client.process], index, last);
      }
    };

    for_each_try([&](Recovery& one, std::size_t index, Time last) {
      const Call& call = history.calls[index];
      if (!one.first_call) one.first_call = index;
      one.allowed = std::max(one.allowed, history.clients[call.client].recovers + history.grace);
      if (call.has_progressed) one.progressed = std::min(one.progressed.value_or(last), last);
    });
    for_each_try([&](Recovery& one, std::size_t index, Time last) {
      const Call& call = history.calls[index];
      const Time end = one.progressed.value_or(no_deadline);
      // A client that was idle at its deadline may have been able to work by then.
      if (call.began > end || (call.has_progressed && call.began > deadline(history, one))) return;
      if (std::min(last, end) < one.tried_until) return;
      one.last_call = index;
      one.tried_until = std::min(last, end);
    });
  }

  Time deadline(const History& history, const Recovery& recovery) const {
    const Call& first = history.calls[*recovery.first_call];
    return deadline_for(history, history.clients[first.client], std::max(begin, first.began),
                        recovery.allowed);
  }
  bool has_failed(const History& history, const Recovery& recovery) const {
    return recovery.tried_until > deadline(history, recovery);
  }

  const Time begin;
  std::map<std::size_t, Recovery> of_clients;
  std::map<std::size_t, Recovery> of_processes;
};

std::string outcome_in_words(const Call& call) {
  if (!call.ended) return "was still open";
  if (call.has_progressed) return "succeeded too late";
  if (call.error.empty()) return "returned nothing";
  return "failed with " + call.error.front() +
         (call.error_text.empty() ? "" : " (" + call.error_text + ")");
}

/// Returns the number of clients that have made progress after the healing.
std::uint64_t check_recovery(const History& history, LibraryFindings& findings) {
  const Recoveries all(history);
  const auto report = [&](const Recovery& recovery, const char* who) {
    const Call& last = history.calls[recovery.last_call];
    // Which calls a stuck client gets is chance, so they do not tell one mistake from another.
    findings.add(
        anomaly::no_recovery, history.workload, last.client,
        say("the cluster was healthy from {} on, but {} for {}, although {} are allowed. "
            "At last {}, {}",
            part::Instant{*history.healed}, who,
            length_in_words(recovery.tried_until - *history.healed),
            length_in_words(recovery.allowed), call_in_words(last), outcome_in_words(last)),
        {*history.healed, all.deadline(history, recovery)}, {recovery.last_call});
  };

  std::uint64_t recovered = 0;
  for (const auto& [client, recovery] : all.of_clients) {
    if (recovery.progressed) ++recovered;
    if (all.has_failed(history, recovery)) report(recovery, "it made no progress");
  }
  for (const auto& [process, recovery] : all.of_processes) {
    if (all.has_failed(history, recovery)) report(recovery, "no client made progress");
  }
  return recovered;
}

}  // namespace

Checked check(const History& history) {
  LibraryFindings findings(history);
  std::uint64_t timed = 0;
  std::uint64_t ended = 0;
  std::uint64_t succeeded = 0;
  for (std::size_t index = 0; index < history.calls.size(); ++index) {
    const Call& call = history.calls[index];
    if (call.timeout) check_timeout(history, index, findings);
    if (!call.error.empty()) check_error(history, index, findings);
    if (call.timeout) ++timed;
    if (call.ended) ++ended;
    if (call.ended && call.error.empty()) ++succeeded;
  }
  check_callbacks(history, findings);
  check_promises(history, findings);
  const std::uint64_t requests = check_floods(history, findings);
  const std::uint64_t recovered = history.healed ? check_recovery(history, findings) : 0;

  Checked checked{.findings = std::move(findings).take(),
                  .why_vacuous = {},
                  .examined = {{&timed_calls, timed},
                               {&ended_calls, ended},
                               {&healed_clients, recovered},
                               {&sent_requests, requests}}};
  if (succeeded == 0) {
    checked.why_vacuous = "no call of the library succeeded";
  } else if (recovered == 0) {
    checked.why_vacuous = "no call with \"progress\" succeeded after the healing";
  }
  return checked;
}

bool awaits_more(const History& history) {
  ENSURE(history.healed.has_value());
  const auto is_alive = [&](const Client& client) {
    return !client.closed && !history.processes[client.process].ended;
  };
  for (const Call& call : history.calls) {
    if (call.timeout && !call.ended && call.began <= *history.healed &&
        is_alive(history.clients[call.client]) && history.end <= deadline_of(history, call))
      return true;
  }

  const Recoveries all(history);
  const auto is_decided = [&](const Recovery& recovery) {
    return recovery.progressed || all.has_failed(history, recovery);
  };
  // A client that has stopped trying has nothing to show, and is not awaited beyond its time.
  for (const auto& [client, recovery] : all.of_clients) {
    if (is_alive(history.clients[client]) && !is_decided(recovery) &&
        history.end <= after(all.deadline(history, recovery), recovery.allowed))
      return true;
  }
  // A client from before the healing may only be between two calls.
  for (const Call& call : history.calls) {
    const Client& client = history.clients[call.client];
    if (call.needs_cluster && is_alive(client) && !all.of_clients.contains(call.client) &&
        history.end <= after(*history.healed, history.grace))
      return true;
  }
  if (all.of_processes.empty()) return history.end <= after(all.begin, history.grace);
  return std::ranges::none_of(all.of_processes,
                              [&](const auto& one) { return is_decided(one.second); });
}

}  // namespace faultline::checkers::library
