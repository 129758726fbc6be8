#include "broker/server/login_budget.h"

#include <algorithm>

namespace faultline {
namespace {

// Unused budget accumulates for at most this long. The reserve serves the clients that all
// reconnect after a restart.
constexpr Duration saved_time_max = 1s;

}  // namespace

Result<> LoginBudget::spend(const std::string& host, Duration cost, Time deadline) {
  const auto own = hosts_.try_emplace(host).first;
  const auto wait_for_turn = [&]() -> Result<> {
    const Mutex::Guard turn = TRY(own->second.turn.lock(deadline));
    const Time due = std::max(paid_until_, clock_.now() - saved_time_max);
    if (due > deadline) return Error(Errc::timed_out);
    paid_until_ = due + cost * 100 / percent_;
    return due > clock_.now() ? sleep_until(due) : Result<>();
  };

  ++own->second.waiting;
  const Result<> waited = wait_for_turn();
  if (--own->second.waiting == 0) hosts_.erase(own);
  if (!waited && waited.error() == Errc::timed_out)
    return Error(Errc::timed_out, "logins have used up max.login.cpu.percent");
  TRY(waited);
  maybe_yield_before(cost);
  return {};
}

}  // namespace faultline
