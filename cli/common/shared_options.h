// Defines the options that several commands share, so that each has the same spelling and unit
// everywhere.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "harness/campaign/worker_pool.h"

namespace CLI {
class App;
class Option;
class Validator;
}  // namespace CLI

namespace faultline::cli {

/// Turns a time, written as in a scenario (500ms, 10m), into nanoseconds.
CLI::Validator as_nanoseconds();
/// Turns a time into milliseconds. A bare number is accepted too, as in Kafka's settings.
CLI::Validator as_milliseconds();

/// Moves options under a heading of --help. Headings appear in the order of their first options.
void set_heading(CLI::App& sub, const std::string& heading,
                 std::initializer_list<const char*> names);

/// Adds --jobs. If the option is absent or 0, `jobs` becomes the number of cores that this process
/// may use.
void add_jobs_option(CLI::App& sub, unsigned& jobs);

/// Adds --seeds, which takes N or A..B, and --seed N.
void add_seeds_options(CLI::App& sub, const std::function<void(harness::SeedRange)>& take,
                       const std::string& default_text);

/// Adds --set KEY=VALUE, which may be repeated.
CLI::Option* add_set_option(CLI::App& sub, std::vector<std::string>& settings,
                            const std::string& help);

/// Adds --json, --junit and --github under the output heading. If the command already has --out,
/// that option moves there too.
void add_output_options(CLI::App& sub, bool& json, CiOptions& ci);

/// Chooses the seed for `--seed random`, and prints it on stderr.
std::uint64_t random_seed();

}  // namespace faultline::cli
