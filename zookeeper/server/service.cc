#include "zookeeper/server/service.h"

#include <nettle/hmac.h>

#include <algorithm>

#include "base/check.h"
#include "quorum/node/reporter.h"
#include "zookeeper/server/accept_loop.h"
#include "zookeeper/server/membership.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint too_many_connections{"zookeeper.too_many_connections", TraceLevel::warning};
constexpr TracePoint tree_full{"zookeeper.tree_full", TraceLevel::warning};
// Both events are warnings, so that a log that shows the first event also shows the second.
constexpr TracePoint clients_sent_away{"zookeeper.clients_sent_away", TraceLevel::warning};
constexpr TracePoint clients_admitted{"zookeeper.clients_admitted", TraceLevel::warning};

}  // namespace

Service::Service(Env& environment, const ServerConfig& settings, Replica& own_replica,
                 const DiskBudget& disk)
    : env(environment),
      config(settings),
      replica(own_replica),
      sessions(env, config, replica, disk),
      next_start(env, config, replica),
      watches(config.watch_bytes_max),
      memory(config.traffic_bytes_max),
      disk_(disk),
      last_ticket_(env.random.stream("tickets").next()) {
  replica.on_applied(
      [this](const Command& command, const Outcome& outcome) { applied(command, outcome); });
  replica.on_replaced([this] {
    for (const auto& [id, connection] : connections_)
      connection->close("a snapshot has replaced the tree, and watches have missed it");
  });
}

bool Service::is_serving() const {
  if (replica.node().is_left_out() || sends_clients_away()) return false;
  const std::optional<Time> lease = sessions.lease();
  return replica.core().leader() || (lease && now() < after(*lease, config.tick()));
}

std::string Service::why_not_ready() const {
  const std::string conflict = replica.node().history_conflict();
  if (!conflict.empty()) return conflict + ". Fix: " + std::string(raft::history_fix);
  if (std::string refusal = replica.node().refusal(); !refusal.empty()) return refusal;
  if (!quorum::live_leader(replica.core(), now())) return "the ensemble has no leader";
  if (!sessions.lease()) return "the server has not caught up with the leader";
  if (waits_for_vote(replica, config)) return "the server does not vote yet";
  return std::string(sends_clients_away() ? why_clients_are_sent_away : "");
}

bool Service::sends_clients_away() const {
  if (!is_disk_full()) return false;
  return std::ranges::any_of(replica.core().voters(), [this](const raft::Voter& voter) {
    return voter.key.node.value() != config.id && sessions.may_have_space(voter.key.node.value());
  });
}

bool Service::admits_growth() {
  const bool is_full = is_tree_full();
  if (is_full && !tree_is_full_) {
    env.trace.emit(
        tree_full,
        {{"maxTreeBytes", config.tree_bytes_max},
         {"effect",
          "create, setData and setACL fail with QuotaExceeded until znodes are deleted"}});
  }
  tree_is_full_ = is_full;
  return !is_full && !is_disk_full();
}

// --- connections ---

void Service::serve(Listener& listener, const tls::Context* tls) {
  TaskGroup tasks(env.tasks);
  accept_until_cancelled(listener, env.clock, [&](std::unique_ptr<Stream> stream) {
    accept(std::move(stream), tls, tasks);
  });
}

void Service::accept(std::unique_ptr<Stream> stream, const tls::Context* tls, TaskGroup& tasks) {
  const auto is_reached = [](std::int64_t count, std::int64_t limit) {
    return limit > 0 && count >= limit;
  };
  const auto address_count = count_by_address_.find(stream->peer().host);
  const bool address_is_full =
      address_count != count_by_address_.end() &&
      is_reached(address_count->second, config.connections_per_address_max);
  if (address_is_full || is_reached(std::ssize(connections_), config.connections_max))
    return env.trace.emit(too_many_connections,
                          {{"peer", stream->peer().host},
                           {"limit", address_is_full ? "maxClientCnxns" : "maxCnxns"}});

  tasks.spawn("zookeeper client", [this, tls, stream = std::move(stream)]() mutable {
    tls::TlsStream* const secure = tls != nullptr ? tls->accept(stream) : nullptr;
    Connection(*this, ++last_id_, std::move(stream)).run(secure);
  });
}

