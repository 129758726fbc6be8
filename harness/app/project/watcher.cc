#include "harness/app/project/watcher.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/app/model/server_kind.h"
#include "harness/app/prepare.h"
#include "harness/app/project/observation.h"
#include "harness/app/project/repository.h"
#include "harness/app/project/samples.h"
#include "harness/app/system.h"
#include "harness/campaign/secret_mask.h"
#include "harness/programs/passed_environment.h"
#include "harness/programs/presets.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

constexpr int watched_runs_max = 14;
constexpr std::size_t inputs_tried_max = 3;
constexpr std::size_t sample_files_max = 3;
constexpr std::int64_t watched_records = 12;
constexpr Duration time_to_subscribe = 1min;
constexpr Duration time_to_write = 20min;  // A sink may flush only every quarter of an hour.

// While the form of the input is unknown, only its name tells a dead letter from a result.
bool is_named_like_dead_letters(const std::string& output) {
  return RE2::PartialMatch(
      output,
      R"((?i)(^|[^a-z])(dlq|dlt|dlx|dead|errors?|failed|failures?|invalid|rejected|rejects)($|[^a-z]|letter))");
}

/// The path of a webhook is a credential. So it ends before its first part that comes from a secret
/// variable, or that has one in it.
std::string without_secret_path(const std::string& call, const std::vector<std::string>& secrets) {
  for (std::size_t slash = call.find(" /") + 1; slash != 0 && slash < call.size();) {
    const std::size_t end = std::min(call.find('/', slash + 1), call.size());
    const std::string part = call.substr(slash, end - slash);
    const auto overlaps = [&](const std::string& secret) {
      const bool is_in_part =
          part.find(secret) != part.npos || percent_decoded(part).find(secret) != part.npos;
      return secret.find(part) != secret.npos || (is_in_part && secret.size() >= secret_length_min);
    };
    if (std::ranges::any_of(secrets, overlaps)) return call.substr(0, slash + 1);
    slash = end;
  }
  return call;
}

class ProgramWatcher {
 public:
  ProgramWatcher(std::vector<Sample> given, const ScenarioOfDraft& scenario_of, Draft& draft)
      : given_(std::move(given)), scenario_of_(scenario_of), draft_(draft) {}

  void watch() {
    Result<Observation> seen = run_until_supplied();
    std::vector<std::string> inputs = seen ? seen->ranked_inputs : std::vector<std::string>();
    for (std::size_t index = 0; seen && index < std::min(inputs.size(), inputs_tried_max);
         ++index) {
      seen = try_input(inputs[index]);
      if (seen && has_results(*seen)) break;
      if (index == 0 && seen) first_attempt_ = {*seen, draft_.texts["input_template"]};
    }
    if (!seen)
      return draft_.notes.push_back("The program could not be watched: " + seen.error().detail);

    // Without any ids in the output, the first input is the best guess.
    if (first_attempt_ && !has_results(*seen)) {
      draft_.lists["reads"] = {{inputs.front()}};
      seen = first_attempt_->first;
      draft_.texts["input_template"] = first_attempt_->second;
    }
    for (const std::string& input : inputs)
      draft_.add("reads", {input, "It also reads this. All inputs get the same template.", false});
    if (has_results(*seen)) look_for_dead_letters(*seen);
    add_outputs(*seen);
    add_findings(*seen);
  }

 private:
  static bool has_results(const Observation& seen) {
    return !std::ranges::all_of(seen.outputs, is_named_like_dead_letters);
  }

  Result<Observation> run() {
    const std::vector<std::string> reads = draft_.active("reads");
    fmt::print(stderr, "progress: run {} of the program, {}\n", ++runs_,
               reads.empty() ? "without input" : "with input in " + reads.front());
    // A host that resolves lets the program show the port that it wants. And a test with such an
    // address has brokers, although it names no topic yet.
    Draft watched = draft_;
    watched.add("broker_addresses", {to_string(cluster().usual_addresses().front())});
    for (const std::string& host : unknown_hosts_) watched.add("broker_addresses", {host + ":1"});

    // A test sees the queues of a server that also has statements only if it names one.
    for (const std::string& word : draft_.active("with")) {
      const Result<Program> server = preset_for(word.substr(0, word.find(':')));
      if (server && kind_of(*server).has_statements)
        watched.add("writes", {server->name + ":faultline-init"});
    }

    Result<Scenario> scenario = scenario_of_(watched);
    if (!scenario) return scenario.error();
    for (Program& program : programs_of(*scenario)) {
      if (program.role() != Role::client) continue;
      program.settle = reads.empty() ? time_to_subscribe : time_to_write;
      if (!reads.empty()) program.records = watched_records;
    }
    mask_secrets_of(*scenario);
    const std::vector<std::string> secrets = secrets_of(programs_of(*scenario));
    Observation seen = observe(TRY(watch_application(*scenario)));
    for (std::set<std::string>* calls :
         {&seen.outputs, &seen.other_outputs, &seen.default_responses}) {
      for (const std::string& call : std::exchange(*calls, {}))
        calls->insert(without_secret_path(call, secrets));
    }
    used_servers_.insert(seen.used_servers.begin(), seen.used_servers.end());
    return seen;
  }

