#include "app/init/draft_runner.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <chrono>

#include "app/deployment.h"
#include "app/explain/baseline_failure.h"
#include "app/model/applications.h"
#include "app/plan/planned_run.h"
#include "app/prepare.h"
#include "app/queues/recorded_input.h"
#include "app/system.h"
#include "harness/campaign/secret_mask.h"
#include "harness/campaign/worker_pool.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

constexpr Duration time_to_subscribe = 1min;
constexpr Duration time_to_write = 20min;  // A sink may flush only every quarter of an hour.
constexpr std::size_t reactions_max = 400;
constexpr std::size_t reaction_bytes_max = 2'000;
constexpr int baselines_max = 4;

/// The path of a webhook is a credential. So it ends before its first part that comes from a secret
/// variable, that has one in it, or that is too long for a word.
std::string without_secret_path(const std::string& call, const std::vector<Secret>& secrets) {
  for (std::size_t slash = call.find(" /") + 1; slash != 0 && slash < call.size();) {
    const std::size_t end = std::min(call.find('/', slash + 1), call.size());
    const std::string part = call.substr(slash, end - slash);
    const auto overlaps = [&](const Secret& hidden) {
      const std::string& secret = hidden.reveal();
      const bool is_in_part =
          part.find(secret) != part.npos || percent_decoded(part).find(secret) != part.npos;
      return secret.find(part) != secret.npos ||
             (is_in_part && secret.size() >= long_secret_length);
    };
    if (std::ranges::any_of(secrets, overlaps) || RE2::PartialMatch(part, "[A-Za-z0-9]{20}"))
      return call.substr(0, slash + 1);
    slash = end;
  }
  return call;
}

/// A restart or a further request of the same form would only show the same again.
bool is_hopeless(std::span<const TracedApp> applications) {
  // A service may exit until those that it needs have started.
  const std::ptrdiff_t crashes_max = applications.size() == 1 ? 2 : 5;
  constexpr std::size_t failures_max = 3;
  // A program may put a damaged record back into its queue at once, and for ever.
  constexpr std::ptrdiff_t deliveries_max = 1'000;
  const auto delivers_input = [](const ServerCall& call) {
    return call.kind == &request_kinds::delivery && !(call.inputs.empty() && call.returned.empty());
  };
  return std::ranges::any_of(applications, [&](const TracedApp& one) {
    if (std::ranges::count_if(one.trace.calls, delivers_input) > deliveries_max) return true;
    return std::ranges::count_if(one.trace.starts, &ProgramStart::has_crashed) >=
               crashes_max * one.expectation.program.count ||
           (one.expectation.program.reads.size() == 1 &&
            one.trace.requests.failed_in_row >= failures_max);
  });
}

Scenario with_server_fault(const Scenario& fault_free, const ServerFault& wanted) {
  const RequestKind* request = kind_with_probe(wanted.probe);
  ENSURE(request != nullptr);
  const FaultMaker make(Moment{request, false});
  const auto with = [&](FaultCategory category, const FaultSpec& fault) {
    return scenario_of(run_at(category, {fault}, {wanted.armed_us * 1us, wanted.reached_us * 1us}),
                       fault_free);
  };

  if (wanted.kind == ServerFault::Kind::refusal)
    return with(FaultCategory::refusal, make.fault(FaultKind::refuse_record, actor));
  if (!wanted.server.empty())
    return with(FaultCategory::server_down, make.away(wanted.server, outage_time));
  // The other brokers can still take dead letters.
  FaultSpec cut = make.lasting(FaultKind::partition, subject, outage_time);
  cut.peer = "all programs";
  return with(FaultCategory::outage, cut);
}

Result<Observation> watch_run(Scenario scenario, const ServerData& servers, Duration limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  if (scenario.faults.empty()) scenario.duration = 1s;
  ScenarioInput input = TRY(input_of(scenario));
  TRY(record_enqueued(scenario, servers, input));

  RunSetting setting{servers, input, first_expectations(scenario, input)};
  Applications* applications = nullptr;
  bool is_out_of_time = false;
  std::vector<std::string> reactions;
  setting.on_deployed = [&](Run&, Applications& deployed) { applications = &deployed; };
  setting.on_status = [&](const std::string& status) {
    tell_pool(status);
    is_out_of_time = std::chrono::steady_clock::now() > deadline;
    if (!applications->failure() && (is_out_of_time || is_hopeless(applications->traces())))
      applications->cancel();
  };
  setting.on_line = [&](const AppTrace& trace, std::string_view line) {
    const bool has_input =
        trace.client.first_delivery || !trace.input.empty() || !trace.system->requests.empty();
    // The frames of a stack trace would leave no room for its message.
    if (has_input && reactions.size() < reactions_max && !line.starts_with("\tat "))
      reactions.emplace_back(line.substr(0, reaction_bytes_max));
  };

  Result<Observation> seen = Error(Errc::internal, "the run did not end");
  run_applications(sample(scenario, baseline_seed), setting, {}, [&](Run&, const RunEnd& end) {
    seen = observe(end.applications);
    if (end.failure && end.failure->error != Errc::cancelled) seen = end.failure->error;
    // `app` would refuse this program, and each further run would only show the consequences.
    for (const TracedApp& one : end.applications) {
      const auto moves_data = [](const auto& request) { return request.second.moves_data; };
      if (std::ranges::any_of(one.trace.interference.unsupported, moves_data))
        seen = Error(Errc::unsupported,
                     "Upgrade the client, or let it negotiate its versions, because " +
                         unsupported_requests_text(one.trace.interference) + ".");
    }
  });
  if (!seen) return seen;
  seen->is_out_of_time = is_out_of_time;
  seen->prints_ids = std::ranges::any_of(
      reactions, [&](const std::string& line) { return !input.ids->distinct_in(line).empty(); });
  seen->reactions = std::move(reactions);
  return seen;
}

}  // namespace

