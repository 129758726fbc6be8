#include "app/plan/fault_kinds.h"

#include <algorithm>

#include "app/model/applications.h"
#include "app/plan/broker_faults.h"
#include "app/plan/server_errors.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

constexpr CategoryInfo all_fault_categories[] = {
    {FaultCategory::kill, "kill", "the program is killed", "process"},
    {FaultCategory::lost_response, "lost-response", "a connection breaks before a response",
     "requests"},
    {FaultCategory::late_request, "late-request", "a request or a message is overtaken",
     "requests"},
    {FaultCategory::server_down, "server-down", "a server of --with is down", "servers"},
    {FaultCategory::cut_off, "cut-off", "a leader or coordinator is isolated", "brokers"},
    {FaultCategory::sigterm, "sigterm", "the program gets SIGTERM", "process"},
    {FaultCategory::error_response, "error-response", "a response has an error code", "requests"},
    {FaultCategory::bad_record, "bad-record", "one input record is damaged"},
    {FaultCategory::move, "move", "a leader or coordinator moves", "brokers"},
    {FaultCategory::lasting_error, "lasting-error", "each retry gets the same error", "requests"},
    {FaultCategory::refusal, "refusal", "a server refuses one record for ever", "servers"},
    {FaultCategory::change, "change", "the instances or partitions change"},
    {FaultCategory::late_response, "late-response", "a response arrives after the timeout",
     "requests"},
    {FaultCategory::pause, "pause", "the program pauses past its timeouts", "process"},
    {FaultCategory::metadata, "metadata", "a leader, partition or topic is missing", "brokers"},
    {FaultCategory::network, "network", "partial request, throttling, DNS failure", "requests"},
    {FaultCategory::lost_request, "lost-request", "a connection breaks at an ack or publish",
     "requests"},
    {FaultCategory::silence, "silence", "a queue is cut off past its heartbeats", "requests"},
    {FaultCategory::disk_full, "disk-full", "a broker's disk is full", "brokers"},
    {FaultCategory::outage, "outage", "brokers are down past client timeouts", "brokers"},
    {FaultCategory::broker_down, "broker-down", "a broker crashes, and may stay down", "brokers"},
    {FaultCategory::repeat, "repeat", "one input record arrives twice"},
    {FaultCategory::pairs, "pairs", "a further fault hits the reaction to one"},
    {FaultCategory::storm, "storm", "many of these faults overlap"},
};

// A new instance has joined its group after this time, and an old one has left.
constexpr Duration deployment_step = 10s;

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

// A message that is on its way to the program is a response.
std::vector<FaultForm> delays_at(const Moment& moment) {
  if (moment.is_after != (moment.request->purpose == Purpose::fetch)) return {};
  const FaultSpec late = FaultMaker(moment).fault(
      moment.is_after ? FaultKind::late_response : FaultKind::late_request, actor);
  return {{FaultMaker::with_latency(late, briefly_late_by)},
          {FaultMaker::with_latency(late, late_by)}};
}

bool is_service(const std::string& node, const Scenario& scenario) {
  return std::ranges::any_of(applications_of(scenario), [&](const Program* one) {
    return std::ranges::count(one->nodes(), node) > 0;
  });
}

/// A program that follows a database's log sends no requests to that database. So the fault hits
/// the database when the program writes to another server.
std::vector<FaultForm> restarts_of_silent_servers(const Moment& moment,
                                                  const FaultSetting& setting) {
  std::vector<FaultForm> forms;
  for (const Program& server : programs_of(setting.fault_free)) {
    const std::string node = server.nodes().front();
    const bool is_used = std::ranges::count(setting.baseline.calls, node, &ServerCall::server) > 0;
    const bool has_moments = std::ranges::any_of(
        setting.baseline.moments, [&](const auto& one) { return one.first.second == node; });
    if (server.role() == Role::server && is_used && !has_moments &&
        moment.request->purpose == Purpose::write)
      std::ranges::move(restarts_of(node, moment), std::back_inserter(forms));
  }
  return forms;
}

// Before a request, a server refuses it. A lasting error, such as that of a read-only database,
// comes only there.
std::vector<FaultForm> refusals_of_server(FaultCategory category, const Moment& moment,
                                          const FaultSetting& setting) {
  const auto is_its = [&](const ServerCall& call) {
    return call.kind == moment.request && call.server == moment.server;
  };
  const ServerKind* server = moment.row != nullptr ? moment.row->server_kind : nullptr;
  const auto first =
      moment.request == &request_kinds::other_request
          ? std::ranges::find(setting.baseline.calls, moment.server, &ServerCall::server)
          : std::ranges::find_if(setting.baseline.calls, is_its);
  if (first != setting.baseline.calls.end()) server = first->server_kind;
  const RequestErrors* errors = server != nullptr ? errors_of(*server, *moment.request) : nullptr;
  if (errors == nullptr) return {};

  const FaultMaker make(moment);
  const bool lasts = category == FaultCategory::lasting_error;
  const auto is_possible = [&](std::string_view error) {
    return can_get_error(*server, error, moment, setting.baseline);
  };
  std::vector<FaultForm> forms;
  if (category == FaultCategory::error_response) {
    for (const std::string_view error : moment.is_after ? errors->after : errors->once) {
      if (is_possible(error)) forms.push_back({make.error(error)});
    }
  }
  if (moment.is_after) return forms;
  for (const std::string_view error : errors->lasting) {
    if (lasts && is_possible(error)) forms.push_back({make.error(error, short_fault_time)});
  }

  const auto names_input = [&](const ServerCall& call) {
    return is_its(call) && !call.inputs.empty();
  };
  if (errors->of_one_record.empty() || std::ranges::none_of(setting.baseline.calls, names_input))
    return forms;
  if (category == FaultCategory::refusal && has_changeable_input(setting))
    forms.push_back({make.fault(FaultKind::refuse_record, actor)});

  // A locked row, or one shard that is down, holds one record up and lets the later ones pass.
  if (lasts) {
    forms.push_back({make.error(errors->of_one_record, short_fault_time)});
    forms.back().front().form = one_record_form;
  }
  return forms;
}

