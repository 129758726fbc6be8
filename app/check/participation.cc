// An unread output is usually fine. But a service that gets only its own messages, or that serves
// requests and only listens for notifications, counts as idle if another service writes an unread
// channel on that server or of that name. Notifications do not make up for an idle queue.
#include "app/check/participation.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/check.h"

namespace faultline::harness {
namespace {

// With the delays between them, so many starts take over two minutes.
constexpr std::int64_t fruitless_starts_max = 12;
// A client may try an old request before it falls back to another one, or goes on without it.
constexpr Duration fallback_time = 10s;
// Fewer may be bad records. So many are a kind of record, whatever its share of the input.
constexpr std::size_t refused_records_min = 3;

/// Returns whether the key `unused` has this channel or service.
bool is_unused(std::span<const TracedApp> applications, const std::string& name) {
  const auto matches = [&](const std::string& item) {
    std::string pattern = RE2::QuoteMeta(item);
    RE2::GlobalReplace(&pattern, R"(\\\*)", ".*");
    return RE2::FullMatch(name, pattern);
  };
  return std::ranges::any_of(applications, [&](const TracedApp& one) {
    return std::ranges::any_of(one.expectation.program.unused, matches);
  });
}

const ChannelTraffic& traffic_on(const ChannelName& name, const TracedApp& application) {
  static const ChannelTraffic none;
  const auto found = application.trace.traffic.channels.find(name);
  return found == application.trace.traffic.channels.end() ? none : found->second;
}

bool keeps_ending(std::span<const TracedApp> applications, const TracedApp& own) {
  const auto& [trace, expectation] = own;
  const Program& program = expectation.program;
  // pending() ends the run of a single program with output.
  if (applications.size() == 1 && !trace.system->has_checks) return false;

  // A service may exit until those that it needs have started, and until `prepare` has run.
  const Time ready = trace.system->began.value_or(no_deadline);
  const bool has_done_nothing = trace.rows.empty() && trace.ports.empty();
  std::int64_t fruitless = 0;
  for (const ProgramStart& start : trace.starts) {
    if (!start.exit || start.began < trace.last_output()) continue;
    if (start.has_crashed() && program.writes.empty() && start.ended >= ready) return true;
    if (start.has_crashed() || (has_done_nothing && !is_unused(applications, program.name)))
      ++fruitless;
  }
  return fruitless >= fruitless_starts_max * program.count;
}

bool needs_unsupported_request(const WireTrace& wire, const InputTrace& input) {
  const bool has_moved_data = wire.client.last_transfer != Time{} || wire.traffic.has_written();
  const Time input_began =
      input.input.empty() ? input.input_ended.value_or(no_deadline) : input.input.front().written;
  const auto is_needed = [&](const auto& entry) {
    const UnsupportedRequest& one = entry.second;
    if (one.moves_data) return one.last - one.first >= fallback_time;
    return !has_moved_data && one.last - fallback_time >= std::max(one.first, input_began);
  };
  return !wire.interference.unreadable.empty() ||
         std::ranges::any_of(wire.interference.unsupported, is_needed);
}

/// Counts the requests of the clients from which the attempts have taken an id.
std::size_t requests_quoted_in(const WriteAttempts& attempts, const SystemTrace& system) {
  const auto is_quoted = [&](const ClientRequest& one) {
    return std::ranges::any_of(id_like_words(one.text + " " + one.body + " " + one.response),
                               [&](const auto& word) { return attempts.words.contains(word); });
  };
  return static_cast<std::size_t>(std::ranges::count_if(system.requests, is_quoted));
}

bool is_made_for_each_record(const WriteAttempts& attempts, const TracedApp& own) {
  const auto& [trace, expectation] = own;
  const std::size_t records =
      std::max<std::size_t>(trace.input.empty() ? trace.output.size() : trace.input.size(), 3);

  // One attempt may have a batch of records, and a program may also retry one record for ever.
  const std::size_t quoted =
      std::max(attempts.inputs.size(), requests_quoted_in(attempts, *trace.system));
  if (std::min(quoted, attempts.count) >= refused_records_min ||
      attempts.inputs.size() >= refused_records_min)
    return true;
  if (quoted > 0) return 2 * std::max(quoted, attempts.count) >= records;
  if (4 * attempts.count < 3 * records) return false;

  // The write of a timer goes on after the input. So does a retry, but then nothing is written.
  const Time quiet = std::max(trace.last_input(), trace.last_output());
  const bool ends_with_input =
      trace.has_finished ||
      trace.skipped.between(quiet, attempts.last) <= trace.skipped.between(quiet, trace.ended) / 2;
  return ends_with_input || (trace.output.empty() && !trace.traffic.has_written());
}

/// A program may try to create a thing, and go on with the one that exists.
bool is_harmless_conflict(const WriteAttempts& attempts, std::span<const TracedApp> applications) {
  const auto accepts_writes = [&](const auto& entry) {
    return entry.second.written > 0 &&
           (entry.first == attempts.channel || family_of(entry.first) == attempts.channel);
  };
  return attempts.conflicts == attempts.count &&
         std::ranges::any_of(applications, [&](const TracedApp& one) {
           return std::ranges::any_of(one.trace.traffic.channels, accepts_writes);
         });
}

bool has_served_requests(const Program& service, std::span<const TracedApp> applications) {
  const NodeNames nodes = service.nodes();
  for (const ClientRequest& one : applications.front().trace.system->requests) {
    if (std::ranges::count(nodes, one.server) > 0) return true;
  }
  for (const TracedApp& caller : applications) {
    const ChannelTraffic& calls = traffic_on({service.name}, caller);
    if (calls.written + calls.queries + calls.refused > 0) return true;
  }
  return std::ranges::count(service.reads, IoChannel::Kind::http, &IoChannel::kind) > 0;
}

bool is_idle_consumer(std::span<const TracedApp> applications, const TracedApp& own) {
  const Traffic& traffic = own.trace.traffic;
  const Program& program = own.expectation.program;
  const auto idle_channels = [&](bool with_notifications) {
    std::vector<ChannelName> idle = idle_channels_of(traffic, with_notifications);
    std::erase_if(idle,
                  [&](const ChannelName& one) { return is_unused(applications, one.text()); });
    return idle;
  };
  const bool awaits_work = !idle_channels(false).empty();

  bool reads_own = false;
  for (const auto& [name, channel] : traffic.channels) {
    if (channel.received == 0 || (awaits_work && channel.has_notifications)) continue;
    // Each instance may get its own copy of a message.
    if (channel.received > channel.written * static_cast<std::size_t>(program.count)) return false;
    reads_own = true;
  }
  const std::vector<ChannelName> idle = idle_channels(!reads_own);
  if (!reads_own && (awaits_work || !has_served_requests(program, applications)))
    return !idle.empty();

  // Its own messages may be work or mere heartbeats, and a library may listen for notifications.
  // Then only an unread channel suggests a mistake.
  return std::ranges::any_of(unread_channels_in(applications), [&](const ChannelName& unread) {
    return traffic_on(unread, own).written == 0 &&
           std::ranges::any_of(idle, [&](const ChannelName& one) {
             return one.server == unread.server || one.name == unread.name;
           });
  });
}

/// The lookup of an unknown host shows no port, but the program's error may.
std::string with_printed_port(const std::string& address, const ProgramStart& start) {
  const RE2 printed("(" + RE2::QuoteMeta(address) + R"(:\d+))", RE2::Latin1);
  std::string found = address;
  for (const std::string& line : start.last_lines) RE2::PartialMatch(line, printed, &found);
  return found;
}

bool is_disconnected(std::span<const TracedApp> applications, const TracedApp& own) {
  const auto& [trace, expectation] = own;
  const bool has_taken_part = trace.traffic.has_written() || !trace.assertions.empty() ||
                              trace.traffic.sum_of(&ChannelTraffic::received) > 0 ||
                              has_served_requests(expectation.program, applications);
  if (has_taken_part || !idle_channels_of(trace.traffic, true).empty()) return false;

  const auto is_of_server = [&](const std::string& one) {
    return usual_server_at(with_printed_port(one, own.trace.starts.back())) != nullptr;
  };
  if (!trace.interference.unsupported.empty() ||
      std::ranges::any_of(trace.missing_addresses, is_of_server))
    return true;
  // A service that listens or polls may just have had nothing to do.
  if (!trace.ports.empty() || trace.traffic.sum_of(&ChannelTraffic::queries) > 0) return false;
  // Any other address may be for telemetry, and a logged error may be harmless. They count only if
  // messages lack their reader.
  const bool shows_error = !trace.missing_addresses.empty() || !trace.error_lines.empty();
  return !trace.last_server_error.empty() ||
         (shows_error && trace.rows.empty() && !unread_channels_in(applications).empty());
}

/// A process may outlive the thread or the child that has consumed for it.
bool is_stopped_consumer(std::span<const TracedApp> applications, const TracedApp& own) {
  if (own.trace.error_lines.empty() || own.trace.system->has_violation()) return false;
  Time last_request{};
  for (const auto& [moment, times] : own.trace.moments)
    last_request = std::max(last_request, times.back().at);

  return std::ranges::any_of(own.trace.traffic.channels, [&](const auto& entry) {
    const auto& [name, channel] = entry;
    if (channel.received == 0 || channel.has_notifications || is_unused(applications, name.text()))
      return false;
    std::size_t written = 0;
    std::size_t received = 0;
    Time last_write{};
    for (const TracedApp& one : applications) {
      written += traffic_on(name, one).written;
      received += traffic_on(name, one).received;
      for (const auto& [key, attempts] : one.trace.traffic.writes) {
        if (attempts.channel == name) last_write = std::max(last_write, attempts.last);
      }
    }
    return 2 * received < written && last_request < last_write;
  });
}

std::optional<Defect::Kind> inactivity_of(std::span<const TracedApp> applications,
                                          const TracedApp& own) {
  for (const auto& [name, request] : own.trace.interference.unsupported) {
    if (request.moves_data) return Defect::Kind::unsupported;
  }
  if (!own.trace.output.empty() || is_unused(applications, own.expectation.program.name))
    return std::nullopt;
  if (own.trace.rows.empty() && own.trace.ports.empty() && own.trace.starts.front().exit &&
      !own.trace.has_finished)
    return Defect::Kind::keeps_ending;
  if (is_idle_consumer(applications, own)) return Defect::Kind::idle_consumer;
  if (is_stopped_consumer(applications, own)) return Defect::Kind::stopped_consumer;
  if (is_disconnected(applications, own)) return Defect::Kind::disconnected;
  return std::nullopt;
}

}  // namespace

std::vector<Defect> fatal_defects_in(std::span<const TracedApp> applications) {
  const bool has_lost_service = std::ranges::any_of(
      applications, [&](const TracedApp& one) { return keeps_ending(applications, one); });
  std::vector<Defect> defects;
  for (std::size_t index = 0; index < applications.size(); ++index) {
    const TracedApp& own = applications[index];
    // One service may crash for want of another, so all that are down are named.
    const bool is_down = !own.trace.starts.empty() && own.trace.starts.back().has_crashed();
    if (has_lost_service && (is_down || keeps_ending(applications, own))) {
      defects.push_back({Defect::Kind::keeps_ending, index});
    } else if (needs_unsupported_request(own.trace, own.trace)) {
      defects.push_back({Defect::Kind::unsupported, index});
    }
  }
  return defects;
}

std::vector<Defect> defects_in(std::span<const TracedApp> first,
                               std::span<const TracedApp> second) {
  ENSURE(first.size() == second.size());
  // An error aborts its transaction, so the earliest refusal may have caused the later ones.
  std::multimap<std::pair<Defect::Kind, Time>, Defect> ordered;
  for (std::size_t index = 0; index < first.size(); ++index) {
    const std::optional<Defect::Kind> kind = inactivity_of(first, first[index]);
    if (kind && kind == inactivity_of(second, second[index]))
      ordered.insert({{*kind, Time{}}, {*kind, index}});

    const std::map<std::string, WriteAttempts>& again = second[index].trace.traffic.writes;
    for (const auto& [key, attempts] : first[index].trace.traffic.writes) {
      if (attempts.accepted > 0 || (again.contains(key) && again.at(key).accepted > 0)) continue;
      const Defect defect{Defect::Kind::refused_write, index, key};
      if (!is_unused(first, attempts.channel.text()) && !is_harmless_conflict(attempts, first) &&
          is_made_for_each_record(attempts, first[index]))
        ordered.insert({{defect.kind, attempts.first}, defect});
    }
  }

  std::vector<Defect> defects;
  for (const auto& [order, defect] : ordered) defects.push_back(defect);
  return defects;
}

std::vector<ChannelName> idle_channels_of(const Traffic& traffic, bool with_notifications) {
  std::vector<ChannelName> idle;
  for (const auto& [name, channel] : traffic.channels) {
    if (channel.reception == Reception::waiting ||
        (with_notifications && channel.reception == Reception::listening))
      idle.push_back(name);
  }
  return idle;
}

std::vector<ChannelName> unread_channels_in(std::span<const TracedApp> applications) {
  std::set<ChannelName> unread;
  for (const TracedApp& writer : applications) {
    for (const auto& [name, channel] : writer.trace.traffic.channels) {
      if (channel.has_messages && channel.written > 0) unread.insert(name);
    }
  }
  for (const TracedApp& reader : applications) {
    const Channels outputs = reader.expectation.program.outputs();
    std::erase_if(unread, [&](const ChannelName& name) {
      const ChannelTraffic& own = traffic_on(name, reader);
      return own.received > 0 || (own.queries > 0 && own.written == 0) ||
             has_item(outputs, name.text());
    });
  }
  return {unread.begin(), unread.end()};
}

}  // namespace faultline::harness