Result<std::string> DraftRunner::in_worker(const std::function<Result<std::string>()>& work,
                                           Duration limit) const {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  Result<std::string> result =
      Error(Errc::timed_out,
            fmt::format("a run took more than {} s; --run-time gives it longer", limit / 1s));
  const auto with_sign = [&](std::uint64_t) {
    const Result<std::string> done = work();
    return done ? "+" + *done : "-" + done.error().detail;
  };
  std::string status = "starting the servers";
  run_in_workers(
      {0, 0}, 1, with_sign,
      {.on_result =
           [&](std::uint64_t, const std::string& text) {
             result = text.substr(1);
             if (text.starts_with('-')) result = Error(Errc::invalid_argument, text.substr(1));
           },
       .on_crash =
           [&](std::uint64_t, const std::string& how) {
             result = Error(Errc::internal, "the simulator was " + how);
           },
       .on_tick = [&] { hooks_.on_status(status); },
       .enough =
           [&] { return hooks_.is_interrupted() || std::chrono::steady_clock::now() > deadline; },
       .on_message = [&](std::uint64_t, std::string message) { status = std::move(message); }});
  return hooks_.is_interrupted() ? Error(Errc::cancelled) : result;
}

// Most runs differ only in their input, and the set-up may take longer than a run.
Result<> DraftRunner::set_up_servers(const Scenario& scenario) {
  std::vector<Program> needed = programs_of(scenario);
  for (Program& program : needed) {
    if (program.role() == Role::client) program.setup = std::exchange(program, {}).setup;
  }
  if (servers_ != nullptr && needed == prepared_for_) return {};

  hooks_.on_status("setting up the servers");
  Result<ServerData> data = data_after_setup(programs_of(scenario));
  if (hooks_.is_interrupted()) return Error(Errc::cancelled);
  servers_ = std::make_shared<const ServerData>(TRY(std::move(data)));
  prepared_for_ = std::move(needed);
  return {};
}

Result<Observation> DraftRunner::watch(const Draft& draft, std::int64_t records,
                                       const std::string& what, const ServerFault& fault) {
  hooks_.on_run(fmt::format("run {} of the program, {}", ++runs_, what));
  Result<Scenario> scenario = hooks_.scenario_of(draft);
  if (!scenario) return scenario.error();
  for (Program& program : programs_of(*scenario)) {
    if (program.role() != Role::client) continue;
    program.settle = records > 1 ? time_to_write : time_to_subscribe;
    if (!program.reads.empty()) program.records = records;
  }
  mask_secrets_of(*scenario);
  TRY(set_up_servers(*scenario));
  if (fault.kind != ServerFault::Kind::none) scenario = with_server_fault(*scenario, fault);

  // The run ends itself at the limit, and keeps what it has seen. That needs some more time.
  const auto work = [&]() -> Result<std::string> {
    return encode(TRY(watch_run(*scenario, *servers_, hooks_.time_limit)));
  };
  Observation seen = decode_observation(TRY(in_worker(work, hooks_.time_limit * 3 / 2)));
  const std::vector<Secret> secrets = secrets_of(programs_of(*scenario));
  for (std::set<std::string>* calls :
       {&seen.outputs, &seen.other_outputs, &seen.default_responses}) {
    for (const std::string& call : std::exchange(*calls, {}))
      calls->insert(without_secret_path(call, secrets));
  }
  return seen;
}

Result<std::optional<Observation>> DraftRunner::prove(const Draft& draft) {
  hooks_.on_run("running the file as `app` does, without faults");
  const Scenario scenario = TRY(hooks_.scenario_of(draft));
  const auto work = [&]() -> Result<std::string> {
    using enum BaselineFailure::Kind;
    const auto& prepared =
        prepare_applications(sample(scenario, baseline_seed).scenario, tell_pool);
    if (!prepared) {
      const auto& [kind, text, advice] = prepared.error();
      if (kind == loses_records || kind == duplicates_records || kind == breaks_check)
        return std::string();
      return Error(Errc::invalid_argument, text);
    }
    std::vector<TracedApp> applications;
    for (const auto& [trace, expectation] : prepared->baselines)
      applications.push_back({trace, expectation});
    return encode(observe(applications));
  };
  const std::string text = TRY(in_worker(work, baselines_max * hooks_.time_limit));
  return text.empty() ? std::nullopt : std::optional(decode_observation(text));
}

}  // namespace faultline::harness
