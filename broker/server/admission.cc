// A connection always gets 16 KiB of each memory pool, and one that takes more has to leave memory
// for those that take less. Nodes have their own pool, or producers could use up the memory that
// followers need to acknowledge their writes.
#include "broker/server/admission.h"

#include <algorithm>
#include <utility>

#include "runtime/sync.h"

namespace faultline {
namespace {

constexpr TracePoint connection_refused{"server.connection_refused", TraceLevel::warning};
constexpr TracePoint connection_evicted{"server.connection_evicted", TraceLevel::warning};

// The minimum time that a connection may stay on probation. It allows two round trips inside a
// cluster, on a busy machine.
constexpr Duration probation_min = 50ms;
// The time that a client gets to log in before it can be evicted. It allows the six round trips of
// the TLS and SASL handshakes, even across an ocean.
constexpr Duration login_time_min = 1s;

}  // namespace

Admission::Admission(Env& env, const BrokerConfig& config)
    : env_(env),
      config_(config),
      client_pools_(client_pool_sizes(config)),
      node_pools_(node_pool_sizes(config)),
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

std::string_view Admission::limit_for(const std::string& host) const {
  if (clients_ >= config_.max_connections) return "max.connections";
  if (clients_ >= config_.connection_descriptors) return "ulimit -Hn";
  const auto host_entry = clients_by_host_.find(host);
  return host_entry != clients_by_host_.end() &&
                 host_entry->second >= config_.max_connections_per_ip
             ? "max.connections.per.ip"
             : "";
}

/// Closes one unauthenticated connection if that frees a connection slot for a client from `host`.
void Admission::evict_for(const std::string& host) {
  const auto host_entry = clients_by_host_.find(host);
  const bool host_is_full =
      host_entry != clients_by_host_.end() && host_entry->second >= config_.max_connections_per_ip;
  const auto frees_seat = [&](const Seat* seat) {
    return !host_is_full || seat->stream_.peer().host == host;
  };
  for (const Proof proof : {Proof::cluster_key, Proof::login}) {
    const auto oldest = std::ranges::find_if(unproved(proof), frees_seat);
    if (oldest == unproved(proof).end()) continue;
    Seat& seat = **oldest;
    if (proof == Proof::login && env_.clock.now() < after(seat.since_, login_time_min)) continue;

    env_.trace.emit(connection_evicted,
                    {{"peer", seat.stream_.peer().host},
                     {"why", "it has shown no credentials, and a new client needs its seat"}});
    seat.vacate();
    seat.stream_.reset();
    return;
  }
}

Admission::Seat::Seat(Admission& admission, Stream& stream, Proof proof)
    : admission_(admission), stream_(stream), since_(admission.env_.clock.now()), proof_(proof) {
  const std::string host = stream.peer().host;
  // A node can prove its key without a connection slot, so a connection to the quorum's port never
  // evicts another connection.
  if (proof != Proof::cluster_key && !admission.limit_for(host).empty()) admission.evict_for(host);
  limit_reached_ = admission.limit_for(host);
  if (on_probation()) {
    admission.on_probation_.push_back(this);
    return;
  }

  counted_ = true;
  ++admission.clients_;
  ++admission.clients_by_host_[stream.peer().host];
  if (proof != Proof::none)
    unproved_ = admission.unproved(proof).insert(admission.unproved(proof).end(), this);
}

Admission::Seat::~Seat() {
  if (on_probation())
    admission_.env_.trace.emit(connection_refused,
                               {{"peer", stream_.peer().host}, {"reached", limit_reached_}});
  vacate();
}

void Admission::Seat::promote(PeerMemory& memory) {
  vacate();
  memory.move_to(admission_.node_pools_);
}

void Admission::Seat::log_in() {
  if (proof_ == Proof::login) end_wait_for_proof();
}

void Admission::Seat::end_wait_for_proof() {
  if (unproved_) admission_.unproved(proof_).erase(*unproved_);
  unproved_.reset();
}

void Admission::Seat::vacate() {
  end_wait_for_proof();
  if (on_probation()) std::erase(admission_.on_probation_, this);
  limit_reached_ = {};
  if (!std::exchange(counted_, false)) return;
  --admission_.clients_;
  const auto host_entry = admission_.clients_by_host_.find(stream_.peer().host);
  if (--host_entry->second == 0) admission_.clients_by_host_.erase(host_entry);
}

}  // namespace faultline
