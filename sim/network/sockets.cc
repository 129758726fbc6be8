#include "sim/network/sockets.h"

#include <algorithm>

namespace faultline::sim {
namespace {

constexpr std::size_t waiting_datagrams_max = 4096;

/// Returns whether a call must fail because its process has ended or its fiber was cancelled.
bool refused(const Host& host) {
  const Fiber* fiber = Fiber::current();
  return host.severed || (fiber != nullptr && fiber->cancelled());
}

std::size_t total_bytes(std::span<const Bytes> pieces) {
  std::size_t total = 0;
  for (const Bytes& piece : pieces) total += piece.size();
  return total;
}

}  // namespace

SimStream::SimStream(Internet& internet, Connection& connection, std::size_t side)
    : internet_(internet),
      host_(internet.host(connection.half[side].host)),
      connection_(connection),
      side_(side) {}

SimStream::~SimStream() {
  // After a crash or a kill, the machine's kernel decides what becomes of the connection.
  if (!host_.severed) internet_.close(connection_, side_, false);
}

Result<std::size_t> SimStream::read_some(MutableBytes buffer, Time deadline) {
  ENSURE(!buffer.empty());
  if (refused(host_)) [[unlikely]]
    return Error(Errc::cancelled);

  Half& half = connection_.half[side_];
  Pipe& pipe = connection_.pipe[1 - side_];
  for (;;) {
    if (half.aborted) [[unlikely]]
      return Error(Errc::closed);
    if (pipe.readable() > 0) [[likely]]
      return internet_.read(connection_, side_, buffer);
    if (pipe.ended) return std::size_t{0};
    if (half.broken) return Error(Errc::connection_reset, {}, half.injected);

    ENSURE(pipe.reader == nullptr);
    pipe.reader = Fiber::current();
    const Wake wake = park(deadline);
    pipe.reader = nullptr;

    if (wake == Wake::ready) [[likely]]
      continue;
    if (wake == Wake::cancelled) return Error(Errc::cancelled);
    return Error(Errc::timed_out, {}, internet_.path_is_bad(connection_));
  }
}

bool SimStream::peer_has_ended() {
  const Half& half = connection_.half[side_];
  return half.aborted || half.broken || connection_.pipe[1 - side_].ended;
}

Result<std::size_t> SimStream::write_some(std::span<const Bytes> pieces, Time deadline) {
  ENSURE(total_bytes(pieces) > 0);
  if (refused(host_)) [[unlikely]]
    return Error(Errc::cancelled);

  Half& half = connection_.half[side_];
  Pipe& pipe = connection_.pipe[side_];
  for (;;) {
    if (half.write_shut || half.aborted) [[unlikely]]
      return Error(Errc::closed);
    if (half.broken) [[unlikely]]
      return Error(Errc::connection_reset, {}, half.injected);
    if (pipe.free_bytes() > 0) [[likely]]
      return internet_.write(connection_, side_, pieces);

    ENSURE(pipe.writer == nullptr);
    pipe.writer = Fiber::current();
    internet_.set_blocked(connection_, side_, true);
    const Wake wake = park(deadline);
    pipe.writer = nullptr;
    internet_.set_blocked(connection_, side_, false);

    if (wake == Wake::ready) [[likely]]
      continue;
    if (wake == Wake::cancelled) return Error(Errc::cancelled);
    return Error(Errc::timed_out, {}, internet_.path_is_bad(connection_));
  }
}

Result<> SimStream::shutdown_write() {
  if (refused(host_)) return Error(Errc::cancelled);
  Half& half = connection_.half[side_];
  if (half.write_shut || half.aborted) return Error(Errc::closed);
  if (half.broken) return Error(Errc::connection_reset, {}, half.injected);
  internet_.shut_write(connection_, side_);
  return {};
}

void SimStream::reset() {
  if (!host_.severed) internet_.abort(connection_, side_);
}

void SimStream::set_timers(const TcpTimers& timers) {
  if (!host_.severed) internet_.set_timers(connection_, side_, timers);
}

Result<> SimStream::await_break() {
  const Half& half = connection_.half[side_];
  Pipe& pipe = connection_.pipe[1 - side_];
  while (!half.broken && !half.aborted) {
    if (refused(host_)) return Error(Errc::cancelled);
    ENSURE(pipe.reader == nullptr);
    pipe.reader = Fiber::current();
    const Wake wake = park(no_deadline);
    pipe.reader = nullptr;
    if (wake == Wake::cancelled) return Error(Errc::cancelled);
  }
  return {};
}

TcpBreak SimStream::kind_of_break() const {
  if (connection_.half[side_].has_timed_out()) return TcpBreak::timeout;
  return connection_.pipe[1 - side_].ended ? TcpBreak::reset_after_end : TcpBreak::reset;
}

void SimStream::reset_at_close() { connection_.half[side_].resets_at_close = true; }

Result<std::unique_ptr<Stream>> SimListener::accept(Time deadline) {
  for (;;) {
    if (refused(host_)) return Error(Errc::cancelled);
    if (closed_) return Error(Errc::closed);
    if (Connection* connection = internet_.next_accepted(*this)) {
      return std::unique_ptr<Stream>(std::make_unique<SimStream>(internet_, *connection, 1));
    }
    const Wake wake = acceptors_.wait(deadline);
    if (wake == Wake::timed_out) return Error(Errc::timed_out);
    if (wake == Wake::cancelled) return Error(Errc::cancelled);
  }
}

void SimListener::close() {
  if (closed_) return;
  closed_ = true;
  internet_.stop_listening(*this);
  if (!host_.severed) acceptors_.wake_all();
}

void SimNetwork::process_starts(Tasks& tasks, const Clock& clock, Trace& trace) {
  names_.emplace(tasks, clock, trace,
                 [this, &clock](const std::string& name) { return look_up(name, clock); });
}

Result<Endpoint> SimNetwork::resolve(const Endpoint& endpoint, Time deadline) {
  if (!internet_.dns_records.contains(endpoint.host)) return endpoint;
  return Endpoint{TRY(names_->resolve(endpoint.host, deadline)).front(), endpoint.port};
}

Result<> SimNetwork::check_name(const std::string& host) {
  return internet_.dns_records.contains(host) ? names_->check(host) : Result<>();
}

Result<NameCache::Addresses> SimNetwork::look_up(const std::string& name, const Clock& clock) {
  const DnsOptions dns = host_.dns;
  TRY(sleep_until(after(clock.now(), dns.latency)));
  if (dns.is_silent) return Error(Errc::unreachable, name + ": no name server responds", true);

  const DnsRecords& records = dns.is_stale ? host_.stale_records : internet_.dns_records;
  const auto record = records.find(name);
  if (record == records.end() || record->second.empty())
    return Error(Errc::unreachable, name + ": unknown name", true);
  return NameCache::Addresses{record->second};
}

Result<std::unique_ptr<Listener>> SimNetwork::listen(const Endpoint& named) {
  if (refused(host_)) return Error(Errc::cancelled);
  const Endpoint local = TRY(resolve(named, no_deadline));
  if (!internet_.is_own_name(host_, local.host))
    return Error(Errc::unreachable, "no local address '" + local.host + "'");

  Endpoint bound = local;
  if (bound.port == 0) bound.port = internet_.free_port(host_);
  const bool taken =
      std::any_of(host_.listeners.begin(), host_.listeners.end(),
                  [&](const SimListener* other) { return other->local().port == bound.port; });
  if (taken) return Error(Errc::address_in_use, to_string(bound));

  auto listener = std::make_unique<SimListener>(internet_, host_, bound);
  host_.listeners.push_back(listener.get());
  internet_.kernel().record(host_.id, TraceKind::listen, bound.port);
  return std::unique_ptr<Listener>(std::move(listener));
}

Result<std::unique_ptr<Stream>> SimNetwork::connect(const Endpoint& named, Time deadline) {
  if (refused(host_)) return Error(Errc::cancelled);
  const Endpoint peer = TRY(resolve(named, deadline));
  const NodeId server = internet_.resolve(host_.id, peer.host);
  if (server == no_node)
    return Error(Errc::unreachable, "unknown host '" + peer.host + "'", host_.disturbed);

  Connection& connection = internet_.open_connection(host_, server, peer);
  connection.connector = Fiber::current();
  const Wake wake = park(deadline);
  connection.connector = nullptr;
  if (wake == Wake::ready && connection.failure == Errc::none) {
    return std::unique_ptr<Stream>(std::make_unique<SimStream>(internet_, connection, 0));
  }

  Error error(Errc::cancelled);
  if (wake == Wake::ready)
    error = Error(connection.failure, to_string(peer), connection.failure_injected);
  if (wake == Wake::timed_out)
    error = Error(Errc::timed_out, to_string(peer), internet_.path_is_bad(connection));
  internet_.abandon(connection);
  return error;
}

// Each datagram has its own latency, so datagrams may be reordered. A datagram is lost wherever TCP
// would retransmit: always on a blocked link, and otherwise with the link's stall probability.
Result<> SimNetwork::send_datagram(const Datagram& datagram) {
  if (host_.severed) return Error(Errc::cancelled);
  const NodeId receiver = internet_.resolve(host_.id, datagram.peer.host);
  if (receiver == no_node || host_.names.empty())
    return Error(Errc::unreachable, "unknown host '" + datagram.peer.host + "'");

  Link& link = internet_.link(host_.id, receiver);
  link.use.packet = internet_.kernel().now;
  std::optional<Host::Inbox>& inbox = internet_.host(receiver).inbox;
  if (link.blocked() || !inbox || inbox->datagrams.size() >= waiting_datagrams_max) return {};
  if (link.options.stall.numerator != 0 && link.setup.chance(link.options.stall)) return {};

  const Time arrival = internet_.kernel().now + link.options.latency.sample(link.setup);
  inbox->datagrams.emplace(
      arrival,
      Datagram{{host_.names.front(), datagram.local_port}, datagram.peer.port, datagram.bytes});
  internet_.kernel().at(arrival, EventKind::datagram_arrives, receiver.value());
  return {};
}

Result<Datagram> SimNetwork::receive_datagram() {
  if (host_.severed) return Error(Errc::cancelled);
  if (!host_.inbox) host_.inbox = Host::Inbox();

  std::multimap<Time, Datagram>& datagrams = host_.inbox->datagrams;
  while (datagrams.empty() || datagrams.begin()->first > internet_.kernel().now) {
    host_.inbox->reader = Fiber::current();
    if (park(no_deadline) == Wake::cancelled) {
      host_.inbox.reset();
      return Error(Errc::cancelled);
    }
  }
  return std::move(datagrams.extract(datagrams.begin()).mapped());
}

void Internet::on_datagram_arrives(NodeId id) {
  std::optional<Host::Inbox>& inbox = host(id).inbox;
  if (inbox && inbox->reader != nullptr) wake(*std::exchange(inbox->reader, nullptr));
}

}  // namespace faultline::sim
