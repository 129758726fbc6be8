// An admin client for requests that have to succeed in the end, such as those of the set-up.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The pause after a failed attempt of the harness's own clients.
inline constexpr Duration between_attempts = 50ms;

struct AdminRequest {
  std::string what;  // "create orders"
  /// This error means that an earlier attempt succeeded, but its response was lost.
  protocol::ErrorCode fulfilled_already;
  std::optional<protocol::ErrorCode> transient_error{};  // An error that may be temporary.
};

class RetryingAdmin {
 public:
  /// `node` makes the requests. Requires: the other arguments outlive this.
  RetryingAdmin(
      Env& env, RunState& state, client::Admin& admin, std::string node,
      std::function<void()> on_step = [] {})
      : env_(env),
        state_(state),
        admin_(admin),
        node_(std::move(node)),
        on_step_(std::move(on_step)) {}

  Env& env() const { return env_; }
  client::Admin& admin() const { return admin_; }

  /// Calls `ask` with a deadline until it succeeds or turns out to have succeeded earlier. Returns
  /// false if the process ends or the request fails for good, which is then reported. Suspends.
  bool until_done(const AdminRequest& request,
                  const std::function<client::ClientResult<>(Time)>& ask);
  /// Does that for the creation of a topic.
  bool create(const AdminRequest& request, const client::NewTopic& topic);

  /// Notes that a topic or a group stands. The set-up has its whole bound for each of them.
  void note_step() const { on_step_(); }

 private:
  Env& env_;
  RunState& state_;
  client::Admin& admin_;
  const std::string node_;
  const std::function<void()> on_step_;
};

/// Returns the topic as it is before it grows.
client::NewTopic new_topic(const Scenario& scenario, const Topic& topic);

}  // namespace faultline::harness
