#include "cli/verify/verify.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <ostream>

#include "cli/common/conclude.h"
#include "cli/histories/promises.h"
#include "cli/verify/drill_report.h"
#include "harness/campaign/output_files.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// Closing the terminal ends the drill as Ctrl-C does, unless the drill runs under nohup.
void treat_hangup_as_interrupt() {
  if (std::signal(SIGHUP, [](int) { std::raise(SIGTERM); }) == SIG_IGN)
    std::signal(SIGHUP, SIG_IGN);
}

checkers::Acks verified_acks(const VerifyOptions& options) {
  if (options.acks == "all") return checkers::Acks::all;
  return options.acks == "1" ? checkers::Acks::leader : checkers::Acks::none;
}

client::GroupProtocol verified_group_protocol(const VerifyOptions& options) {
  using client::GroupProtocol;
  if (options.group_protocol == "classic") return GroupProtocol::classic;
  return options.group_protocol == "consumer" ? GroupProtocol::consumer
                                              : GroupProtocol::cooperative;
}

Result<harness::verify::Plan> verify_plan_of(const VerifyOptions& options,
                                             const ClientSession& session, const Env& env) {
  constexpr std::uint64_t names = std::uint64_t{1} << 32;
  harness::verify::Plan plan{.cluster = session.cluster(),
                             .name = fmt::format("{}-{:08x}", options.prefix,
                                                 env.random.stream("verify.name").below(names)),
                             .partitions = options.partitions,
                             .replication_factor = options.replication_factor,
                             .acks = verified_acks(options),
                             .records_per_second = options.rate,
                             .record_bytes = options.record_bytes,
                             .groups = options.groups,
                             .transactions = options.transactions,
                             .group_protocol = verified_group_protocol(options),
                             .wait_max = Duration(options.wait_ns)};
  plan.cluster.connection.request_timeout = std::chrono::milliseconds(options.client.timeout_ms);

  for (const std::string& text : options.settings) {
    auto [key, value] = TRY(parse_setting(text));
    plan.topic_settings[key] = std::move(value);
  }

  // Validate the guarantees against a dummy history now, rather than after the drill. They must not
  // refer to groups or partitions, because the drill generates those names.
  checkers::LogHistory sample;
  sample.operations.emplace_back().invoked = Time(1s);
  for (const std::string& text : options.promised) {
    GivenPromises given;
    Result<> valid = add_promise(text, given);
    if (valid && !promises_for(sample, given))
      valid =
          Error(Errc::invalid_argument, "expected a guarantee that names no group or partition");
    const bool needs_acks = text.starts_with("writes=") || text.starts_with("produce-p99=");
    if (valid && plan.acks == checkers::Acks::none && needs_acks)
      valid = Error(Errc::invalid_argument,
                    "it cannot be measured with --acks 0, because no write is acknowledged");
    if (!valid)
      return Error(Errc::invalid_argument,
                   fmt::format("--guarantee {}: {}", text, valid.error().detail));
  }
  return plan;
}

ExitCode end_drill(const VerifyOptions& options, reports::Conclusion conclusion,
                   const std::string& body, nlohmann::ordered_json json) {
  return conclude(std::move(conclusion), options.ci, "verify", 0,
                  [&](const reports::Conclusion& final) {
                    if (!options.json) return fmt::print("{}\n{}", final.headline(), body);
                    json["conclusion"] = conclusion_json(final);
                    fmt::print("{}\n", reports::json_text(json));
                  });
}

void print_leftover_resources(const Drill& drill) {
  for (const harness::verify::Resource& left : drill.left) {
    const std::string why =
        left.error.empty() ? "is kept" : "could not be removed (" + left.error + ")";
    std::fprintf(stderr, "%s\n",
                 fmt::format("faultline verify: the {0} {1} {2}; `faultline {0} delete` removes it",
                             left.kind, left.name, why)
                     .c_str());
  }
}

Result<harness::EvidenceFolder> reserve_drill_folder(const std::string& out) {
  harness::EvidenceFolder folder = TRY(harness::EvidenceFolder::reserve(out, out + "/drill-"));
  TRY(harness::prepare_folder(folder.path(),
                              {"report.html", "history.jsonl", harness::fault_log_name}));
  if (folder.path() != out)
    std::fprintf(
        stderr, "faultline verify: %s keeps the files of another drill, so this one writes to %s\n",
        out.c_str(), folder.path().c_str());
  return folder;
}

// The files are written first, because Ctrl-C may have ended the program that reads stdout.
ExitCode conclude_drill(const VerifyOptions& options, const ClientSession& session,
                        const harness::EvidenceFolder& folder, Drill drill) {
  if (drill.fault) {
    const Time end = drill.fault->end().value_or(drill.load_end);
    drill.history.faults.push_back({"fault_command", cluster_lane, drill.fault->begin(), end});
  }

  const Result<DrillReport> report = check_drill(options, std::move(drill));
  if (!report) return session.usage(report.error().detail);
  reports::Conclusion conclusion(1, "drills");
  reports::Part part = report->part;
  part.details = report->headline + "\n" + report->body;
  conclusion.add(std::move(part));
  if (conclusion.verdict() != reports::Outcome::interrupted)
    conclusion.set_headline(report->headline);

  Result<> saved = report->history_saved;
  if (saved) saved = harness::save_output(options.report_file(), report->html);
  if (saved && conclusion.verdict() == reports::Outcome::passed && !report->has_loss)
    saved = folder.mark_as_passed();
  conclusion.record_output("--out", saved);
  if (!saved) static_cast<void>(session.fail(saved.error().detail));
  return end_drill(options, std::move(conclusion), report->body, report->json);
}

}  // namespace

ExitCode verify(VerifyOptions options) {
  // The topics must be removed even if the progress can no longer be written.
  std::signal(SIGPIPE, SIG_IGN);
  treat_hangup_as_interrupt();

  ClientSession session("verify", options.client);
  std::optional<harness::EvidenceFolder> folder;
  Drill drill;
  const ExitCode code = session.run([&](Env& env) {
    const Result<harness::verify::Plan> plan = verify_plan_of(options, session, env);
    if (!plan) return session.usage(plan.error().detail);
    Result<harness::EvidenceFolder> reserved = reserve_drill_folder(options.out);
    if (!reserved) return session.usage(reserved.error().detail);
    options.out = folder.emplace(*std::move(reserved)).path();
    if (!prepare_conclusion(options.ci)) return ExitCode::usage;

    drill = run_drill(options, *plan, *folder, session, env);
    return ExitCode::ok;
  });
  if (code != ExitCode::ok) return code;

  print_leftover_resources(drill);
  if (!drill.not_started) return conclude_drill(options, session, *folder, std::move(drill));

  const bool is_interrupted = drill.ending == Drill::Ending::interrupted;
  reports::Conclusion conclusion(1, "drills");
  conclusion.add(reports::Part::not_passed(
      "drill", is_interrupted ? reports::Outcome::interrupted : reports::Outcome::no_verdict,
      *drill.not_started));
  return end_drill(options, std::move(conclusion), "",
                   {{"verdict", "unknown"}, {"reason", *drill.not_started}});
}

}  // namespace faultline::cli
