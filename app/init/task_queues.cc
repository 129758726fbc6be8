#include "app/init/task_queues.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/compose_jobs.h"
#include "app/project/dockerfile.h"
#include "base/shell_quote.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

struct PythonTask {
  std::string file;
  std::string name;
  std::vector<std::string> parameters{};  // Those without a default.
};

/// `pattern` has the name and the parameters of a function in its groups.
std::vector<PythonTask> python_tasks(std::span<const ProjectText> files, const RE2& pattern) {
  std::vector<PythonTask> tasks;
  for (const ProjectText& file : files) {
    if (!file.path.ends_with(".py") || is_test_file(file.path)) continue;
    re2::StringPiece rest(file.text);
    for (std::string name, parameters; RE2::FindAndConsume(&rest, pattern, &name, &parameters);) {
      PythonTask task{file.path, name};
      RE2::GlobalReplace(&parameters, R"(\[.*?\]+)", "");
      for (const std::string_view parameter : list_items(parameters)) {
        if (RE2::FullMatch(std::string(parameter), R"((\w+)[^=]*)", &name) && name != "self")
          task.parameters.push_back(name);
      }
      if (!task.parameters.empty()) tasks.push_back(task);
    }
  }
  return tasks;
}

/// `call` is Python that enqueues the task, up to its arguments.
void add_python_task(const PythonTask& task, const std::string& queue, const std::string& prelude,
                     const std::string& call, const Draft& draft,
                     std::vector<InputCandidate>& inputs) {
  const auto command = [&](std::string_view arguments) {
    return fmt::format(
        "{} -c {}", shell_quote(tool_of_project("python3", ".", draft)),
        shell_quote(fmt::format("import json, sys; {}; [{}{}) for line in sys.stdin]", prelude,
                                call, arguments)));
  };
  JsonValue record;
  for (const std::string& parameter : task.parameters) record[parameter] = "{{id}}-" + parameter;
  inputs.push_back(
      {queue, {{task.file, json_template(record)}}, command("kwargs=json.loads(line)")});
  if (task.parameters.size() == 1)
    inputs.push_back({queue, {}, command("args=[json.loads(line)]")});
}

void add_celery_tasks(const std::string& queue, const Draft& draft,
                      std::span<const ProjectText> files, std::vector<InputCandidate>& inputs) {
  static const RE2 decorated(R"((?s)@[\w.]*task\b.*?\bdef (\w+)\(([^)]*)\))", RE2::Latin1);
  std::string app;
  if (!RE2::PartialMatch(fmt::format("{}", fmt::join(draft.command, " ")),
                         R"((?:-A|--app)[ =]([\w.:]+))", &app))
    return;
  for (const PythonTask& task : python_tasks(files, decorated))
    add_python_task(
        task, queue,
        fmt::format(
            R"(from celery.app.utils import find_app; app = find_app("{}"); app.loader.import_default_modules(); task = next(one for one in app.tasks.values() if one.__name__ == "{}"))",
            app, task.name),
        fmt::format(R"(task.apply_async(queue="{}", )", IoChannel(queue).text), draft, inputs);
}

