#include "harness/campaign/own_process.h"

#include "harness/campaign/worker_pool.h"

namespace faultline::harness {

Result<> in_own_process(const std::function<Result<>()>& work) {
  Result<> outcome = Error(Errc::resource_exhausted, "no process could be started");
  // The worker returns an empty string for success, or "!" followed by the error's detail.
  const auto result = [&](std::uint64_t) {
    const Result<> done = work();
    return done ? std::string() : "!" + done.error().detail;
  };

  const auto on_result = [&](std::uint64_t, const std::string& problem) {
    outcome = problem.empty() ? Result<>() : Error(Errc::io_error, problem.substr(1));
  };
  const auto on_crash = [&](std::uint64_t, const std::string& how) {
    outcome = Error(Errc::internal, how);
  };

  run_in_workers({0, 0}, 1, result,
                 {.on_result = on_result, .on_crash = on_crash, .on_tick = [] {}});
  return outcome;
}

}  // namespace faultline::harness
