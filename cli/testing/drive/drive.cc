#include "cli/testing/drive/drive.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/common/conclude.h"
#include "cli/testing/drive/drive_result.h"
#include "cli/testing/drive/drive_worker.h"
#include "cli/testing/drive/step_json.h"
#include "cli/testing/real_runs.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"
#include "harness/campaign/output_files.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/step_reader.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

constexpr int drive_protocol = 1;
constexpr std::size_t request_bytes_max = 16 << 20;
constexpr int request_depth_max = 32;
constexpr const char* driven_file = "scenario.toml";  // What messages call the text of `start`.

Error wrong_request(std::string why) { return {Errc::invalid_argument, std::move(why)}; }

// The keys of one request.
class RequestKeys {
 public:
  using Json = nlohmann::ordered_json;

  static Result<RequestKeys> read(const std::string& request, const Json& keys,
                                  const std::vector<std::string_view>& known) {
    if (!keys.is_object()) return wrong_request(request + ": expected an object");
    for (const auto& [key, value] : keys.items()) {
      if (!std::ranges::contains(known, key))
        return wrong_request(request + ": " + harness::unknown_word("key", key, known));
    }
    return RequestKeys(request, keys);
  }

  bool has(const char* key) const { return keys_.contains(key) && !keys_[key].is_null(); }
  Result<std::string> text(const char* key) const {
    if (!has(key)) return std::string();
    if (!keys_[key].is_string()) return expected(key, "a text");
    return keys_[key].get<std::string>();
  }
  Result<std::vector<std::string>> texts(const char* key) const {
    if (!has(key)) return std::vector<std::string>();
    if (!keys_[key].is_array() || !std::ranges::all_of(keys_[key], &Json::is_string))
      return expected(key, "an array of texts");
    return keys_[key].get<std::vector<std::string>>();
  }
  Result<std::uint64_t> seed() const {
    if (!has("seed")) return std::uint64_t{1};
    if (!keys_["seed"].is_number_unsigned() || keys_["seed"] == UINT64_MAX)
      return expected("seed", "an integer from 0 to 2^64 - 2");
    return keys_["seed"].get<std::uint64_t>();
  }

 private:
  RequestKeys(std::string request, const Json& keys) : request_(std::move(request)), keys_(keys) {}
  Error expected(const char* key, const char* what) const {
    return wrong_request(fmt::format("{}.{}: expected {}", request_, key, what));
  }

  std::string request_;
  const Json& keys_;
};

// All of a `start` but its seed. Examples that have the same share a parsed scenario and a worker.
struct ScenarioRequest {
  std::string text;
  std::vector<std::string> settings;
  std::vector<std::string> bugs;
  std::string directory;

  bool operator==(const ScenarioRequest&) const = default;
};

class DriveSession {
 public:
  using Json = nlohmann::ordered_json;

  DriveSession(RunOptions options, harness::RealSite site, DriveWorker::Options of_worker)
      : options_(std::move(options)), site_(std::move(site)), of_worker_(std::move(of_worker)) {}

  /// Errors: cancelled, if the parent has died. Any other is a refusal.
  Result<JsonReply> respond(const std::string& line) {
    bool is_too_deep = false;
    const auto limit_depth = [&](int depth, Json::parse_event_t, Json&) {
      is_too_deep = is_too_deep || depth > request_depth_max;
      return !is_too_deep;
    };
    const Json request = Json::parse(line, limit_depth, false);
    if (is_too_deep) return wrong_request("the request is nested too deeply");
    if (!request.is_object() || request.size() != 1)
      return wrong_request(R"(expected a JSON object with one key, such as {"step": {...}})");

    const std::string& name = request.begin().key();
    const Json& keys = request.front();
    const std::vector<std::string_view> known{"start", "step", "finish", "discard"};
    if (!std::ranges::contains(known, name))
      return wrong_request(harness::unknown_word("request", name, known));
    if (name == "start") return start(keys);
    if (!example_) return wrong_request(name + ": no example is running; send 'start' first");
    if (name == "step") return step(keys);
    return name == "finish" ? finish(keys) : discard(keys);
  }

 private:
  struct Example {
    std::uint64_t seed = 1;
    std::vector<harness::PerformedStep> steps{};
    std::string crash{};  // How the worker has died.
    std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  };