// Any function can be a job, so only the code that enqueues one names it.
void add_rq_jobs(const std::string& queue, const Draft& draft, std::span<const ProjectText> files,
                 std::vector<InputCandidate>& inputs) {
  static const RE2 enqueued(R"(\.enqueue\(\s*["']?(?:\w+\.)*(\w+))", RE2::Latin1);
  std::set<std::string> names;
  for (const ProjectText& file : files) {
    re2::StringPiece rest(file.text);
    for (std::string name; RE2::FindAndConsume(&rest, enqueued, &name);) names.insert(name);
  }
  for (const PythonTask& task :
       python_tasks(files, fmt::format(R"((?m)^def ({})\(([^)]*)\))", fmt::join(names, "|")))) {
    std::string module = task.file.substr(0, task.file.rfind('.'));
    std::ranges::replace(module, '/', '.');
    if (!RE2::FullMatch(module, R"([\w.]+)")) continue;
    add_python_task(
        task, queue,
        fmt::format(
            R"(import os, redis, rq; queue = rq.Queue("{}", connection=redis.from_url(os.environ["REDIS_URL"])))",
            queue.substr(queue.rfind(':') + 1)),
        fmt::format(R"(queue.enqueue("{}.{}", )", module, task.name), draft, inputs);
  }
}

/// The producer chooses how often a job is tried, and it is not part of the test. With the default
/// of one attempt, the test would blame the worker for the choice of this command.
std::string bull_command(const std::string& prefix, const std::string& name, bool is_bull_mq,
                         std::span<const ProjectText> files) {
  static const RE2 added(
      R"((?:(?i:queue)\.add\(\s*|job\.name\s*===?\s*|@Process\()["'`]([\w:.-]+)["'`])",
      RE2::Latin1);
  std::string job = is_bull_mq ? "job" : "__default__";
  for (const ProjectText& file : files) {
    if (is_source_file(file.path) && RE2::PartialMatch(file.text, added, &job)) break;
  }
  const std::string queue = fmt::format(
      is_bull_mq
          ? fmt::runtime(
                R"(new (require("bullmq").Queue)("{}", {{prefix: "{}", connection: {{host: url.hostname, password: decodeURIComponent(url.password)}}}}))")
          : fmt::runtime(R"(new (require("bull"))("{}", url.href, {{prefix: "{}"}}))"),
      name, prefix);
  return "node -e " +
         shell_quote(fmt::format(
             R"((async () => {{ const url = new URL(process.env.REDIS_URL), queue = {}; for (const line of fs.readFileSync(0, "utf8").trim().split("\n")) await queue.add("{}", JSON.parse(line), {{attempts: 1000, backoff: 60000}}); await queue.close(); }})())",
             queue, job));
}

}  // namespace

bool is_state_of_framework(const std::string& channel) {
  return RE2::PartialMatch(
      channel, R"( (unacked|_kombu|celery-task|rq:|bull:)|:(rq:results:|celeryev/)|\.pidbox)");
}

std::vector<InputCandidate> task_inputs(const Observation& seen, const Draft& draft,
                                        std::span<const ProjectText> files) {
  std::vector<InputCandidate> inputs;
  for (const std::string& key : seen.script_keys) {
    std::string queue;
    std::string prefix;
    std::string name;
    if (RE2::FullMatch(key, R"(([\w-]+:([\w{}:-]+):([\w.{}-]+)):stalled)", &queue, &prefix, &name))
      inputs.push_back(
          {queue,
           {},
           bull_command(prefix, name, seen.script_keys.contains(queue + ":meta"), files),
           "The drafted `enqueue` gives each job 1000 attempts. If your producer allows fewer, "
           "change that, or the test misses the jobs that run out of them."});
  }
  for (const std::string& queue : seen.inputs) {
    Draft worker = draft;
    for (const DraftService& service : draft.services) {
      if (service.name.is_active && service.name.value == seen.readers.at(queue))
        worker.command = service.command;
    }
    if (RE2::FullMatch(queue, R"([\w-]+:rq:queue:[\w.-]+)"))
      add_rq_jobs(queue, worker, files, inputs);
    if (seen.libraries.contains("celery") && !is_state_of_framework(queue) &&
        RE2::FullMatch(queue, R"([\w-]+:[\w.-]+)"))
      add_celery_tasks(queue, worker, files, inputs);
  }

  // Only the first server of a kind sets that variable.
  for (InputCandidate& input : inputs) {
    const std::string server = IoChannel(input.channel).prefix;
    if (input.enqueue.find("REDIS_URL") == std::string::npos || server == "redis") continue;
    std::string name = in_capitals(server);
    std::ranges::replace(name, '-', '_');
    input.enqueue.insert(
        0, fmt::format("REDIS_URL=redis://:$FAULTLINE_{}_PASSWORD@{}:6379 ", name, server));
  }
  return inputs;
}

}  // namespace faultline::harness
