#include "cli/app/shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/text.h"
#include "cli/app/test_identity.h"
#include "cli/common/colour.h"
#include "harness/app/records/json.h"
#include "harness/campaign/files.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using harness::JsonValue;

constexpr std::uint64_t shards_max = 1000;

std::optional<harness::Shard> parse_shard(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::uint64_t part = integer_value<std::uint64_t>(text.substr(0, slash)).value_or(0);
  const std::uint64_t count = integer_value<std::uint64_t>(text.substr(slash + 1)).value_or(0);
  if (part == 0 || part > count || count > shards_max) return std::nullopt;
  return harness::Shard{part - 1, count};
}

// The files come from outside, so a member of another type counts as absent.
const JsonValue& member(const JsonValue& json, const std::string& name) {
  static const JsonValue absent;
  return json.is_object() && json.contains(name) ? json.at(name) : absent;
}

std::uint64_t count_in(const JsonValue& json, const std::string& name) {
  return member(json, name).is_number_unsigned() ? member(json, name).get<std::uint64_t>() : 0;
}

std::string text_in(const JsonValue& json, const std::string& name) {
  return member(json, name).is_string() ? member(json, name).get<std::string>() : "";
}

/// A loss outranks a stall, and both outrank a result without a verdict.
std::int64_t rank_of(const JsonValue& result) {
  constexpr std::array order{
      ExitCode::ok,       ExitCode::no_verdict,        ExitCode::interrupted,
      ExitCode::internal, ExitCode::liveness_violated, ExitCode::safety_violated};
  return std::ranges::find(order, static_cast<ExitCode>(count_in(result, "exit_code"))) -
         order.begin();
}

struct Shards {
  std::uint64_t count = 0;
  std::map<std::uint64_t, JsonValue> results;  // The key is the shard's index.
};

/// For each part of the test's identity, its value and the first file that has it.
using KnownIdentity = std::map<std::string, std::pair<std::string, std::string>>;

Result<> check_same_test(const std::string& path, const JsonValue& result, KnownIdentity& known) {
  for (const IdentityPart& part : identity_parts) {
    const std::string value = text_in(member(member(result, "shard"), "of_test"), part.name);
    // A program that fails without faults gets no plan.
    const bool is_plan = std::string_view(part.name) == "plan";
    if (value.empty() && is_plan && member(result, "violated") == true) continue;
    if (value.empty())
      return Error(Errc::invalid_argument,
                   path +
                       ": it does not say which test it belongs to. Run that shard again with "
                       "this version of Faultline");

    const auto& [first_value, first_path] = known.try_emplace(part.name, value, path).first->second;
    if (value != first_value)
      return Error(
          Errc::invalid_argument,
          fmt::format("{} and {} are shards of different tests: they differ in {}. Run all "
                      "shards on the same code, and change only --shard",
                      first_path, path, part.difference));
  }
  return {};
}

Result<Shards> read_shards(const std::vector<std::string>& paths) {
  if (paths.empty())
    return Error(Errc::invalid_argument, "expected the files of the shards, such as shard-*.json");

  Shards shards;
  KnownIdentity identity;
  for (const std::string& path : paths) {
    const JsonValue result = harness::parse_json(TRY(harness::read_whole_input(path)));
    const JsonValue& about = member(result, "shard");
    const std::optional<harness::Shard> shard = parse_shard(text_in(about, "part"));
    if (!shard || !member(result, "exit_code").is_number_unsigned())
      return Error(
          Errc::invalid_argument,
          path + (text_in(result, "verdict").empty()
                      ? ": expected the output of `faultline app --shard I/N --json`"
                      : ": this is no result of a shard. It says: " + text_in(result, "verdict")));

    TRY(check_same_test(path, result, identity));
    if (shards.results.empty()) shards.count = shard->count;
    if (shards.count != shard->count)
      return Error(Errc::invalid_argument,
                   fmt::format("{} is one of {} shards, and {} is one of {}", paths.front(),
                               shards.count, path, shard->count));
    if (!shards.results.emplace(shard->index, result).second)
      return Error(Errc::invalid_argument,
                   path + ": another file has shard " + text_in(about, "part") + " too");
  }
  return shards;
}