bool reads_only_queues(const FaultSetting& setting) {
  const auto is_own = [&](const IoChannel& item) { return is_queue(setting.fault_free, item); };
  return !setting.program.reads.empty() && std::ranges::all_of(setting.program.reads, is_own);
}

/// Returns the faults of the connection to a queue, and the errors of its server.
std::vector<FaultForm> faults_of_queue(FaultCategory category, const Moment& moment,
                                       const FaultSetting& setting) {
  const FaultMaker make(moment);
  const Purpose purpose = moment.request->purpose;
  if (category == FaultCategory::lost_request && !moment.is_after && purpose != Purpose::fetch)
    return {{make.fault(FaultKind::lost_response, actor)}};
  if (category != FaultCategory::silence) return refusals_of_server(category, moment, setting);

  FaultSpec cut = make.lasting(FaultKind::partition, actor, beyond_session(setting.baseline));
  cut.peer = moment.server;
  return {{cut}};
}

bool has_response(const Moment& moment, const WireTrace& baseline) {
  if (moment.row != nullptr) return !moment.row->is_one_way;
  return !is_of_queue(*moment.request) ||
         std::ranges::any_of(baseline.calls, [&](const ServerCall& call) {
           return call.kind == moment.request && call.server == moment.server && !call.is_one_way;
         });
}

/// A second instance would rightly fence the first if both had the same transactional id, and a
/// command reads the files of only one.
bool can_add_instance(const FaultSetting& setting) {
  const Program& program = setting.program;
  const ClientTimeouts& timeouts = setting.baseline.client.timeouts;
  const bool can_share_input =
      takes_irregular_input(setting.fault_free)
          ? timeouts.rebalance > Duration{}
          : reads_only_queues(setting) && sole_application(setting.fault_free) != nullptr;
  return can_share_input && program.confirms.empty() && !program.real_time &&
         std::ranges::none_of(program.outputs(), &IoChannel::is_command) &&
         (program.count > 1 || timeouts.transaction == Duration{});
}

/// Returns: an instance joins; a rolling deployment; an instance leaves for a while.
std::vector<FaultForm> changes_of_instances(const FaultMaker& make, const FaultSetting& setting) {
  if (!can_add_instance(setting)) return {};

  const FaultSpec join = make.fault(FaultKind::add_instance, actor);
  FaultForm rolling{join};
  for (const std::string& node : setting.program.nodes())
    rolling.push_back(FaultMaker::delayed(make.fault(FaultKind::stop, node),
                                          deployment_step * std::ssize(rolling)));
  if (setting.program.count == 1) return {{join}, rolling};

  FaultSpec leave = make.fault(FaultKind::stop, actor);
  leave.restart_after = {{beyond_session(setting.baseline), beyond_session(setting.baseline)}};
  return {{join}, rolling, {leave}};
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
  if (is_of_file(*moment.request) && category != FaultCategory::kill) return {};

  const FaultMaker make(moment);
  if (targets_process(category)) return faults_of_process(category, make, setting);
  if (category == FaultCategory::lost_response && moment.is_after)
    return {{make.fault(FaultKind::lost_response, actor)}};
  if (category == FaultCategory::late_response && moment.is_after &&
      has_response(moment, setting.baseline))
    return {{FaultMaker::with_latency(make.fault(FaultKind::late_response, actor), late_by)}};

  if (category == FaultCategory::late_request) return delays_at(moment);
  if (category == FaultCategory::change)
    return moment.is_after ? changes_of_instances(make, setting) : std::vector<FaultForm>();

  if (moment.server.empty())
    return category == FaultCategory::server_down
               ? restarts_of_silent_servers(moment, setting)
               : cluster().faults().forms_of(category, moment, setting);
  // A service has no disk that could lose a write.
  if (category == FaultCategory::server_down && is_service(moment.server, setting.fault_free))
    return {{make.away(moment.server, moment.is_after ? 1s : outage_time)}};
  if (category == FaultCategory::server_down) return restarts_of(moment.server, moment);
  if (is_of_queue(*moment.request)) return faults_of_queue(category, moment, setting);
  return refusals_of_server(category, moment, setting);
}

bool has_changeable_input(const FaultSetting& setting) {
  const Program& program = setting.program;
  const auto is_message = [&](const IoChannel& item) {
    return takes_messages(setting.fault_free, item);
  };
  return !program.reads.empty() && fed_channels(setting.fault_free, program) == program.reads &&
         std::ranges::all_of(program.reads, is_message) && program.enqueue.empty() &&
         program.confirms.empty() && program.input_time != Duration{};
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

FaultSpec FaultMaker::error(std::string_view error, std::optional<Duration> length) const {
  FaultSpec made = length ? lasting(FaultKind::lasting_error, actor, *length)
                          : fault(FaultKind::error_response, actor);
  made.error = error;
  return made;
}

FaultSpec FaultMaker::delayed(FaultSpec made, Duration delay) {
  made.delay = {{delay, delay}};
  return made;
}

FaultSpec FaultMaker::with_latency(FaultSpec made, Duration latency) {
  made.latency = {{latency, latency}};
  return made;
}

}  // namespace faultline::harness