  Result<Observation> run_until_supplied() {
    while (true) {
      Observation seen = TRY(run());
      if (!supply_needs(seen) || runs_ >= watched_runs_max) return seen;
    }
  }

  /// Returns whether the next run has something that this one lacked.
  bool supply_needs(const Observation& seen) {
    bool has_changed = supply_in_server(seen.server_error);
    for (const std::string& topic : seen.missing_topics) {
      if (std::ranges::count(draft_.active("reads"), topic) == 0 && draft_.add("topics", {topic}))
        has_changed = true;
    }
    for (const std::string& address : seen.missing_addresses) {
      const bool is_host = address.find(':') == std::string::npos;
      if (is_host ? is_host_name(address) && unknown_hosts_.insert(address).second
                  : supply_address(address))
        has_changed = true;
    }
    return has_changed || (!seen.crash.empty() && supply_variable(seen.last_lines));
  }

  /// A program that has crashed may name a variable which one of the servers would have set.
  bool supply_variable(const std::vector<std::string>& lines) {
    const std::string text = fmt::format("{}", fmt::join(lines, "\n"));
    std::set<std::string> set_variables;
    for (const std::string& word : draft_.active("with")) {
      if (const Result<Program> server = preset_for(word)) {
        for (const auto& [name, value] : server->exports) set_variables.insert(name);
      }
    }

    for (const ServerKind* kind : server_kinds()) {
      const std::string word(kind->name);
      const Result<Program> preset = preset_for(word);
      const Program server = preset ? *preset : Program();
      for (const auto& [name, value] : server.exports) {
        if (!set_variables.contains(name) && RE2::PartialMatch(text, R"(\b)" + name + R"(\b)") &&
            path_with(server.package))
          return draft_.add(
              "with",
              {word,
               fmt::format("The program has ended with a message about {}, which this server sets.",
                           name)});
      }
    }
    return false;
  }

  static bool is_host_name(const std::string& name) {
    return RE2::FullMatch(name, R"([A-Za-z][\w-]*(\.[\w-]+)*)");
  }

  bool supply_address(const std::string& address) {
    if (!tried_addresses_.insert(address).second) return false;
    const ServerKind* usual = usual_server_at(address);
    if (usual != nullptr && usual->cluster != nullptr)
      return draft_.add("broker_addresses", {address});
    const std::string scheme(usual != nullptr ? scheme_of(*usual) : "");

    const std::string web_scheme = address.ends_with(":443") ? "https" : "http";
    const std::string url = (scheme.empty() ? web_scheme : scheme) + "://" + address;
    const Result<Program> server = preset_for(url);
    if (!server) return false;
    const Result<std::string> installed = path_with(server->package);
    if (!installed) {
      draft_.notes.push_back(
          fmt::format("The program tries {}. {}.", address, installed.error().detail));
      draft_.add("with",
                 {url, "The program tries this address. Install the server, and enable this line.",
                  false});
      return false;
    }

    if (scheme.empty()) guessed_mock_servers_[url] = server->name;
    return draft_.add(
        "with", {url, scheme.empty() ? "The program calls this address, and gets a mock server."
                                     : "The program tries this address."});
  }

  /// Returns whether the error names something that the server can be given.
  bool supply_in_server(const std::string& error) {
    std::string server;
    std::string name;
    if (!RE2::PartialMatch(error, R"(^(\S+)-\d+ )", &server)) return false;
    if (RE2::PartialMatch(error, R"re(role "([\w-]+)" does not exist)re", &name))
      return change_url(server, R"(://(?:[^@/]*@)?)", "://" + name + "@");
    if (RE2::PartialMatch(error, R"re((?:database "|Unknown database ')([\w-]+)["'])re", &name))
      return change_url(server, R"((://[^/?]*)(?:/[^?]*)?)", "\\1/" + name);
    for (const ServerKind* kind : server_kinds()) {
      for (const Need& need : kind->needs) {
        if (!need.setup.empty() && RE2::PartialMatch(error, need.error, &name))
          return draft_.add("setup", {fmt::format("{}:{} {}", server, need.setup, name),
                                      "The program expects this."});
      }
    }
    if (!RE2::PartialMatch(error, R"re((?:relation "|Table ')([\w.]+)["'] does)re", &name))
      return false;

    bool has_changed = false;
    for (const std::filesystem::path& file : files_that_create(name, files_)) {
      const std::string comment =
          has_changed ? "" : fmt::format("The program expects the table {}.", name);
      has_changed = draft_.add("setup", {server + ":" + file.string(), comment}) || has_changed;
    }
    return has_changed;
  }

