#include "app/servers/kafka/library/scenarios.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/model/applications.h"
#include "app/servers/kafka/error_codes.h"
#include "app/servers/kafka/request_probes.h"
#include "base/text.h"
#include "checkers/rules.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

constexpr std::string_view seed_word = "{{seed}}";

struct LibraryWorkload {
  std::string_view name;
  std::vector<std::string_view> libraries;
  std::vector<ApiKey> requests;  // Faults target these, besides Metadata.
  /// It computes what its topics must hold, so nobody may delete them.
  bool needs_records = false;
};

// The programs are in tests/clients/.
const std::vector<LibraryWorkload>& library_workloads() {
  using enum ApiKey;
  static const std::vector<LibraryWorkload> workloads = [] {
    const std::vector<std::string_view> clients{"java", "librdkafka", "franz-go"};
    std::vector<LibraryWorkload> all{
        {"producing", clients, {produce, init_producer_id}},
        {"transacting",
         clients,
         {find_coordinator, init_producer_id, produce, add_offsets_to_txn, txn_offset_commit,
          end_txn}},
        {"classic-group",
         clients,
         {find_coordinator, join_group, sync_group, heartbeat, leave_group, offset_fetch,
          offset_commit, list_offsets, fetch}},
        {"consumer-group",
         clients,
         {find_coordinator, consumer_group_heartbeat, offset_fetch, offset_commit, list_offsets,
          fetch}},
        {"sharing",
         clients,
         {find_coordinator, share_group_heartbeat, share_fetch, share_acknowledge}},
        {"administering",
         clients,
         {find_coordinator, list_offsets, offset_fetch, offset_commit, delete_records}}};
    for (const std::string_view name : {"windows", "joins", "punctuators", "global-stores"}) {
      all.push_back({name,
                     {"streams"},
                     {find_coordinator, join_group, sync_group, offset_fetch, offset_commit,
                      list_offsets, fetch, produce, txn_offset_commit, end_txn},
                     true});
    }
    return all;
  }();
  return workloads;
}

/// A fatal code would need a cause, and any other would contradict what the brokers know. Only
/// a damaged batch gets CORRUPT_MESSAGE, so a workload takes that for a mistake of its library.
std::vector<std::string_view> retriable_errors(const FaultParameters& fault) {
  const RequestProbes* const request = probes_named(fault.when);
  std::vector<std::string_view> names;
  for (const InjectedError& error : injected_errors()) {
    if (request != nullptr && error.api == request->api && !error.is_fatal &&
        error.code != protocol::ErrorCode::corrupt_message)
      names.push_back(to_string(error.code));
  }
  return names;
}

// Some families of the profile target Metadata, which each client sends. This function copies those
// for each request of the workload. Together the copies come as often as their original.
Named<FaultFamily> families_for(const Named<FaultFamily>& stated, const LibraryWorkload& workload) {
  const RequestProbes& original = *probes_of(ApiKey::metadata);
  std::vector<ApiKey> requests = workload.requests;
  requests.push_back(ApiKey::metadata);

  Named<FaultFamily> families;
  for (const auto& [name, family] : stated) {
    const bool holds_it = family.request == to_string(original.api);
    if (!holds_it && !original.has_probe(family.when)) {
      families.emplace(name, family);
      continue;
    }
    for (const ApiKey api : requests) {
      FaultFamily copy = family;
      copy.kind = family_kind(name, family);
      copy.every *= std::ssize(requests);
      if (holds_it) copy.request = to_string(api);
      if (family.when == original.before.name) copy.when = probes_of(api)->before.name;
      if (family.when == original.after.name) copy.when = probes_of(api)->after.name;
      if (copy.error != any_retriable_error || !retriable_errors(copy).empty())
        families.emplace(fmt::format("{}_{}", name, to_string(api)), std::move(copy));
    }
  }
  return families;
}

}  // namespace