void Service::check_connections() {
  const bool sends_away = sends_clients_away();
  if (std::exchange(sent_clients_away_, sends_away) != sends_away) {
    std::string_view why = why_clients_are_sent_away;
    if (!sends_away) why = is_disk_full() ? "no other server has space" : "the disk has space";
    env.trace.emit(sends_away ? clients_sent_away : clients_admitted, {{"why", why}});
  }

  const Time at = now();
  for (const auto& [id, connection] : connections_)
    sends_away ? connection->close(why_clients_are_sent_away) : connection->check_time(at);
}

void Service::add(std::uint64_t id, Connection& connection) {
  ENSURE(!connections_.contains(id));
  connections_[id] = &connection;
  ++count_by_address_[connection.peer().host];
}

void Service::remove(std::uint64_t id, std::uint64_t ticket) {
  const Connection& connection = *connections_.at(id);
  if (connection_of(connection.session()) == &connection) owners_.erase(connection.session());
  if (--count_by_address_.at(connection.peer().host) == 0)
    count_by_address_.erase(connection.peer().host);
  tickets_.erase(ticket);
  watches.remove_all(id);
  connections_.erase(id);
}

std::uint64_t Service::issue_ticket(std::uint64_t id) {
  tickets_[++last_ticket_] = id;
  return last_ticket_;
}

void Service::bind(SessionId session, std::uint64_t id) {
  ENSURE(connections_.contains(id));
  if (Connection* const earlier = connection_of(session))
    earlier->close("the session has moved to another connection");
  owners_[session] = id;
}

Connection* Service::connection_of(SessionId session) const {
  const auto owner = owners_.find(session);
  return owner == owners_.end() ? nullptr : connections_.at(owner->second);
}

// Passwords do not come from the node's random streams. Those streams are designed for replay, and
// their output would reveal their seed.
std::string Service::sample_password() {
  hmac_sha256_ctx context{};
  hmac_sha256_set_key(&context, config.password_secret.size(), config.password_secret.data());
  std::array<std::uint8_t, sizeof last_ticket_> number{};
  store_be(number.data(), ++last_ticket_);
  hmac_sha256_update(&context, number.size(), number.data());
  std::array<std::uint8_t, password_bytes> password{};
  hmac_sha256_digest(&context, password.size(), password.data());
  return std::string(as_text(password));
}

// --- outcomes ---

void Service::applied(const Command& command, const Outcome& outcome) {
  if (const auto ticket = tickets_.extract(command.ticket))
    return connections_.at(ticket.mapped())->take_ticket_outcome(outcome);

  // Watch events are sent before any response that shows their change, including the response to
  // the writer.
  fire_watches(outcome.changes);

  Connection* const owner = connection_of(outcome.session);
  if (owner == nullptr) return;
  if (command.kind == Command::Kind::request) {
    if (owner->epoch() == command.epoch) owner->take_write_outcome(outcome);
  } else if (outcome.ends_session) {
    owner->close("the session has expired");
  } else if (owner->epoch() <= command.epoch) {
    owner->close("the session has moved to another server");
  }
}

void Service::fire_watches(const std::vector<Change>& changes) {
  Firing firing = watches.fire(changes);
  if (firing.receivers.empty()) return;

  const auto batch = std::make_shared<EventBatch>();
  *batch = {.zxid = replica.state().zxid,
            .changes = changes,
            .lists = std::move(firing.lists),
            .memory = MemoryCharge(event_memory)};
  for (const Change& change : changes) batch->bytes += sizeof change + change.path.size();
  for (const Indexes& list : batch->lists)
    batch->bytes += sizeof(Indexes) + list.size() * sizeof(std::uint32_t);
  batch->memory.correct_to(batch->bytes);
  for (Firing::Receiver& receiver : firing.receivers)
    connections_.at(receiver.watcher)->send_events(batch, std::move(receiver.lists));
}

}  // namespace faultline::zookeeper
