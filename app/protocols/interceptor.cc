#include "app/protocols/interceptor.h"

#include <algorithm>

#include "app/model/cluster.h"
#include "app/protocols/late_stream.h"
#include "app/trace/trace_view.h"
#include "harness/campaign/masked_output.h"

namespace faultline::harness {
namespace {

std::unique_ptr<Stream> able_to_be_late(Interceptor& interceptor, std::unique_ptr<Stream> stream) {
  const Scenario& scenario = interceptor.run.scenario;
  const auto is_late = [](const auto& family) {
    return family_kind(family.first, family.second) == FaultKind::late_request;
  };
  if (std::ranges::count(scenario.faults, FaultKind::late_request, &FaultSpec::kind) == 0 &&
      std::ranges::none_of(scenario.chaos.families, is_late))
    return stream;
  return std::make_unique<LateStream>(interceptor, std::move(stream));
}

}  // namespace

Interceptor::Interceptor(Env& its_env, const Run& its_run, ConnectionView trace,
                         Interception& of_run)
    : env(its_env),
      run(its_run),
      seen(trace),
      shared(of_run),
      start(seen.processes().starts.size() - 1) {
  situation_.is_restarted =
      std::ranges::count(seen.processes().starts, seen.processes().starts[start].node,
                         &ProgramStart::node) > 1;
  seen.wire().retries.end_attempts();
}

std::string Interceptor::row_name(const std::string& shape, const std::string& server) const {
  // The name may end up in a scenario, whose text is public.
  return row_prefix + (server.empty() ? shape : server + ": " + masked_for_output(shape));
}

std::string Interceptor::add_row(const std::string& shape, RequestRow row) {
  constexpr std::size_t rows_max = 2000;

  std::string name = row_name(shape, row.server);
  if (seen.wire().rows.size() >= rows_max && !seen.wire().rows.contains(name))
    name = std::string(verb_of_row(name));
  RequestRow& known = seen.wire().rows.try_emplace(name, row).first->second;
  // The same command may be a write only at times, as a commit of nothing is not.
  if (known.kind->purpose < row.kind->purpose) known = std::move(row);
  return name;
}

RequestContext Interceptor::context_of(const RequestKind& kind, const std::string& target,
                                       std::string row, std::vector<std::size_t> inputs) const {
  // The steps of one piece of work follow each other more closely than this.
  constexpr Duration pause_min = 200ms;
  RequestContext context = situation_;
  context.row = std::move(row);
  context.inputs = std::move(inputs);
  context.is_terminating = seen.processes().starts[start].terminated.has_value();
  context.path = target + " | " + situation_.path +
                 (run.world.now() - last_transfer_ >= pause_min ? " | pause" : "");
  if (kind.purpose != Purpose::write && kind.purpose != Purpose::lookup) context.path.clear();
  return context;
}

void Interceptor::note_transfer(const RequestKind& kind, const std::string& target) {
  situation_.path = std::string(kind.after.name) + " " + target;
  last_transfer_ = run.world.now();
  if (seen.run().system->has_checks && kind.purpose != Purpose::lookup)
    seen.run().system->transfers[row_prefix + situation_.path] = last_transfer_;
  shared.on_movement();
}

void Interceptor::note_failure(const RequestKind& kind, bool was_refused) {
  situation_.last_failed = &kind;
  situation_.was_refused = was_refused;
  // A request without a response has waited for its timeout, and not in a loop of retries.
  note_retry(&kind, kind.purpose != Purpose::other && was_refused);
}

// A client also keeps trying a broker that it does not need.
void Interceptor::note_connection(bool is_to_server, bool has_failed) {
  if (has_failed) note_retry(nullptr, is_to_server);
  if (!has_failed && is_to_server && retried_ == nullptr) seen.wire().retries.end_attempts();
}

void Interceptor::note_retry(const RequestKind* kind, bool moves_data) {
  if (moves_data) {
    retried_ = kind;
    seen.wire().retries.add_attempt(run.world.now());
    shared.on_movement();
  } else if (seen.wire().retries.add_lookup(run.world.now())) {
    shared.on_failed_lookup();
  }
}

void Interceptor::note_success(const RequestKind& kind, const RequestContext& context) {
  if (retried_ == &kind) seen.wire().retries.end_attempts();
  if (!takes_over(kind, context)) return;

  seen.problems().idle_faults.erase(shared.paused_write->fault->id);
  shared.paused_write.reset();
  shared.taken_over = run.world.now();
  reachable(takeover_probe);
}

void Interceptor::await_takeover(const FaultSpec& pause) {
  const RequestKind* write = kind_with_probe(pause.when);
  ENSURE(write != nullptr);
  seen.problems().idle_faults.insert(pause.id);
  shared.paused_write = {&pause, after(run.world.now(), pause.lasts->low), start,
                         shared.last_reached.at(&write->before).context};
}

bool Interceptor::takes_over(const RequestKind& kind, const RequestContext& context) const {
  if (!shared.paused_write || run.is_over()) return false;
  const auto& [fault, until, paused_start, paused] = *shared.paused_write;
  // Only the trace of the paused instance's application has the fault.
  const bool is_other_instance =
      seen.problems().idle_faults.contains(fault->id) && start != paused_start;
  return is_other_instance && run.world.now() < until && kind.has_probe(fault->when) &&
         context.subject() == paused.subject() &&
         std::ranges::find_first_of(context.inputs, paused.inputs) != context.inputs.end();
}

Result<Reached> Interceptor::reach(const Probe& probe, std::int32_t server_id,
                                   RequestContext context) {
  if (shared.is_over) {
    TRY(sleep_until(env.clock.now() + 1s));
    return Error(Errc::connection_reset);
  }

  // A check may need the lock of a file.
  if (server_id != local_files_id)
    TRY(shared.thawed.wait_until([this] { return !shared.is_frozen; }));

  const Time now = run.world.now();
  const std::uint64_t occurrence = next_occurrence(probe);
  Reached& last = shared.last_reached[&probe];
  Reached reached{now, std::max(seen.run().began, last.at), occurrence, std::move(context),
                  server_id};
  last = reached;
  if (shared.is_preparing) return reached;
  if (const auto found = seen.wire().rows.find(reached.context.row);
      found != seen.wire().rows.end()) {
    RequestRow& row = found->second;
    std::vector<Time>& times = &probe == &row.kind->before ? row.before : row.after;
    if (row.kind->has_probe(probe.name) && times.size() < output_records_max) times.push_back(now);
  }

  if (const std::optional<Time> until =
          shared.hold_until ? shared.hold_until(probe, reached, seen.processes().starts[start])
                            : std::nullopt) {
    TRY(delay(*until - now));
    return reached;
  }
  reachable(probe, server_id);
  on_probe(probe);
  TRY(sleep_until(env.clock.now() + time_at_probe));
  return reached;
}

std::uint64_t Interceptor::next_occurrence(const Probe& probe) const {
  const auto last = shared.last_reached.find(&probe);
  return last == shared.last_reached.end() ? 0 : last->second.occurrence + 1;
}

void Interceptor::inject(const FaultSpec& fault) {
  if (fault.kind == FaultKind::pause) return await_takeover(fault);
  if (fault.latency) seen.problems().idle_faults.insert(fault.id);
  shared.rows_hit.try_emplace(fault.id);

  // Not each request to a server of --with can be made to fail.
  const RequestKind* target = kind_with_probe(fault.when);
  const bool is_server_error = gives_error(fault.kind) && target != nullptr &&
                               std::ranges::count(cluster().request_kinds(), target) == 0;
  if (fault.kind == FaultKind::refuse_record || fault.form == one_record_form || is_server_error)
    seen.problems().idle_faults.insert(fault.id);
  if (!fault.lasts) return waiting_faults_.push_back(&fault);
  shared.lasting_errors.emplace_back(&fault, after(run.world.now(), fault.lasts->low));
}

const FaultSpec* Interceptor::take_fault(const std::string& row,
                                         const std::function<bool(const FaultSpec&)>& fits) {
  const auto takes = [&](const FaultSpec* fault) {
    // A lasting error is a state of the server, so its row only says when it begins.
    const bool is_its_row =
        fault->lasts || fault->request.empty() || row.empty() || fault->request == row;
    if (!is_its_row || !fits(*fault)) return false;
    shared.rows_hit[fault->id].insert(row);
    return true;
  };
  const auto found = std::ranges::find_if(waiting_faults_, takes);
  if (found == waiting_faults_.end()) {
    for (const auto& [fault, until] : shared.lasting_errors) {
      if (run.world.now() < until && !run.is_over() && takes(fault)) return fault;
    }
    return nullptr;
  }

  const FaultSpec* fault = *found;
  waiting_faults_.erase(found);
  if (fault->latency) seen.problems().idle_faults.erase(fault->id);
  if (fault->latency && gives_error(fault->kind)) error_latency_ = fault->latency->low;
  return fault;
}

bool Interceptor::loses_request(const RequestKind& kind, const RequestContext& context) {
  return take_fault(context.row, [&](const FaultSpec& fault) {
           return fault.kind == FaultKind::lost_response && fault.when == kind.before.name &&
                  (!fault.request.empty() || is_of_queue(kind));
         }) != nullptr;
}

Result<bool> Interceptor::loses_other_response(std::int32_t server_id,
                                               const RequestContext& context) {
  const RequestKind& kind = request_kinds::other_request;
  TRY(reach(kind.after, server_id, context));
  const FaultSpec* fault = take_fault(context.row, [&](const FaultSpec& one) {
    return (one.kind == FaultKind::lost_response || one.kind == FaultKind::late_response) &&
           kind.has_probe(one.when);
  });
  if (fault != nullptr && fault->latency) TRY(delay(fault->latency->low));
  return fault != nullptr && !fault->latency;
}

Result<> Interceptor::delay(Duration latency) {
  ++delayed_;
  Result<> waited = sleep_until(after(env.clock.now(), latency));
  --delayed_;
  return waited;
}

Result<> Interceptor::delay_response(const FaultSpec& fault, const RequestKind& kind,
                                     RequestId request) {
  TRY(delay(fault.latency->low));
  if (kind.purpose == Purpose::fetch) seen.wire().late_arrivals[request] = fault.latency->low;
  return {};
}

// The interval grows, so that an hour of such retries has fewer than ten thousand.
Result<> Interceptor::slow_down_retry() {
  constexpr Duration first_interval = 50ms;
  constexpr Duration burst = 300 * first_interval;
  const Duration interval = std::min<Duration>(first_interval * (1 + retries_++ / 500), 1s);

  const Time now = run.world.now();
  retries_drained_at_ = std::clamp(retries_drained_at_, now, now + burst) + interval;
  const Duration excess = retries_drained_at_ - (now + burst);
  if (excess <= Duration{}) return {};
  return sleep_until(env.clock.now() + excess);
}

bool Interceptor::targets_request(const FaultSpec& fault, const RequestKind& kind) const {
  const RequestKind* target = kind_with_probe(fault.when);
  return target == nullptr || target == &kind;
}

bool Interceptor::has_request_in_flight(Duration unknown_for) const {
  return connecting > 0 || std::ranges::any_of(streams_, [&](const InterceptedStream* stream) {
           return stream->has_request_in_flight(unknown_for);
         });
}

bool Interceptor::awaits_server() const {
  return std::ranges::any_of(streams_, &InterceptedStream::awaits_server);
}

InterceptedStream::InterceptedStream(Interceptor& interceptor, std::unique_ptr<Stream> inner)
    : ForwardingStream(able_to_be_late(interceptor, std::move(inner))), interceptor_(interceptor) {
  interceptor_.streams_.insert(this);
}

InterceptedStream::~InterceptedStream() {
  note_close();
  interceptor_.streams_.erase(this);
}

Result<> InterceptedStream::shutdown_write() {
  note_close();
  return ForwardingStream::shutdown_write();
}

void InterceptedStream::hold_if_late(const RequestKind& kind, const RequestContext& context,
                                     RequestId request, const std::string& key) {
  const auto late = [this]() -> LateStream& { return dynamic_cast<LateStream&>(inner()); };
  const FaultSpec* fault = interceptor_.take_fault(context.row, [&](const FaultSpec& one) {
    return one.kind == FaultKind::late_request && interceptor_.targets_request(one, kind) &&
           !late().is_holding();
  });
  if (fault != nullptr) late().hold(fault->latency->low, request, key);
}

void InterceptedStream::note_close() {
  if (!std::exchange(awaits_response_, false)) return;
  if (interceptor_.shared.is_skipping) interceptor_.has_abandoned_request = true;
  if (last_request_ != nullptr) interceptor_.note_failure(*last_request_, false);
}

}  // namespace faultline::harness
