#include "app/cli/init/questions.h"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>

#include "app/project/project_file.h"
#include "base/text.h"

namespace faultline::cli {
namespace {

struct Question {
  std::string_view option;
  std::string_view text;
  std::function<void(const std::string& answer)> take;
  bool takes_several = false;
};

std::vector<Question> questions_about(harness::WatchResult::Lack lack, InitOptions& options) {
  using enum harness::WatchResult::Lack;
  const auto into = [](std::vector<std::string>& list) {
    return [&list](const std::string& answer) { list.push_back(answer); };
  };
  const Question variable{"--env", "a variable that it needs, as NAME=VALUE",
                          into(options.variables)};
  const Question server{"--with", "a server that it needs, such as postgres://USER@HOST/DATABASE",
                        into(options.with)};
  const Question setup{"--setup", "a file of SQL or a command that creates its tables and rows",
                       into(options.setup)};
  const Question reads{"--reads",
                       "its input: a topic, rabbitmq:QUEUE, or http://localhost:PORT/PATH",
                       [&](const std::string& answer) { options.reads = answer; }};
  const Question sample{
      "--sample",
      R"x(a record that it accepts, or its file (with headers: {"value": ..., "headers": {...}}))x",
      [&](const std::string& answer) { options.sample = answer; }};
  const Question writes{
      "--writes", "its output: a topic, postgres:select * from TABLE, or - for what it prints",
      into(options.writes), true};
  const Question invariant{"--check",
                           "SERVER:QUERY or sh:COMMAND, whose rows or lines are violations",
                           into(options.checks)};
  switch (lack) {
    case start: return {variable, server, setup};
    case input: return {reads, writes, variable, setup};
    case record: return {sample, setup, writes};
    case output: return {writes, sample, invariant};
    case check: return {invariant};
    case baseline: return {writes, sample, reads};
    default: return {};
  }
}

std::string answer_to(const std::string& prompt) {
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0) return {};
  fmt::print(stderr, "{}", prompt);
  std::string line;
  std::getline(std::cin, line);
  return std::string(without_blanks(line));
}

}  // namespace

bool agrees_to_overwrite() {
  const std::string word = in_lower_case(
      answer_to(fmt::format("{} exists. Overwrite it? [y/N] ", harness::project_file_name)));
  return word == "y" || word == "yes";
}

bool ask_for(harness::WatchResult::Lack lack, InitOptions& options) {
  const std::vector<Question> questions = questions_about(lack, options);
  for (const Question& question : questions) {
    const std::string answer =
        options.print
            ? ""
            : answer_to(fmt::format("Enter {}, or nothing to skip this:\n", question.text));
    if (answer.empty()) continue;
    question.take(answer);
    while (question.takes_several) {
      const std::string further = answer_to("Enter another one, or nothing if that is all:\n");
      if (further.empty()) break;
      question.take(further);
    }
    return true;
  }

  std::FILE* out = options.print ? stderr : stdout;
  fmt::print(out, "{}\n",
             questions.empty() ? "Install or build what is missing, and run `init --force` again."
                               : "Edit the file, or run `init --force` again with one of these:");
  for (const Question& question : questions)
    fmt::print(out, "  {:<10}{}\n", question.option, question.text);
  return false;
}

}  // namespace faultline::cli