  Result<JsonReply> start(const Json& json) {
    const RequestKeys keys =
        TRY(RequestKeys::read("start", json, {"scenario", "seed", "bugs", "set", "directory"}));
    if (example_) return wrong_request("start: an example is running; 'finish' or 'discard' it");
    if (!keys.has("scenario")) return wrong_request("start.scenario: missing");
    const std::uint64_t seed = TRY(keys.seed());
    ScenarioRequest wanted;
    wanted.text = TRY(keys.text("scenario"));
    wanted.settings = TRY(keys.texts("set"));
    wanted.bugs = TRY(keys.texts("bugs"));
    wanted.directory = TRY(keys.text("directory"));
    if (wanted != loaded_) TRY(load(wanted));
    if (!worker_ || !worker_->is_alive()) worker_ = TRY(DriveWorker::start(scenario_, of_worker_));

    example_ = {.seed = seed};
    for (const harness::ScenarioStep& listed : scenario_.steps)
      example_->steps.push_back({listed, {}});
    if (scenario_.steps == std::vector{harness::idle_step()}) example_->steps.clear();
    const Json answer = TRY(ask({{"seed", seed}})).json;
    if (answer.contains("answer"))
      return wrong_request(conclude(answer, "")["text"].get<std::string>());

    Json started{{"protocol", drive_protocol}};
    if (answer.contains("started")) {
      started.update(answer["started"]);
    } else {
      const harness::Scenario sampled = harness::sample(scenario_, seed).scenario;
      const harness::Topology topology = topology_of(sampled);
      started.update({{"servers", topology.servers}, {"clients", topology.clients}});
    }
    return JsonReply{Json{{"started", std::move(started)}}};
  }

  Result<> load(const ScenarioRequest& wanted) {
    loaded_.reset();
    worker_.reset();
    std::vector<std::string> settings = options_.settings;
    settings.append_range(wanted.settings);
    if (!options_.cluster.empty())
      cluster_ =
          TRY(load_cluster(options_.program, options_.cluster, settings, options_.allows_commands));

    harness::Failure failure{.scenario = TRY(parse_in_directory(wanted, std::move(settings)))};
    TRY(add_bugs(failure.scenario, options_.bugs));
    TRY(add_bugs(failure.scenario, wanted.bugs));
    as_stated_ = failure.scenario;
    if (cluster_) TRY(fit_to_cluster(failure.scenario, *cluster_));
    if (options_.real) TRY(make_real(failure, driven_file, site_, options_.skips_unsupported));
    TRY(failure.scenario.system->hosting().prepare(failure.scenario));
    scenario_ = std::move(failure.scenario);
    loaded_ = wanted;
    return {};
  }

  Result<harness::Scenario> parse_in_directory(const ScenarioRequest& wanted,
                                               std::vector<std::string> settings) const {
    std::error_code failure;
    const std::filesystem::path own = std::filesystem::current_path(failure);
    if (!wanted.directory.empty()) std::filesystem::current_path(wanted.directory, failure);
    if (failure) return wrong_request("start.directory: " + failure.message());
    Result<harness::Scenario> scenario =
        parse_scenario(options_.program, wanted.text, driven_file,
                       harness::settings_for_driver(wanted.text, std::move(settings)),
                       cluster_ ? &*cluster_ : nullptr);
    std::filesystem::current_path(own, failure);
    return scenario;
  }

  Result<JsonReply> step(const Json& json) {
    const harness::ScenarioStep asked = TRY(step_in_json(json));
    if (cluster_) TRY(check_for_cluster(asked));
    const bool is_sent = example_->crash.empty();
    Json response = TRY(ask({{"step", step_json(asked)}})).json;
    if (is_sent && !response.contains("refused")) example_->steps.push_back({asked, {}});
    if (example_->crash.empty()) return JsonReply{std::move(response)};

    response = performed_json(
        {asked, harness::StepOutcome{
                    harness::StepOutcome::Kind::unknown, {}, "the run was " + example_->crash}});
    response["crashed"] = true;
    return JsonReply{std::move(response)};
  }

  // A list loses the faults that the cluster does not promise to survive. A model would be misled.
  Result<> check_for_cluster(const harness::ScenarioStep& asked) const {
    harness::Scenario alone = as_stated_;
    alone.steps = {asked};
    if (!fault_of(*alone.system, asked) || !problems_of(alone).empty()) return {};
    if (alone.system->hosting().fit_to_cluster(alone, *cluster_) && alone.steps.front() == asked)
      return {};
    return wrong_request(
        fmt::format("step[{}] ({}): {} cannot have this fault, or does not "
                    "promise to survive it",
                    example_->steps.size(), asked.kind, cluster_->name));
  }