/// Returns the worst result, with the counts of all.
JsonValue merged(const Shards& shards) {
  JsonValue all = std::ranges::max_element(shards.results, {}, [](const auto& one) {
                    return rank_of(one.second);
                  })->second;
  for (const char* own :
       {"shard", "conditions", "starts", "behaviours", "last_new_behaviour_in_run", "wall_seconds"})
    all.erase(own);

  JsonValue sums{{"faults", JsonValue::object()}};
  std::set<std::string> warnings;
  std::set<std::string> unchecked;
  for (const auto& [index, result] : shards.results) {
    for (const char* name : {"runs", "inconclusive_runs", "settled_runs", "required_runs",
                             "required_runs_left", "required_runs_missed", "rare_runs_left"})
      sums[name] = count_in(sums, name) + count_in(result, name);
    for (const auto& kind : member(result, "faults").items()) {
      JsonValue& row = sums["faults"][kind.key()];
      for (const char* name : {"runs", "required", "required_made", "failures", "inconclusive"})
        row[name] = count_in(row, name) + count_in(kind.value(), name);
    }
    for (const JsonValue& one : member(result, "warnings"))
      warnings.insert(harness::plain_text_of(one));
    for (const JsonValue& one : member(result, "unchecked"))
      unchecked.insert(harness::plain_text_of(one));
  }
  all.update(sums);
  all.update({{"warnings", warnings},
              {"unchecked", unchecked},
              {"untried", JsonValue::array()},
              {"missing_shards", JsonValue::array()}});

  for (const auto& kind : all["faults"].items()) {
    const bool has_verdict =
        count_in(kind.value(), "runs") > count_in(kind.value(), "inconclusive");
    if (count_in(kind.value(), "required") > 0 && !has_verdict && kind.key() != "pairs")
      all["untried"].push_back(kind.key());
  }
  for (std::uint64_t index = 0; index < shards.count; ++index) {
    if (!shards.results.contains(index)) all["missing_shards"].push_back(index + 1);
  }
  const bool is_incomplete = !all["untried"].empty() || !all["missing_shards"].empty() ||
                             count_in(all, "runs") == 0 || count_in(all, "required_runs_left") > 0;
  if (is_incomplete && rank_of(all) == 0)
    all.update(
        {{"verdict", "incomplete"}, {"exit_code", static_cast<unsigned>(ExitCode::no_verdict)}});
  return all;
}

std::string summary_of(const JsonValue& all, std::uint64_t shards) {
  if (all.contains("failure")) return text_in(all["failure"], "text");
  std::string text = fmt::format("{} runs with faults in {} of {} shards", count_in(all, "runs"),
                                 shards - all["missing_shards"].size(), shards);
  if (!all["missing_shards"].empty())
    text += "; the shards " + all["missing_shards"].dump() + " are missing";
  if (const std::uint64_t left = count_in(all, "required_runs_left"))
    text += fmt::format("; {} of their {} required runs were not made", left,
                        count_in(all, "required_runs"));
  if (!all["untried"].empty()) text += "; no verdict for " + all["untried"].dump();
  return text;
}

}  // namespace

Result<harness::Shard> shard_of(const AppOptions& options) {
  if (options.shard.empty()) return harness::Shard();
  if (options.tested.real_time)
    return Error(Errc::invalid_argument, "--shard: in real time each job would have another plan");
  if (const std::optional<harness::Shard> shard = parse_shard(options.shard)) return *shard;
  return Error(Errc::invalid_argument,
               "--shard: expected I/N with I from 1 to N, such as 2/4, and at most 1000 shards");
}

ExitCode merge_shards(const AppOptions& options) {
  if (!prepare_ci(options.ci)) return ExitCode::usage;
  const Result<Shards> shards = read_shards(options.tested.command);
  if (!shards) {
    fmt::print(stderr, "--merge: {}\n", shards.error().detail);
    return ExitCode::usage;
  }

  const JsonValue all = merged(*shards);
  const auto status = static_cast<ExitCode>(count_in(all, "exit_code"));
  const std::string summary = summary_of(all, shards->count);
  std::FILE* to = options.json ? stderr : stdout;
  fmt::print(
      to, "{}: {}\n\n",
      coloured(to, status == ExitCode::ok ? Colour::green : Colour::red, text_in(all, "verdict")),
      summary);
  for (const auto& [index, result] : shards->results) {
    const std::string report = text_in(member(result, "failure"), "report");
    const bool is_only_part = rank_of(result) == 0 && status != ExitCode::ok;
    fmt::print(to, "  shard {:<4}{:>5} runs  {}{}\n", index + 1, count_in(result, "runs"),
               is_only_part ? "no failure" : text_in(result, "verdict"),
               report.empty() ? "" : ", see " + report);
  }
  if (!all["warnings"].empty()) fmt::print(to, "\n");
  for (const JsonValue& warning : all["warnings"])
    fmt::print(to, "  {}\n", harness::plain_text_of(warning));
  if (options.json) fmt::print("{}\n", reports::json_text(all, 2));

  using Status = reports::TestCase::Status;
  reports::TestCase test{.name = "all shards", .message = summary};
  if (status != ExitCode::ok) {
    test.status = member(all, "violated") == true ? Status::failure : Status::error;
    test.type = text_in(all, "verdict");
  }
  return tell_ci(options.ci, "app", std::span(&test, 1), 0, status);
}

}  // namespace faultline::cli
