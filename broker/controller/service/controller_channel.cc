#include "broker/controller/service/controller_channel.h"

#include <fmt/format.h>

#include "broker/catalog/bugs.h"

namespace faultline::control {

namespace {

// These delays are chosen to suit an election, which takes about a second.
constexpr BackoffConfig retry_backoff{50ms, 500ms};
constexpr BackoffConfig reconnect_backoff{50ms, 500ms};

}  // namespace

ControllerChannel::ControllerChannel(Env& env, quorum::Node& node, MetadataLog& log,
                                     ControllerService* local, client::ConnectionConfig config)
    : env_(env),
      node_(node),
      log_(log),
      local_(local),
      config_(std::move(config)),
      retry_(retry_backoff, env.random.stream("controller channel retry")),
      reconnect_(reconnect_backoff, env.random.stream("controller channel reconnect")),
      tasks_(env.tasks) {
  log_.on_change([this] { news_.notify_all(); });
}

ControllerChannel::Addressee ControllerChannel::addressee() const {
  const raft::Core& core = node_.core();
  return {core.leader() ? std::optional(core.leader()->node) : std::nullopt,
          local_ != nullptr && local_->active()};
}

std::optional<raft::NodeId> ControllerChannel::controller() const {
  // This is the second part of the known bug: Kafka's brokers kept using the same controller until
  // a call failed. The bug appears only if a broker asks a controller whose metadata is older than
  // its own. Looking up the current controller for every call would prevent that.
  if (bug(bugs::kafka_14154) && asked_) return asked_;
  const raft::Core& core = node_.core();
  return core.leader() ? std::optional(core.leader()->node) : std::nullopt;
}

client::ClientResult<std::shared_ptr<client::Connection>> ControllerChannel::connection_to(
    std::optional<raft::NodeId> leader, bool is_held_back, Time deadline) {
  if (!leader) return Error(Errc::unreachable, "the quorum has no leader that is known here");
  asked_ = leader;
  if (*leader == node_.core().self().node)
    return Error(Errc::unreachable, "this node is about to become the controller");

  client::KeptConnection& connection = connections_[{*leader, is_held_back}];
  const auto endpoint = [&]() -> client::ClientResult<Endpoint> {
    if (const std::optional<Endpoint> at = node_.endpoint_of(*leader, connection.missed()))
      return *at;
    return Error(Errc::unreachable,
                 fmt::format("the address of node {} is not known", leader->value()));
  };

  const auto as_node = [&](const Endpoint& at, Time until) {
    return node_.authenticator().connect(leader->value(), at, until);
  };
  return connection.get({env_, tasks_, config_, reconnect_, as_node}, endpoint, deadline);
}

bool ControllerChannel::may_pass(const Error& error) const {
  return !closed_ && error != Errc::cancelled && error != Errc::unsupported;
}

Result<> ControllerChannel::pause(const Addressee& asked, std::uint32_t failures, Time deadline) {
  const Time next = after(env_.clock.now(), retry_.delay(failures));
  if (next >= deadline) return Error(Errc::timed_out);
  const Result<> changed = log_.wait_until([&] { return addressee() != asked; }, next);
  if (!changed && changed.error() != Errc::timed_out) return changed.error();
  if (closed_) return Error(Errc::closed, "the channel to the controller");
  return {};
}

void ControllerChannel::close() {
  closed_ = true;
  tasks_.cancel();
}

}  // namespace faultline::control
