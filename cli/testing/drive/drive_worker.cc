#include "cli/testing/drive/drive_worker.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/testing/drive/step_json.h"
#include "cli/testing/real_runs.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/watchdog.h"
#include "harness/campaign/worker_pool.h"
#include "harness/report/real_run.h"
#include "harness/scenario/text_values.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// The side of the worker.
class DrivenRuns {
 public:
  DrivenRuns(const harness::Scenario& scenario, const DriveWorker::Options& options, int socket)
      : scenario_(scenario), options_(options), channel_(socket, socket, -1) {}

  [[noreturn]] void serve() {
    while (true) make_run(next_request()["seed"].get<std::uint64_t>());
  }

 private:
  using Json = nlohmann::ordered_json;

  Json next_request() {
    const Result<std::string> line = channel_.read();
    if (!line) ::_exit(0);
    harness::arm_watchdog(options_.hang_after);
    return Json::parse(*line);
  }

  void answer(const Json& json) const {
    if (!channel_.write(reports::json_text(json))) ::_exit(0);
  }

  void make_run(std::uint64_t seed) {
    if (has_programs_) harness::arm_watchdog(harness::watchdog_long_limit);
    is_discarded_ = false;
    out_.clear();
    const harness::RunOptions options = harness::with_watchdog(
        {.drive = [this](harness::Driver& driver) { take_steps(driver); }}, options_.hang_after);

    harness::SeedAnswer of_seed;
    if (replays_) {
      const harness::RunResult result = harness::run_scenario(scenario_, seed, options);
      if (!is_discarded_) of_seed.report = harness::report_of(result);
    } else {
      of_seed = run_real_seed({.scenario = scenario_, .seed = seed, .program = options_.program},
                              options, out_, name_, [](const harness::RunResult&) {});
    }
    answer(is_discarded_ ? Json::object() : Json{{"answer", harness::encode(of_seed)}});
  }

  void take_steps(harness::Driver& driver) {
    answer({{"started",
             {{"servers", driver.topology().servers}, {"clients", driver.topology().clients}}}});
    while (true) {
      const Json request = next_request();
      if (request.contains("step")) {
        answer(perform(driver, request["step"]));
      } else if (request.contains("assertion")) {
        driver.fail(request["assertion"].get<std::string>());
        answer({{"step", step_json(driver.steps().back().step)}});
      } else if (request.contains("finish")) {
        out_ = request["finish"]["out"].get<std::string>();
        name_ = request["finish"]["name"].get<std::string>();
        return;
      } else {
        is_discarded_ = true;
        return driver.discard();
      }
    }
  }

  static Json perform(harness::Driver& driver, const Json& step) {
    try {
      driver.perform(*step_in_json(step));
    } catch (const harness::WrongStep& wrong) {
      return {{"refused", wrong.what()}};
    }
    return performed_json(driver.steps().back());
  }

  const harness::Scenario& scenario_;
  const DriveWorker::Options& options_;
  const bool replays_ = harness::can_replay(scenario_);
  const bool has_programs_ = topology_of(scenario_).has_server_programs;
  LineChannel channel_;
  bool is_discarded_ = false;
  std::string out_;  // Where a real run writes its report, and under which name.
  std::string name_;
};

}  // namespace

Result<std::unique_ptr<DriveWorker>> DriveWorker::start(const harness::Scenario& scenario,
                                                        const Options& options) {
  Error failure(Errc::resource_exhausted, "no process could be started");
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return failure;
  const int words = ::memfd_create("stderr", MFD_CLOEXEC);

  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  const pid_t pid = words < 0 ? -1 : ::fork();
  if (pid == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const int nothing = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (::getppid() != parent || ::dup2(nothing, STDIN_FILENO) < 0 ||
        ::dup2(words, STDERR_FILENO) < 0)
      ::_exit(1);
    for (const int unused : {nothing, ends[0], options.responses}) ::close(unused);
    // An exception of a server must end this process, and not return into the command.
    [&]() noexcept { DrivenRuns(scenario, options, ends[1]).serve(); }();
  }

  ::close(ends[1]);
  std::unique_ptr<DriveWorker> worker(new DriveWorker(pid, ends[0], words, options));
  if (pid < 0) return failure;
  return worker;
}

DriveWorker::DriveWorker(pid_t pid, int socket, int words, const Options& options)
    : socket_(socket),
      words_(words),
      hang_after_(options.hang_after),
      channel_(socket, socket, options.alarm),
      pid_(pid) {}

DriveWorker::~DriveWorker() {
  if (is_alive()) {
    ::kill(pid_, SIGKILL);
    wait_for_end();
  }
  ::close(socket_);
  ::close(words_);
}

int DriveWorker::wait_for_end() {
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
  return status;
}

Result<JsonReply> DriveWorker::ask(const nlohmann::ordered_json& request) {
  ENSURE(is_alive());
  const Result<> sent = channel_.write(reports::json_text(request));
  const Result<std::string> line = sent ? channel_.read() : sent.error();
  if (!line && line.error() == Errc::cancelled) return line.error();
  // A process that dies may leave half a line.
  nlohmann::ordered_json response =
      nlohmann::ordered_json::parse(line ? *line : "", nullptr, false);
  if (response.is_object()) {
    pass_on_words();
    return JsonReply{std::move(response)};
  }

  const int status = wait_for_end();
  signal_ = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  const std::string cause = signal_ == harness::watchdog_signal
                                ? "ended because it hung: it computed for " +
                                      harness::format_duration(hang_after_) +
                                      " while no simulated time passed (see --hang-after)"
                                : harness::cause_of_death(status, words_);
  pass_on_words();
  return Error(Errc::internal, cause);
}

// The worker shares the file's position, and is idle now.
void DriveWorker::pass_on_words() const {
  const off_t size = ::lseek(words_, 0, SEEK_CUR);
  if (size <= 0) return;
  std::string words(static_cast<std::size_t>(size), '\0');
  if (::pread(words_, words.data(), words.size(), 0) == size)
    std::fwrite(words.data(), 1, words.size(), stderr);
  if (::ftruncate(words_, 0) == 0) ::lseek(words_, 0, SEEK_SET);
}

}  // namespace faultline::cli
