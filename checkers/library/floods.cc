// The rule request-flood: a client keeps the pause between retries that its settings promise.
//
// The wire does not show which request is the retry of which. So the rule counts the requests of
// one type that did no work, and compares them with the most that all of the client's loops of
// retries could send: one loop for each broker, and one for each call while it is open. Calls that
// end in order are retried together, and share a loop.
#include <algorithm>
#include <map>
#include <tuple>

#include "checkers/library/findings.h"

namespace faultline::checkers::library {
namespace {

// A window is long enough that the first attempts of its loops hardly count.
constexpr Duration flood_window_min = 1s;
constexpr std::int64_t backoffs_in_window = 10;
constexpr std::int64_t steps_in_window = 8;
// Libraries shorten a back-off by a random share, and one attempt may need two lookups.
constexpr std::int64_t flood_margin = 2;

/// Returns the client with the longest name that begins the request's client id.
std::optional<std::size_t> sender_of(const History& history, std::size_t process,
                                     const std::string& client_id) {
  std::optional<std::size_t> sender;
  for (std::size_t index = 0; index < history.clients.size(); ++index) {
    const Client& client = history.clients[index];
    if (client.process == process && client_id.starts_with(client.name) &&
        (!sender || client.name.size() > history.clients[*sender].name.size()))
      sender = index;
  }
  return sender;
}

std::int64_t attempts_in(Duration length, const Client& client) {
  return 1 + length / client.backoff;
}

/// Returns the calls of `client` that were open at some time in the window.
std::vector<std::size_t> calls_during(const History& history, std::size_t client, Sighting window) {
  std::vector<std::size_t> calls;
  for (std::size_t index = 0; index < history.calls.size(); ++index) {
    const Call& call = history.calls[index];
    if (call.client == client && call.began <= window.at &&
        call.ended.value_or(no_deadline) >= window.from)
      calls.push_back(index);
  }
  return calls;
}

std::int64_t attempts_of_calls(const History& history, const Client& client,
                               const std::vector<std::size_t>& calls, Sighting window) {
  std::int64_t attempts = 0;
  std::map<std::string_view, Time> counted_until;  // For each order.
  for (const std::size_t index : calls) {
    const Call& call = history.calls[index];
    Time from = std::max(call.began, window.from);
    const Time to = std::min(call.ended.value_or(no_deadline), window.at);
    if (!call.order.empty()) {
      Time& counted = counted_until.try_emplace(call.order, from).first->second;
      from = std::max(from, counted);
      counted = std::max(counted, to);
    }
    attempts += attempts_in(std::max(to - from, Duration{}), client);
  }
  return attempts;
}

struct Flood {
  Sighting window;
  std::int64_t count = 0;
  std::int64_t allowed = 0;
};

/// Returns the window with the most requests, of those that have too many.
std::optional<Flood> worst_flood(const History& history, std::size_t sender,
                                 const std::vector<Time>& sent) {
  const Client& client = history.clients[sender];
  const Duration length = std::max(flood_window_min, backoffs_in_window * client.backoff);
  const std::int64_t of_brokers = history.brokers * attempts_in(length, client);

  std::optional<Flood> worst;
  for (auto first = sent.begin(); first != sent.end();
       first = std::upper_bound(first, sent.end(), after(*first, length / steps_in_window))) {
    const auto behind = std::upper_bound(first, sent.end(), after(*first, length));
    const std::int64_t count = behind - first;
    if (count <= (worst ? worst->count : flood_margin * of_brokers)) continue;

    const Sighting window{*first, *(behind - 1)};
    const std::int64_t of_calls =
        attempts_of_calls(history, client, calls_during(history, sender, window), window);
    const std::int64_t allowed = flood_margin * (of_brokers + of_calls);
    if (count > allowed) worst = {window, count, allowed};
  }
  return worst;
}

void report_flood(const History& history, std::size_t sender, const std::string& type,
                  const Flood& flood, LibraryFindings& findings) {
  const Sighting& window = flood.window;
  Sentence what =
      say("it sent {} {} requests that did no work, from {} to {}. Its back-off of {} allows {}",
          flood.count, type, part::Instant{window.from}, part::Instant{window.at},
          length_in_words(history.clients[sender].backoff), flood.allowed);

  // The call that was open for longest is the likeliest reason.
  const std::vector<std::size_t> calls = calls_during(history, sender, window);
  const auto longest = std::ranges::max_element(calls, {}, [&](std::size_t index) {
    const Call& call = history.calls[index];
    return std::min(call.ended.value_or(no_deadline), window.at) -
           std::max(call.began, window.from);
  });
  if (longest == calls.end())
    return findings.add(anomaly::request_flood, type, sender, what, window);
  what += say(". Meanwhile it was in {}", call_in_words(history.calls[*longest]));
  findings.add(anomaly::request_flood, type, sender, what, window, {*longest});
}

}  // namespace

std::uint64_t check_floods(const History& history, LibraryFindings& findings) {
  struct Series {
    std::uint64_t count = 0;
    std::vector<Time> idle;  // When those were sent that did no work.
  };
  // A client may have several inner ones, each with an id and loops of its own.
  std::map<std::tuple<std::size_t, std::string, std::string>, Series> series;
  for (const Request& request : history.requests) {
    Series& own = series[{request.process, request.client_id, request.type}];
    ++own.count;
    if (!request.has_worked) own.idle.push_back(request.sent);
  }

  std::uint64_t examined = 0;
  for (const auto& [key, requests] : series) {
    const auto& [process, client_id, type] = key;
    const std::optional<std::size_t> sender = sender_of(history, process, client_id);
    if (!sender || history.clients[*sender].backoff == Duration{}) continue;
    examined += requests.count;
    if (const std::optional<Flood> flood = worst_flood(history, *sender, requests.idle))
      report_flood(history, *sender, type, *flood, findings);
  }
  return examined;
}

}  // namespace faultline::checkers::library
