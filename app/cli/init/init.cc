#include "app/cli/init/init.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/cli/app/app_scenario.h"
#include "app/cli/app/project.h"
#include "app/cli/init/questions.h"
#include "app/init/watcher.h"
#include "app/project/compose_draft.h"
#include "app/project/compose_search.h"
#include "app/project/repository.h"
#include "base/text.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"
#include "harness/programs/presets.h"
#include "sim/process/filter_command.h"

namespace faultline::cli {
namespace {

using Lack = harness::WatchResult::Lack;

std::optional<int> installed_major(const harness::Program& server) {
  const Result<sim::process::Filtered> version = sim::process::run_filter(
      {{"/bin/sh", "-c", server.package.version}, {*harness::path_with(server.package)}}, "", 1min);
  int major = 0;
  const bool is_known = version && RE2::PartialMatch(version->output, R"((\d+)\.\d)", &major);
  return is_known ? std::optional(major) : std::nullopt;
}

Result<> add_compose_files(const InitOptions& options, harness::Draft& draft) {
  const auto [files, note] = options.compose_files.empty()
                                 ? harness::find_compose_files(shell_variables())
                                 : harness::FoundComposeFiles{options.compose_files};
  if (!note.empty()) draft.notes.push_back(note);
  if (files.empty() && !options.service.empty())
    return Error(Errc::invalid_argument, "--service: name the Compose file with --compose");
  if (files.empty()) return {};

  const harness::ComposeProject project =
      TRY(harness::read_compose(files, shell_variables(), harness::read_if_there));
  harness::ComposeChoices choices{
      options.service, {options.profiles.begin(), options.profiles.end()}, installed_major};
  if (choices.profiles.empty() && project.variables.contains("COMPOSE_PROFILES")) {
    for (const std::string_view name : list_items(project.variables.at("COMPOSE_PROFILES")))
      choices.profiles.emplace(name);
  }
  return add_compose_project(project, choices, draft);
}

Result<harness::Draft> make_draft(const InitOptions& options) {
  harness::Draft draft{options.name, options.command};
  if (draft.name.empty()) draft.name = std::filesystem::current_path().filename();
  RE2::GlobalReplace(&draft.name, R"([^\w-]+)", "-");
  if (!RE2::PartialMatch(draft.name, R"(^\w)")) draft.name.insert(0, "app");
  if (!options.no_compose) TRY(add_compose_files(options, draft));
  draft.has_table = !options.name.empty() || !draft.services.empty();

  for (const std::string& server : options.with) {
    if (const Result<harness::Program> known = harness::preset_for(server);
        !known && server != "kafka" && !server.ends_with(".toml"))
      return Error(Errc::invalid_argument, "--with: " + known.error().detail);
    draft.add("with", {server});
  }
  for (const std::string& assignment : options.variables) {
    const std::size_t equals = assignment.find('=');
    const std::string name = assignment.substr(0, equals);
    if (name.empty()) return Error(Errc::invalid_argument, "--env: expected NAME=VALUE");
    std::string value = equals == std::string::npos ? "" : assignment.substr(equals + 1);
    RE2::GlobalReplace(&value, R"(\$)", "$$");
    std::erase_if(draft.environment, [&](const auto& one) { return one.first == name; });
    for (harness::DraftService& service : draft.services)
      std::erase_if(service.environment, [&](const auto& one) { return one.first == name; });
    draft.environment.push_back({name, {equals == std::string::npos ? "${" + name + "}" : value}});
  }

  if (!options.reads.empty()) draft.add("reads", {options.reads});
  for (const std::string& output : options.writes) draft.add("writes", {output});
  for (const std::string& step : options.setup) draft.add("setup", {step});
  for (const std::string& query : options.checks)
    draft.checks.push_back({fmt::format("check {}", draft.checks.size() + 1), {query}});
  if (draft.command.empty() && draft.services.empty())
    return Error(Errc::invalid_argument,
                 "COMMAND is required, unless a Compose file builds services");
  return draft;
}

/// Adds a commented line for each thing that the draft does not have.
void add_examples(harness::Draft& draft) {
  if (!draft.services.empty() && draft.checks.empty()) {
    const std::vector<harness::DraftLine>& outputs = draft.lists["writes"];
    const auto table = std::ranges::find_if(outputs, [](const harness::DraftLine& one) {
      return one.value.find(":select ") != std::string::npos;
    });
    draft.checks.push_back(
        {"nothing stays pending",
         {(table != outputs.end() ? table->value : "postgres:select id from orders") +
              " where status = 'PENDING'",
          "An example of an invariant. Each row of SERVER:QUERY, or line of sh:COMMAND, is a "
          "violation (docs/guides/applications/systems.md).",
          false}});
  }
  if (draft.lists["reads"].empty() && draft.active("writes").empty())
    draft.add("reads", {"TOPIC",
                        "Fill in what the program reads: a topic, a queue such as rabbitmq:orders, "
                        "or http://localhost:8080/orders.",
                        false});
  if (draft.lists["writes"].empty())
    draft.add("writes", {"TOPIC",
                         "Fill in what it writes: a topic, \"postgres:select * from invoices\", "
                         "s3:BUCKET/PREFIX, or - for its standard output.",
                         false});
  draft.texts.try_emplace(
      "guarantee",
      harness::DraftLine{"exactly-once", "The default is at-least-once, which allows duplicates.",
                         false});
}

Result<std::vector<harness::Sample>> given_samples(const std::string& sample) {
  const std::optional<std::string> text = harness::read_if_there(sample);
  std::vector<harness::Sample> given =
      harness::samples_in(text ? sample : "", text.value_or(sample));
  const std::string record(without_blanks(text.value_or(sample)));
  if (given.empty() && RE2::FullMatch(record, R"(.*\{\{(id|uuid|number)\}\}.*)"))
    given.push_back({"", record});
  if (sample.empty() || !given.empty()) return given;
  return Error(Errc::invalid_argument,
               "--sample: " + sample +
                   " is no JSON object, JSON Schema or Avro schema with a text or an id in it, no "
                   "line with {{id}}, and no file with one of those");
}

struct WatchedDraft {
  harness::Draft draft;
  std::optional<harness::WatchResult> watched;  // Unset with --no-watch.
};

Result<WatchedDraft> draft_and_watch(const InitOptions& options) {
  WatchedDraft outcome{TRY(make_draft(options)), {}};
  const std::vector<harness::Sample> given = TRY(given_samples(options.sample));
  if (options.no_watch) return outcome;
  const auto is_missing = [](const harness::DraftService& one) { return !one.name.is_active; };
  if (options.command.empty() && std::ranges::any_of(outcome.draft.services, is_missing)) {
    outcome.watched = {Lack::installation, "A service cannot be started."};
    return outcome;
  }

  const Interruption interruption;
  Progress progress("runs");
  harness::DraftRunner runner(
      {.scenario_of = [](const harness::Draft& draft) -> Result<harness::Scenario> {
         return fault_free_scenario(TRY(options_in_draft(draft_text(draft))));
       },
       .on_run = [&](const std::string& what) { progress.say("progress: " + what); },
       .on_status = [&](const std::string& status) { progress.show_text(status); },
       .is_interrupted = [&] { return interruption.requested(); },
       .time_limit = Duration(options.run_time_ns)});
  outcome.watched = watch_program(given, runner, outcome.draft);
  return outcome;
}

Result<> write_file(const InitOptions& options, WatchedDraft outcome) {
  harness::Draft& draft = outcome.draft;
  add_examples(draft);
  // A table or a topic may have its name from a variable. Only the notes quote the program.
  harness::Draft without_notes = draft;
  without_notes.notes.clear();
  harness::keep_public(harness::draft_text(without_notes));
  if (outcome.watched && outcome.watched->lack != Lack::nothing)
    draft.notes.push_back("This test is not complete. " + outcome.watched->text);

  if (!options.print) return harness::save_text(harness::project_file_name, draft_text(draft));
  fmt::print("{}", draft_text(draft));
  return {};
}

/// The program's own words come first, and advice last.
void print_summary(const InitOptions& options, const WatchedDraft& outcome) {
  const auto& [draft, watched] = outcome;
  std::FILE* out = options.print ? stderr : stdout;
  if (watched && !watched->words.empty())
    fmt::print(out, "From the run that came furthest:\n  {}\n\n",
               fmt::join(watched->words, "\n  "));
  if (!options.print) {
    for (const std::string& note : draft.notes) fmt::print(out, "{}\n", note);
    fmt::print(out, "\nWrote {}:\n", harness::project_file_name);
    for (const harness::DraftService& service : draft.services) {
      if (service.name.is_active)
        fmt::print(out, "  {:<12} {}: {}\n", "service", service.name.value,
                   fmt::join(service.command, " "));
    }
    for (const char* key : {"reads", "writes", "dead_letter", "with", "setup"}) {
      if (const std::vector<std::string> values = draft.active(key); !values.empty())
        fmt::print(out, "  {:<12} {}\n", key, fmt::join(values, "\n               "));
    }
    for (const harness::DraftLine& output : draft.lists.contains("writes")
                                                ? draft.lists.at("writes")
                                                : std::vector<harness::DraftLine>()) {
      if (!output.is_active && output.value != "-")
        fmt::print(out, "  {:<12} {} (enable it in the file if it is a result)\n", "not checked",
                   output.value);
    }
  }

  if (!watched) {
    fmt::print(out,
               "\nNothing was run. Fill in the lines that the comments in the file ask for.\n");
  } else if (watched->lack == Lack::nothing) {
    fmt::print(out, "\n{} Next:\n{} app\n", watched->text, options.program);
  } else {
    fmt::print(out, "\nThe test is not complete. {}\n", watched->text);
  }
  std::fflush(out);
}

}  // namespace

ExitCode init_project(const InitOptions& options) {
  const auto refuse = [&](const std::string& message) {
    fmt::print(stderr, "{} init: {}\n", std::filesystem::path(options.program).filename().string(),
               message);
    return ExitCode::usage;
  };
  const auto exists = [] {
    std::error_code ignored;
    return std::filesystem::exists(
        std::filesystem::symlink_status(harness::project_file_name, ignored));
  };
  const std::string taken =
      fmt::format("{} exists. Add --force to overwrite it, or --print to see the new one",
                  harness::project_file_name);
  const bool has_existed = exists();
  if (has_existed && !options.print && !options.force && !agrees_to_overwrite())
    return refuse(taken);

  Result<WatchedDraft> outcome = draft_and_watch(options);
  if (!outcome) return refuse(outcome.error().detail);
  if (exists() && !has_existed && !options.print && !options.force) return refuse(taken);

  // The file is written before each question, so that Ctrl-C at a question loses nothing.
  for (InitOptions answered = options;;) {
    if (const Result<> written = write_file(options, *outcome); !written)
      return refuse(written.error().detail);
    print_summary(options, *outcome);
    const Lack lack = outcome->watched ? outcome->watched->lack : Lack::nothing;
    if (lack == Lack::nothing) return ExitCode::ok;
    if (lack == Lack::interrupted) return ExitCode::interrupted;

    do {
      InitOptions next = answered;
      if (!ask_for(lack, next)) return ExitCode::no_verdict;
      outcome = draft_and_watch(next);
      if (outcome) answered = std::move(next);
      if (!outcome) refuse(outcome.error().detail);
    } while (!outcome);
  }
}

}  // namespace faultline::cli