  bool change_url(const std::string& server, const char* part, const std::string& replacement) {
    for (DraftLine& line : draft_.lists["with"]) {
      if (!line.is_active || !(line.value == server || line.value.starts_with(server + ":") ||
                               line.value.starts_with(server + "=")))
        continue;
      const std::string before = line.value;
      if (line.value == server) line.value += "://" + server;
      RE2::Replace(&line.value, part, replacement);
      return line.value != before;
    }
    return false;
  }

  std::vector<Sample> samples_for(const std::string& input) const {
    std::vector<Sample> samples = given_;
    if (!samples.empty()) return samples;

    std::size_t count = 0;
    for (const std::filesystem::path& file : sample_files_for(input, files_)) {
      const std::vector<Sample> own = samples_in(file, read_if_there(file).value_or(""));
      samples.insert(samples.end(), own.begin(), own.end());
      if (!own.empty() && ++count == sample_files_max) break;
    }
    samples.insert(samples.end(), {{"", R"({"id": "{{id}}"})"}, {"", R"({"id": {{number}}})"}});
    return samples;
  }

  /// Returns the first run with results, or else the first one.
  Result<Observation> try_input(const std::string& input) {
    draft_.lists["reads"] = {{input}};
    std::optional<std::pair<Observation, Sample>> first;
    for (const Sample& sample : samples_for(input)) {
      if (first && runs_ >= watched_runs_max) break;
      use_sample(sample);
      Observation seen = TRY(run_until_supplied());
      if (has_results(seen)) return seen;
      if (!first) first = {std::move(seen), sample};
    }
    use_sample(first->second);
    return first->first;
  }

  /// An output that gets only the records which the program cannot use takes its dead letters.
  void look_for_dead_letters(const Observation& usual) {
    const DraftLine usable =
        std::exchange(draft_.texts["input_template"], {R"({"unexpected": "{{id}}"})"});
    const Result<Observation> seen = run_until_supplied();
    draft_.texts["input_template"] = usable;
    for (const std::string& output : seen ? seen->outputs : std::set<std::string>()) {
      if (!usual.outputs.contains(output) && !usual.other_outputs.contains(output))
        draft_.add("dead_letter",
                   {output, "The program has written records here that it could not use."});
    }
  }

  void use_sample(const Sample& sample) {
    const std::string registration = "The registry gets the schema of the input.";
    std::erase_if(draft_.lists["setup"],
                  [&](const DraftLine& line) { return line.comment == registration; });
    draft_.texts["input_template"] = {
        sample.input_template, sample.file.empty() ? "" : "From " + sample.file.string() + "."};
    if (!sample.needs_registry) return;

    const std::vector<std::string> servers = draft_.active("with");
    for (const ServerKind* kind : server_kinds()) {
      const auto has_it = [kind](const std::string& one) { return one.starts_with(kind->name); };
      if (RE2::FullMatch(sample.file.filename().string(), kind->setup_files) &&
          std::ranges::none_of(servers, has_it))
        draft_.add("with", {std::string(kind->name)});
    }
    draft_.add("setup", {sample.file, registration});
  }

