#include "broker/server/admission.h"

#include <utility>

#include "runtime/sync.h"

namespace faultline {
namespace {

constexpr TracePoint connection_refused{"server.connection_refused", TraceLevel::warning};

// Two round trips inside a cluster, on a busy machine.
constexpr Duration probation_min = 50ms;

}  // namespace

Admission::Admission(Env& env, const BrokerConfig& config)
    : env_(env),
      config_(config),
      client_pools_(client_pool_sizes(config)),
      node_pools_(node_pool_sizes),
      login_budget_(env.clock, config.max_login_cpu_percent) {}

Result<> Admission::wait_for_capacity() {
  while (std::ssize(on_probation_) >= config_.spare_descriptors) {
    const Time due = after(on_probation_.front()->since_, probation_min);
    if (env_.clock.now() < due) {
      TRY(sleep_until(due));
      continue;
    }
    on_probation_.front()->stream_.reset();
    on_probation_.pop_front();
  }
  return {};
}

Admission::Seat::Seat(Admission& admission, Stream& stream)
    : admission_(admission), stream_(stream), since_(admission.env_.clock.now()) {
  const auto of_host = admission.clients_by_host_.find(stream.peer().host);
  if (admission.clients_ >= admission.config_.max_connections) {
    limit_reached_ = "max.connections";
  } else if (admission.clients_ >= admission.config_.connection_descriptors) {
    limit_reached_ = "ulimit -Hn";
  } else if (of_host != admission.clients_by_host_.end() && of_host->second >= admission.config_.max_connections_per_ip) {
    limit_reached_ = "max.connections.per.ip";
  }
  if (on_probation()) {
    admission.on_probation_.push_back(this);
    return;
  }
  counted_ = true;
  ++admission.clients_;
  ++admission.clients_by_host_[stream.peer().host];
}

Admission::Seat::~Seat() {
  if (on_probation())
    admission_.env_.trace.emit(connection_refused, {{"peer", stream_.peer().host}, {"reached", limit_reached_}});
  vacate();
}

void Admission::Seat::promote(PeerMemory& memory) {
  vacate();
  memory.move_to(admission_.node_pools_);
}

void Admission::Seat::vacate() {
  if (on_probation()) std::erase(admission_.on_probation_, this);
  limit_reached_ = {};
  if (!std::exchange(counted_, false)) return;
  --admission_.clients_;
  const auto of_host = admission_.clients_by_host_.find(stream_.peer().host);
  if (--of_host->second == 0) admission_.clients_by_host_.erase(of_host);
}

}  // namespace faultline
