#include "app/init/output_roles.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/init/outputs.h"

namespace faultline::harness {
namespace {

/// A row without an id is no copy of the record: many programs store a missing member as empty.
bool gets_records_of(const Observation& seen, const std::string& output) {
  return is_message_output(output) ? seen.writes_to(output) : seen.outputs.contains(output);
}

std::string first_error_with_input(const ComparedRuns& runs) {
  if (!runs.good.error_about_input.empty()) return runs.good.error_about_input;
  for (const auto& [form, text] : runs.good.errors) {
    if (!runs.idle.errors.contains(form)) return text;
  }
  return {};
}

}  // namespace

bool is_message_output(const std::string& output) { return output.find(' ') == std::string::npos; }

bool take_anything(const std::set<std::string>& outputs, const DamagedRuns& damaged) {
  return std::ranges::all_of(outputs, [&](const std::string& one) {
    return gets_records_of(damaged.other_members, one) || gets_records_of(damaged.malformed, one);
  });
}

std::string doubt_about(const std::set<std::string>& outputs, const ComparedRuns& runs) {
  ENSURE(!outputs.empty());
  const std::string error = first_error_with_input(runs);
  const auto is_shared = [&](const std::string& one) {
    // An aggregate has no ids in either run, and may count the failures.
    return runs.good.outputs.contains(one) ? take_anything({one}, runs.damaged)
                                           : runs.damaged.other_members.writes_to(one);
  };
  const bool fails_guess = !runs.is_users_record && !runs.good.error_about_input.empty();
  if (fails_guess || (!error.empty() && std::ranges::any_of(outputs, is_shared)))
    return fmt::format("The program has logged \"{}\".", error);
  if (runs.is_users_record || !take_anything(outputs, runs.damaged)) return {};

  const auto gets_malformed = [&](const std::string& one) {
    return gets_records_of(runs.damaged.malformed, one);
  };
  if (runs.decodes_json && std::ranges::all_of(outputs, gets_malformed))
    return "The project's code decodes JSON, but records that are no JSON arrive there too.";
  for (const std::string& server : runs.good.used_databases) {
    const auto is_there = [&](const std::string& one) { return IoChannel(one).prefix == server; };
    if (std::ranges::none_of(runs.good.outputs, is_there) &&
        std::ranges::none_of(runs.good.other_outputs, is_there))
      return fmt::format("Damaged records arrive there too, and none was written to {}.", server);
  }
  return {};
}

Observation without_effects_of_outage(Observation seen) {
  seen.missing_addresses.clear();
  seen.crash.clear();
  seen.skips_partitions = false;
  seen.other_outputs.clear();
  return seen;
}

std::set<std::string> outputs_of_failure(const Observation& failed, const Observation& good) {
  std::set<std::string> found = failed.outputs;
  found.insert(failed.other_outputs.begin(), failed.other_outputs.end());
  std::erase_if(found, [&](const std::string& one) {
    return !gets_records_of(failed, one) || good.writes_to(one) || is_telemetry(one) ||
           failed.retry_outputs.contains(one);
  });
  return found;
}

}  // namespace faultline::harness
