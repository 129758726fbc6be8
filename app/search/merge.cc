#include "app/search/merge.h"

#include <fmt/format.h>
#include <algorithm>
#include "app/search/verdict.h"
#include "base/text.h"
#include "reports/fault_matrix.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

constexpr std::uint64_t shards_max = 1000;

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

Result<Shards> read_shards(const ShardFiles& files) {
  if (files.empty())
    return Error(Errc::invalid_argument, "expected the files of the shards, such as shard-*.json");

  Shards shards;
  KnownIdentity identity;
  for (const auto& [path, text] : files) {
    const JsonValue result = parse_json(text);
    const JsonValue& about = member(result, "shard");
    const std::optional<Shard> shard = parse_shard(text_in(about, "part"));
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
                   fmt::format("{} is one of {} shards, and {} is one of {}", files.front().first,
                               shards.count, path, shard->count));
    if (!shards.results.emplace(shard->index, result).second)
      return Error(Errc::invalid_argument,
                   path + ": another file has shard " + text_in(about, "part") + " too");
  }
  return shards;
}

/// Each failure keeps the report of the first shard that has it, and gets the tables of all.
JsonValue failures_of_all(const Shards& shards) {
  JsonValue all = JsonValue::array();
  for (const auto& [index, result] : shards.results) {
    for (const JsonValue& failure : member(result, "failures")) {
      if (!failure.is_object()) continue;
      const auto known = std::find_if(all.begin(), all.end(), [&](const JsonValue& one) {
        return text_in(one, "id") == text_in(failure, "id");
      });
      if (known == all.end()) {
        all.push_back(failure);
        continue;
      }

      (*known)["runs"] = count_in(*known, "runs") + count_in(failure, "runs");
      const std::string tables = text_in(*known, "accept");
      if (tables.find(text_in(failure, "accept")) == std::string::npos)
        (*known)["accept"] = tables + "\n" + text_in(failure, "accept");
    }
  }
  return all;
}

/// Requires: `all` has the verdict on everything else.
void add_accepted_of_all(const Shards& shards, JsonValue& all) {
  bool is_complete = rank_of(all) == 0;
  std::vector<JsonValue> accepted;
  for (const auto& [shard, result] : shards.results) {
    is_complete = is_complete && member(result, "complete") == true;
    std::size_t index = 0;
    for (const JsonValue& one : member(result, "accepted")) {
      if (index == accepted.size())
        accepted.push_back({{"name", text_in(one, "name")},
                            {"reason", text_in(one, "reason")},
                            {"place", text_in(one, "place")}});
      JsonValue& sum = accepted[index++];
      sum["runs"] = count_in(sum, "runs") + count_in(one, "runs");
    }
  }

  std::size_t occurred = 0;
  for (JsonValue& one : accepted) {
    const std::uint64_t runs = count_in(one, "runs");
    if (runs > 0) ++occurred;
    one["no_longer_occurs"] = is_complete && runs == 0;
    all["warnings"].push_back("accepted: " +
                              accepted_text(text_in(one, "name"), text_in(one, "reason"),
                                            text_in(one, "place"), runs, is_complete));
  }
  all.update({{"complete", is_complete}, {"accepted", accepted}});
  const std::string verdict = text_in(all, "verdict");
  if (rank_of(all) == 0)
    all["verdict"] = verdict.substr(0, verdict.find(accepted_exception)) + exception_for(occurred);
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
  reports::FaultMatrix matrix;
  for (const auto& [index, result] : shards.results) {
    matrix.add(reports::read_matrix(member(result, "matrix")));
    for (const char* name : {"runs", "storms", "inconclusive_runs", "settled_runs", "required_runs",
                             "required_runs_left", "required_runs_missed", "rare_runs_left"})
      sums[name] = count_in(sums, name) + count_in(result, name);
    for (const auto& kind : member(result, "faults").items()) {
      JsonValue& row = sums["faults"][kind.key()];
      for (const char* name :
           {"runs", "required", "required_made", "failures", "accepted", "inconclusive"})
        row[name] = count_in(row, name) + count_in(kind.value(), name);
    }
    for (const auto& excuse : member(result, "excuses").items())
      sums["excuses"][excuse.key()] = count_in(sums["excuses"], excuse.key()) +
                                      count_in(member(result, "excuses"), excuse.key());
    for (const JsonValue& one : member(result, "warnings")) warnings.insert(plain_text_of(one));
    for (const JsonValue& one : member(result, "unchecked")) unchecked.insert(plain_text_of(one));
  }
  all.update(sums);
  all.update({{"warnings", warnings},
              {"unchecked", unchecked},
              {"matrix", matrix_json(matrix)},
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
                             count_in(all, "runs") <= count_in(all, "inconclusive_runs") ||
                             count_in(all, "required_runs_left") > 0;
  if (is_incomplete && rank_of(all) == 0)
    all.update(
        {{"verdict", "incomplete"}, {"exit_code", static_cast<unsigned>(ExitCode::no_verdict)}});
  all["failures"] = failures_of_all(shards);
  add_accepted_of_all(shards, all);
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

std::optional<Shard> parse_shard(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::uint64_t part = integer_value<std::uint64_t>(text.substr(0, slash)).value_or(0);
  const std::uint64_t count = integer_value<std::uint64_t>(text.substr(slash + 1)).value_or(0);
  if (part == 0 || part > count || count > shards_max) return std::nullopt;
  return Shard{part - 1, count};
}

Result<MergedShards> merge_results(const ShardFiles& files) {
  const Shards shards = TRY(read_shards(files));
  const JsonValue json = merged(shards);
  MergedShards all{json, static_cast<ExitCode>(count_in(json, "exit_code")),
                   text_in(json, "verdict"), summary_of(json, shards.count), ""};

  for (const auto& [index, result] : shards.results) {
    const std::string report = text_in(member(result, "failure"), "report");
    const bool is_only_part = rank_of(result) == 0 && all.code != ExitCode::ok;
    all.table += fmt::format("  shard {:<4}{:>5} runs  {}{}\n", index + 1, count_in(result, "runs"),
                             is_only_part ? "no failure" : text_in(result, "verdict"),
                             report.empty() ? "" : ", see " + report);
  }
  if (json["failures"].size() > 1) {
    std::vector<reports::Row> rows;
    for (const JsonValue& one : json["failures"])
      rows.push_back({fmt::format("failure {}", rows.size() + 1),
                      text_in(one, "text") + (one.contains("report") ? "; see " : "") +
                          text_in(one, "report")});
    all.table += "\n" + reports::rows_text(rows);
  }
  const reports::Row matrix{"matrix", matrix_summary(reports::read_matrix(json["matrix"]))};
  all.table += "\n" + reports::rows_text({&matrix, 1});
  if (!json["warnings"].empty()) all.table += "\n";
  for (const JsonValue& warning : json["warnings"])
    all.table += "  " + plain_text_of(warning) + "\n";
  return all;
}

}  // namespace faultline::harness