  Result<JsonReply> finish(const Json& json) {
    const RequestKeys keys = TRY(RequestKeys::read("finish", json, {"assertion", "out"}));
    const std::string assertion = TRY(keys.text("assertion"));
    const std::string out = TRY(keys.text("out"));
    if (const Result<> ready = out.empty() ? Result<>() : harness::prepare_folder(out); !ready)
      return wrong_request("finish.out: " + ready.error().detail);

    if (keys.has("assertion")) {
      const Json recorded = TRY(ask({{"assertion", assertion}})).json;
      if (recorded.contains("step"))
        example_->steps.push_back({TRY(step_in_json(recorded["step"])), {}});
    }
    const Json answer =
        TRY(ask({{"finish",
                  {{"out", out}, {"name", artifact_name(input_of(out), example_->seed)}}}}))
            .json;
    return JsonReply{Json{{"finished", conclude(answer, out)}}};
  }

  Result<JsonReply> discard(const Json& json) {
    TRY(RequestKeys::read("discard", json, {}));
    TRY(ask({{"discard", Json::object()}}));
    example_.reset();
    return JsonReply{Json{{"discarded", Json::object()}}};
  }

  RunInput input_of(const std::string& out,
                    const std::vector<harness::Omission>& omissions = {}) const {
    const std::uint64_t seed = example_->seed;
    RunInput input{
        .file = driven_file,
        .failure = {.scenario = with_steps(scenario_, example_->steps, omissions),
                    .seed = seed,
                    .program = options_.program.name},
        .seeds = {seed, seed},
        .name = harness::file_name_from(scenario_.name) + (scenario_.real ? "-real" : "")};
    if (!out.empty()) input.file = out + "/" + artifact_name(input, seed) + "/report.html";
    return input;
  }

  // Ends the example.
  Json conclude(const Json& of_worker, const std::string& out) {
    harness::SeedAnswer answer;
    if (example_->crash.empty()) {
      harness::decode(of_worker["answer"].get<std::string>(), answer);
    } else {
      answer.report = harness::report_of_crash(example_->seed, example_->crash);
      answer.report.crash_signal = worker_->signal();
    }
    // The scenario of the example has the command's changes already.
    RunOptions as_run;
    as_run.program = options_.program;
    as_run.real = options_.real;
    as_run.out = out;
    as_run.no_shrink = true;
    const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - example_->began;
    Json finished =
        finished_json(as_run, input_of(out, answer.report.omissions), answer, taken.count());
    example_.reset();
    return finished;
  }

  // The answer is empty if the worker has died.
  Result<JsonReply> ask(const Json& request) {
    if (!example_->crash.empty()) return JsonReply();
    Result<JsonReply> answer = worker_->ask(request);
    if (answer || answer.error() == Errc::cancelled) return answer;
    example_->crash = answer.error().detail;
    return JsonReply();
  }

  // These members never change.
  const RunOptions options_;
  const harness::RealSite site_;
  const DriveWorker::Options of_worker_;
  // These members change with the scenario.
  std::optional<ScenarioRequest> loaded_;
  std::optional<harness::Scenario> cluster_;
  harness::Scenario as_stated_;  // Before it was fitted to the cluster.
  harness::Scenario scenario_;
  std::unique_ptr<DriveWorker> worker_;
  std::optional<Example> example_;
};

}  // namespace

ExitCode drive(const DriveOptions& options) {
  prepare_conclusion({});
  const Result<std::unique_ptr<harness::SiteOwner>> site =
      options.run.real ? harness::SiteOwner::open() : std::unique_ptr<harness::SiteOwner>();
  if (!site) {
    fmt::print(stderr, "{}\n", site.error().detail);
    return ExitCode::usage;
  }

  // Whatever a system under test prints must not get between the responses.
  const int responses = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  // PR_SET_PDEATHSIG would fire when the thread ends that has started this process.
  const auto parent = static_cast<int>(::syscall(SYS_pidfd_open, ::getppid(), 0));
  LineChannel caller(STDIN_FILENO, responses, parent, request_bytes_max);
  DriveSession session(
      options.run, *site ? (*site)->site() : harness::RealSite(),
      {options.run.program.name, Duration(options.hang_after_ns), parent, responses});

  while (true) {
    const Result<std::string> line = caller.read();
    if (!line && line.error() != Errc::too_large) return ExitCode::ok;
    if (line && line->find_first_not_of(" \t\r") == std::string::npos) continue;
    const Result<JsonReply> response = line ? session.respond(*line) : line.error();
    if (!response && response.error() == Errc::cancelled) return ExitCode::ok;
    const std::string text = reports::json_text(
        response ? response->json : nlohmann::ordered_json{{"refused", response.error().detail}});
    if (!caller.write(harness::masked_for_output(text))) return ExitCode::internal;
  }
}

}  // namespace faultline::cli
