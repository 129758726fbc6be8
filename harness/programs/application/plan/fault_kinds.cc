#include "harness/programs/application/plan/fault_kinds.h"

#include <algorithm>

#include "harness/faults/topology.h"
#include "harness/programs/application/plan/broker_faults.h"
#include "harness/programs/application/records/applications.h"

namespace faultline::harness {
namespace {

constexpr CategoryInfo all_fault_categories[] = {
    {FaultCategory::kill, "kill", "the program is killed"},
    {FaultCategory::lost_response, "lost-response", "a connection breaks before a response"},
    {FaultCategory::server_down, "server-down", "a database or mock server is down"},
    {FaultCategory::cut_off, "cut-off", "a leader or coordinator is isolated"},
    {FaultCategory::sigterm, "sigterm", "the program gets SIGTERM"},
    {FaultCategory::error_response, "error-response", "a response has an error code"},
    {FaultCategory::move, "move", "a leader or coordinator moves"},
    {FaultCategory::late_response, "late-response", "a response arrives after the timeout"},
    {FaultCategory::pause, "pause", "the program pauses past session timeout"},
    {FaultCategory::metadata, "metadata", "a leader, partition or topic is missing"},
    {FaultCategory::network, "network", "partial request, throttling, DNS failure"},
    {FaultCategory::disk_full, "disk-full", "a broker's disk is full"},
    {FaultCategory::outage, "outage", "brokers are down past client timeouts"},
    {FaultCategory::broker_down, "broker-down", "a broker crashes, and may stay down"},
    {FaultCategory::pairs, "pairs", "two of these, one after the other"},
    {FaultCategory::random, "random", "several of these, at random moments"},
};

// A fault after an acknowledgement can reveal a lost write. A fault before a request can reveal a
// program that gives up when its server is down.
std::vector<FaultForm> restarts_of(const std::string& server, const Moment& moment) {
  const FaultMaker make(moment);
  const FaultForm power_loss{make.fault(FaultKind::power_loss, server)};
  const FaultForm restart{make.fault(FaultKind::stop, server)};
  if (moment.is_after) return {power_loss, restart};
  return {
      {make.away(server, outage_time)}, restart, power_loss, {make.away(server, short_fault_time)}};
}

/// A program that follows a database's log sends no requests to that database. So the fault hits
/// the database when the program writes to another server.
std::vector<FaultForm> restarts_of_silent_servers(const Moment& moment,
                                                  const FaultSetting& setting) {
  std::vector<FaultForm> forms;
  for (const Program& server : spec_of(setting.fault_free).programs) {
    const std::string node = server.nodes().front();
    const bool is_used = std::ranges::count(setting.baseline.calls, node, &ServerCall::server) > 0;
    const bool has_moments = std::ranges::any_of(
        setting.baseline.moments, [&](const auto& one) { return one.first.second == node; });
    if (is_used && !has_moments && moment.request->purpose == Purpose::write)
      std::ranges::move(restarts_of(node, moment), std::back_inserter(forms));
  }
  return forms;
}

// Returns the HTTP errors to inject. Before a request, the mock server refuses it (503, 429). After
// a request, the error comes although the request was carried out (504, 500).
std::vector<FaultForm> http_errors(const Moment& moment) {
  if (!is_http(*moment.request)) return {};

  std::vector<FaultForm> forms;
  for (const char* status : moment.is_after ? std::array{"504", "500"} : std::array{"503", "429"}) {
    forms.push_back({FaultMaker(moment).fault(FaultKind::error_response, actor)});
    forms.back().front().error = status;
  }
  return forms;
}

std::vector<FaultForm> faults_of_process(FaultCategory category, const FaultMaker& make,
                                         const FaultSetting& setting) {
  if (category == FaultCategory::sigterm) return {{make.fault(FaultKind::stop, actor)}};
  if (category == FaultCategory::pause)
    return {{make.lasting(FaultKind::pause, actor, beyond_session(setting.baseline))}};

  std::vector<FaultForm> forms{{make.fault(FaultKind::kill, actor)}};
  if (setting.has_fatal_faults && !setting.program.real_time)
    forms.push_back({make.fault(FaultKind::wipe, actor)});
  return forms;
}

}  // namespace

std::span<const CategoryInfo> fault_categories() { return all_fault_categories; }

std::vector<FaultForm> forms_of(FaultCategory category, const Moment& moment,
                                const FaultSetting& setting) {
  const FaultMaker make(moment);
  const bool targets_process = category == FaultCategory::kill ||
                               category == FaultCategory::sigterm ||
                               category == FaultCategory::pause;
  if (targets_process && moment.request->purpose != Purpose::lookup)
    return faults_of_process(category, make, setting);
  if (category == FaultCategory::lost_response && moment.is_after)
    return {{make.fault(FaultKind::lost_response, actor)}};
  if (category == FaultCategory::late_response && moment.is_after)
    return {{FaultMaker::with_latency(make.fault(FaultKind::late_response, actor), late_by)}};

  if (moment.server.empty())
    return category == FaultCategory::server_down
               ? restarts_of_silent_servers(moment, setting)
               : setting.broker.forms_of(category, moment, setting);
  if (category == FaultCategory::server_down) return restarts_of(moment.server, moment);
  return category == FaultCategory::error_response ? http_errors(moment) : std::vector<FaultForm>();
}

FaultSpec FaultMaker::fault(FaultKind kind, std::string_view node) const {
  FaultSpec made;
  made.kind = kind;
  made.node = node;
  made.when = when_;
  if (info_of(kind).restart_after) made.restart_after = {{1s, 1s}};
  return made;
}

FaultSpec FaultMaker::lasting(FaultKind kind, std::string_view node, Duration length) const {
  FaultSpec made = fault(kind, node);
  made.lasts = {{length, length}};
  return made;
}

FaultSpec FaultMaker::away(std::string_view node, Duration length) const {
  FaultSpec made = fault(FaultKind::kill, node);
  made.restart_after = {{length, length}};
  return made;
}

FaultSpec FaultMaker::with_latency(FaultSpec made, Duration latency) {
  made.latency = {{latency, latency}};
  return made;
}

Duration length_of(const FaultSpec& fault) {
  Duration length{};
  for (const auto& time : {fault.delay, fault.lasts, fault.latency, fault.restart_after}) {
    if (time) length += time->high;
  }
  return length;
}

}  // namespace faultline::harness