  void add_outputs(const Observation& seen) {
    const bool is_traced = has_results(seen);
    for (const std::string& output : seen.outputs) {
      if (!is_named_like_dead_letters(output)) draft_.add("writes", {output});
    }
    // A program that has crashed may have written only what it does at any start.
    const bool is_only_output =
        !is_traced && seen.has_acknowledged_input && seen.crash.empty() && seen.outputs.empty();
    for (const std::string& output : seen.other_outputs) {
      if (is_named_like_dead_letters(output)) continue;
      draft_.add("writes", {output,
                            draft_.active("reads").empty()
                                ? ""
                                : "It writes here, but without the ids of its input. For totals, "
                                  "set guarantee = \"last-value\".",
                            is_only_output});
    }

    std::set<std::string> all = seen.outputs;
    all.insert(seen.other_outputs.begin(), seen.other_outputs.end());
    for (const std::string& topic : draft_.active("topics")) {
      if (std::ranges::count(seen.inputs, topic) == 0) all.insert(topic);
    }
    for (const std::string& output : all) {
      if (is_named_like_dead_letters(output))
        draft_.add("dead_letter", {output, "By its name, this takes the records that fail."});
    }
    const std::vector<std::string> reads = draft_.active("reads");
    if (draft_.lists["dead_letter"].empty() && !reads.empty())
      draft_.add("dead_letter", {reads.front().substr(0, reads.front().find(':') + 1) + "NAME",
                                 "If the program has a place for records that fail, name it. "
                                 "Otherwise they count as lost.",
                                 false});

    // The test creates the topics of its inputs and outputs anyway.
    for (const char* key : {"reads", "writes", "dead_letter"}) {
      const std::vector<std::string> named = draft_.active(key);
      std::erase_if(draft_.lists["topics"], [&](const DraftLine& line) {
        return std::ranges::count(named, line.value) > 0;
      });
    }
  }

  void add_findings(const Observation& seen) {
    for (DraftLine& line : draft_.lists["with"]) {
      const auto mock = guessed_mock_servers_.find(line.value);
      if (mock != guessed_mock_servers_.end() && !used_servers_.contains(mock->second)) {
        line = {line.value,
                "The program tries this address, but not with HTTP/1. If it needs that server, "
                "describe it in a FILE.toml.",
                false};
        draft_.notes.push_back(fmt::format("The program tries {} in vain.",
                                           line.value.substr(line.value.find("//") + 2)));
      }
      const ServerKind* kind = kind_named(line.value.substr(0, line.value.find(':')));
      if (kind != nullptr && kind->compose.may_serve_only_brokers &&
          !used_servers_.contains(std::string(kind->name)))
        line = {line.value, "The program has not used it.", false};
    }
    for (const std::string& call : seen.default_responses)
      draft_.add("responses",
                 {call + " 200 {}",
                  "This is the default. Change it if the program reads the response.", false});

    const bool has_input = !draft_.active("reads").empty();
    if (has_results(seen) || (!has_input && seen.crash.empty() && !seen.other_outputs.empty()))
      return;
    const std::string crash = seen.crash.empty() ? "" : " It " + seen.crash + ".";
    const std::string last_lines = fmt::format("{}", fmt::join(seen.last_lines, "\n  "));
    draft_.notes.push_back(fmt::format(
        "{}.{}{}",
        has_input ? "No output of the program had the ids of its input"
                  : "The program subscribed to nothing",
        crash,
        seen.server_error.empty()
            ? ""
            : " " + seen.server_error.substr(0, seen.server_error.find(" for ")) + "."));
    if (!last_lines.empty()) fmt::print(stderr, "The program's last lines:\n  {}\n", last_lines);

    if (draft_.lists["with"].empty() && !has_input)
      draft_.add(
          "with",
          {std::string(server_kinds().front()->name),
           "Fill in the servers that the program needs, and run `init` again with --with.", false});
    if (has_input)
      draft_.texts["input_template"].comment +=
          " Fill in a record that the program accepts, with {{id}}, {{uuid}} or {{number}} where "
          "its output keeps it. Or put one into a file, and run `init` again with --sample FILE.";
    const bool reads_queue =
        has_input && draft_.active("reads").front().find(':') != std::string::npos;
    if (reads_queue || seen.has_script_input)
      draft_.texts["enqueue"] = {"python3 enqueue.py",
                                 "For a task queue, name a command that enqueues a task for each "
                                 "line of its standard input.",
                                 false};
  }

  const std::vector<Sample> given_;
  const ScenarioOfDraft& scenario_of_;
  const std::vector<std::filesystem::path> files_ = repository_files();
  Draft& draft_;

  int runs_ = 0;
  std::set<std::string> unknown_hosts_;
  std::set<std::string> tried_addresses_;
  std::map<std::string, std::string> guessed_mock_servers_;  // The name for each URL.
  std::set<std::string> used_servers_;
  std::optional<std::pair<Observation, DraftLine>> first_attempt_;
};

}  // namespace

Result<> watch_program(const std::string& sample, const ScenarioOfDraft& scenario_of,
                       Draft& draft) {
  std::vector<Sample> given = samples_in(sample, read_if_there(sample).value_or(""));
  if (!sample.empty() && given.empty())
    return Error(Errc::invalid_argument,
                 "--sample: " + sample +
                     " is no JSON object, JSON Schema or Avro schema with a text or an id in it");
  ProgramWatcher(std::move(given), scenario_of, draft).watch();
  return {};
}

}  // namespace faultline::harness