void check_library_tables(const Scenario& scenario, Problems& problems) {
  if (programs_of(scenario).size() > 1)
    return problems.add("program", "a scenario with suspect = \"library\" has no other program");
  const Program& program = programs_of(scenario).front();
  const std::string path = item_path("program", 0);
  if (program.role() != Role::client)
    problems.add(path + ".role", "the workload of a library is a client");
  if (!has_brokers(scenario)) problems.add("cluster.brokers", "a library needs at least 1");
  if (!scenario.steps.empty()) problems.add("step", "the workload of a library takes no steps");

  ApplicationKeys allowed;
  allowed.suspect = Suspect::library;
  allowed.pass_environment = program.pass_environment;
  allowed.passed_values = program.passed_values;
  if (static_cast<const ApplicationKeys&>(program) != allowed)
    problems.add(path + ".suspect",
                 "the workload of a library prints its own history. Remove the keys of an "
                 "application, such as `reads`, `writes` and `guarantee`");

  const auto seed = program.parameters.find("seed");
  if (seed != program.parameters.end() && !integer_value<std::uint32_t>(seed->second.text))
    problems.add(path + ".parameters.seed", "expected a number from 0 to 4294967295");

  const auto rule = program.parameters.find(rule_parameter);
  if (rule != program.parameters.end() && !checkers::blames_library(rule->second.text))
    problems.add(path + ".parameters.rule",
                 "expected a rule for libraries, such as \"call-overdue\"");
}

void sample_library_tables(SampledScenario& sampled) {
  Scenario& scenario = sampled.scenario;
  const RandomSource source = sampled.source.child("library");
  // It fits the integers of each language.
  const std::string seed = std::to_string(source.stream("seed").between(1, INT32_MAX));
  if (programs_of(scenario).front().parameters.try_emplace("seed", ConfigText{seed}).second)
    sampled.mask.push_back("the workload's seed = " + seed);

  // The library would create a deleted topic again, without its partitions and replicas.
  if (any_admin_does(scenario, AdminAction::recreate_topic))
    spec_of(scenario).cluster.config.try_emplace("auto.create.topics.enable", ConfigText{"false"});

  const auto pick_error = [&](const std::string& name, FaultParameters& fault) {
    if (fault.error != any_retriable_error) return;
    const std::vector<std::string_view> names = retriable_errors(fault);
    // Without a request, each one gets its usual code.
    fault.error = names.empty() ? "" : source.stream("error of " + name).pick(std::span(names));
  };
  for (std::size_t index = 0; index < scenario.faults.size(); ++index)
    pick_error(item_path("fault", index), scenario.faults[index]);
  for (auto& [name, family] : scenario.chaos.families) pick_error(name, family);
}

std::vector<Scenario> library_variants(const Scenario& profile) {
  std::vector<Scenario> variants;
  for (const LibraryWorkload& workload : library_workloads()) {
    Scenario of_workload = profile;
    of_workload.chaos.families = families_for(profile.chaos.families, workload);
    if (workload.needs_records) {
      std::erase_if(spec_of(of_workload).admins, [](const Admin& admin) {
        return std::ranges::contains(admin.actions, AdminAction::recreate_topic);
      });
    }
    for (const std::string_view library : workload.libraries) {
      Scenario& variant = variants.emplace_back(of_workload);
      variant.name += fmt::format("-{}-{}", library, workload.name);
      programs_of(variant).front().command = {fmt::format("faultline-client-{}", library),
                                              std::string(workload.name), std::string(seed_word)};
    }
  }
  return variants;
}

std::string library_workload(const Program& program) {
  const auto seed = std::ranges::find(program.command, seed_word);
  return seed == program.command.begin() ? "" : *(seed - 1);
}

std::vector<std::string> library_command(const Program& program) {
  std::vector<std::string> words = program.command;
  std::ranges::replace(words, seed_word, program.parameters.at("seed").text);
  return words;
}

}  // namespace faultline::harness
