#include "cli/common/shared_options.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <optional>
#include <random>

#include "base/text.h"
#include "cli/common/process_limits.h"
#include "harness/scenario/text_values.h"

namespace faultline::cli {
namespace {

std::optional<Duration> time_of_option(const std::string& text) {
  const std::optional<Duration> time = harness::parse_duration(text);
  return time && *time >= Duration{} && *time <= std::chrono::years(1) ? time : std::nullopt;
}

std::string no_time(const std::string& text) {
  return "'" + text + "' is not a time such as 500ms, 90s or 10m";
}

/// Parses "A..B" or a single number N. N means the seeds 1..N if `is_count` is true, and otherwise
/// only seed N.
std::optional<harness::SeedRange> parse_seeds(std::string_view text, bool is_count) {
  const std::size_t dots = text.find("..");
  const bool is_range = dots != std::string_view::npos;
  const std::optional<std::uint64_t> last =
      integer_value<std::uint64_t>(is_range ? text.substr(dots + 2) : text);
  std::optional<std::uint64_t> first = is_count ? 1 : last;
  if (is_range) first = integer_value<std::uint64_t>(text.substr(0, dots));
  if (!first || !last || *first > *last) return std::nullopt;

  // A range that ends at UINT64_MAX would leave no value to mean "no more seeds".
  if (*last == UINT64_MAX && (is_range || is_count)) return std::nullopt;
  return harness::SeedRange{*first, *last};
}

}  // namespace

// The seed is printed before the run, so that it is known even if the run hangs.
std::uint64_t random_seed() {
  const std::uint64_t seed = std::random_device()();
  fmt::print(stderr, "random seed: {}\n", seed);
  return seed;
}

CLI::Validator as_nanoseconds() {
  const auto convert = [](std::string& text) -> std::string {
    const std::optional<Duration> time = time_of_option(text);
    if (!time) return no_time(text);
    text = std::to_string(time->count());
    return {};
  };
  return {convert, ""};
}

CLI::Validator as_milliseconds() {
  const auto convert = [](std::string& text) -> std::string {
    const std::optional<Duration> time =
        time_of_option(integer_value<std::int64_t>(text) ? text + "ms" : text);
    if (!time) return no_time(text);
    text = std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*time).count());
    return {};
  };
  return {convert, ""};
}

void set_heading(CLI::App& sub, const std::string& heading,
                 std::initializer_list<const char*> names) {
  for (const char* name : names) sub.get_option(name)->group(heading);
}

void add_jobs_option(CLI::App& sub, unsigned& jobs) {
  jobs = usable_workers();
  const auto take = [&jobs](const unsigned& count) {
    jobs = count == 0 ? usable_workers() : count;
  };
  sub.add_option_function<unsigned>("--jobs,-j", take,
                                    "The number of worker processes; default: one per core")
      ->check(CLI::Range(0, 1024).description(""))
      ->type_name("N");
}

void add_seeds_options(CLI::App& sub, const std::function<void(harness::SeedRange)>& take,
                       const std::string& default_text) {
  const auto add = [&](const std::string& name, bool is_count, const std::string& help) {
    const auto parse = [=](const std::string& text) {
      if (text == "random" && !is_count) {
        const std::uint64_t seed = random_seed();
        return take({seed, seed});
      }
      const std::optional<harness::SeedRange> seeds = parse_seeds(text, is_count);
      if (!seeds)
        throw CLI::ValidationError(
            name + " " + text +
            (is_count ? ": expected a number or a range such as 1..1000"
                      : ": expected a number, a range such as 1..1000, or random"));
      take(*seeds);
    };
    return sub.add_option_function<std::string>(name, parse, help);
  };

  CLI::Option* seeds =
      add("--seeds", true,
          "The number of seeds to run, or a range such as 1..1000; default: " + default_text)
          ->type_name("N|A..B");
  add("--seed", false, "Run only this seed, or a random one")
      ->type_name("N|random")
      ->excludes(seeds);
}

CLI::Option* add_set_option(CLI::App& sub, std::vector<std::string>& settings,
                            const std::string& help) {
  return sub.add_option("--set", settings, help)->type_name("KEY=VALUE")->allow_extra_args(false);
}

void add_output_options(CLI::App& sub, bool& json, CiOptions& ci) {
  sub.add_flag("--json", json, "Print the result as JSON");
  sub.add_option("--junit", ci.junit, "Write the verdicts as JUnit XML (docs/guides/testing/ci.md)")
      ->type_name("FILE");
  sub.add_flag("--github,!--no-github", ci.github, "Print annotations for GitHub Actions on stderr")
      ->envname("GITHUB_ACTIONS");
  set_heading(sub, "Output", {"--json", "--junit", "--github"});
  if (sub.get_option_no_throw("--out") != nullptr) set_heading(sub, "Output", {"--out"});
}

}  // namespace faultline::cli
