// After the faults, and while a turn waits, the harness asks the server about input that does not
// move. That input is late while the server has something to deliver, and lost otherwise. The wire
// does not show everything: after a power loss of JetStream, a message can seem to wait although
// the server has nothing to deliver.
#include "app/queues/queue_broker.h"

#include <algorithm>

#include "app/check/time_skip.h"
#include "app/model/applications.h"
#include "app/queues/queue_server.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

constexpr Duration subscription_timeout = 60s;
constexpr Duration subscription_poll_time = 50ms;
// After the faults, the server is asked this often about the input that does not move.
constexpr Duration count_interval = 5s;
constexpr Duration usual_poll_interval = 1s;

class QueueClient final : public BrokerClient {
 public:
  QueueClient(QueueServer& server, const Program& program, InputView trace)
      : inputs_(server.names_among(program.reads)),
        log_(std::make_shared<QueueLog>(server.program(), inputs_, trace.outputs().identity)),
        use_{server, program, trace, *log_} {
    trace.wire().logs.push_back(log_);
  }

  bool carries(const IoChannel& channel) const override {
    return channel.prefix == use_.server.program().name &&
           is_queue(use_.server.run.scenario, channel);
  }

  Result<> await_reader(Env& env) const override {
    const auto is_read = [this](const std::string& name) {
      return log_->subscription_for(name) != nullptr;
    };
    const Time deadline = env.clock.now() + subscription_timeout;
    while (env.clock.now() < deadline && !std::ranges::all_of(inputs_, is_read))
      TRY(sleep_until(env.clock.now() + subscription_poll_time));
    return {};
  }

  std::unique_ptr<InputWriter> open(Env& env) override { return queue_writer(env, use_); }
  InputProgress progress() override { return log_->progress(use_.trace.processes()); }

  bool is_acknowledged(const Receipt& receipt) const override {
    if (receipt.is_offset || !receipt.queue.starts_with(log_->prefix)) return false;
    const TrackedMessage& message = log_->messages.at(static_cast<std::size_t>(receipt.position));
    return !message.is_confirmed || log_->is_acknowledged(message);
  }

  std::unique_ptr<OutputQuery> query(const IoChannel& channel) override {
    return queue_query(use_, channel.text);
  }

  std::unique_ptr<BrokerProxy> proxy(Interceptor& interceptor) override {
    return queue_proxy(interceptor, use_);
  }

  // A client's own timeout is longer than the time for which it lets the server block, but not by a
  // known amount. So a skip ends with that time, and the next one waits for the response.
  Duration room_for_skip(Time now) const override {
    Duration room = Duration::max();
    for (const auto& [connection, read] : log_->blocking_reads) {
      const Duration left =
          read.event.timeout - use_.trace.run().skipped.between(read.at + 1ns, now);
      if (left > Duration{}) room = std::min(room, std::max(left, skip_step_min));
      if (left <= Duration{} && left > -skip_step_min) return {};
    }

    // A program that polls may count its polls, as Dramatiq does until it looks for dead workers.
    // So after the end of a process, the skips must not make the polls rarer.
    const bool is_only_store = use_.trace.run().system->has_checks && inputs_.empty() &&
                               !use_.trace.wire().moments.contains(
                                   {request_kinds::delivery.after.name, use_.server.node.name()});
    const bool polls = log_->rules.is_polled && !is_only_store && log_->blocking_reads.empty();
    return polls && use_.trace.processes().starts.size() > 1 ? usual_poll_interval : room;
  }

  void sum_up(bool) override {
    if (use_.server.node.starts() > server_starts_) {
      server_starts_ = use_.server.node.starts();
      log_->last_restart = use_.server.run.world.now();
    }

    ClientFacts& facts = use_.trace.wire().client;
    facts.timeouts.shortest = std::min(facts.timeouts.shortest, log_->shortest_timeout);
    facts.timeouts.redelivery = std::max(facts.timeouts.redelivery, log_->redelivery_timeout);
    facts.last_transfer = std::max(facts.last_transfer, log_->last_transfer);
    if (log_->first_delivery)
      facts.first_delivery =
          std::min(facts.first_delivery.value_or(no_deadline), *log_->first_delivery);
    // Where a connection holds its messages, that limit is the prefetch.
    for (const auto& [name, consumer] : log_->configurations) {
      if (consumer.limit > 0 && !log_->rules.requeues_on_disconnect)
        facts.deliveries_max = std::min(facts.deliveries_max, consumer.limit);
    }
    // An ack may have been lost with the connection.
    facts.may_send_again = facts.may_send_again || log_->has_lost_connection;
    facts.awaits_redelivery = facts.awaits_redelivery || (!log_->rules.requeues_on_disconnect &&
                                                          !progress().is_acknowledged());
  }

  bool is_after_faults() const {
    return use_.server.run.is_over() || use_.trace.run().is_catching_up;
  }

  /// Asks the server about input that does not move. A transient queue, a delivery limit or a lost
  /// response makes it disappear without an event on the wire. And a copy that the program has sent
  /// back may never have arrived. Suspends.
  Result<> look_for_gone_input() {
    const Time asked_at = use_.server.run.world.now();
    if (use_.trace.run().ended != Time{} || asked_at - log_->last_move < count_interval) return {};

    for (const std::string& name : inputs_) {
      const auto is_in_question = [&](const TrackedMessage& message) {
        return message.name == name && log_->is_in_question(message);
      };
      if (std::ranges::none_of(log_->messages, is_in_question)) continue;

      const std::size_t known = log_->messages.size();
      const std::int64_t count = TRY(messages_to_deliver(name));
      if (count >= 0 && log_->last_move < asked_at && log_->messages.size() == known)
        log_->note_count(name, count == 0, asked_at);
    }
    return look_for_parked_input(asked_at);
  }

 private:
  /// The request with which the program has parked a message may never have reached the server.
  Result<> look_for_parked_input(Time asked_at) {
    for (const QueueMove& parking : log_->parkings()) {
      const std::string& tag = parking.event.tag;
      if (found_.contains({parking.at, tag})) continue;
      const std::size_t blank = tag.find(' ');
      const QueueRequest request{.action = QueueRequest::Action::count,
                                 .name = tag.substr(0, blank),
                                 .database = parking.event.database,
                                 .field = tag.substr(blank + 1)};
      const std::int64_t count = TRY(use_.server.client.ask(request)).count;
      if (count > 0) found_.emplace(parking.at, tag);
      if (count == 0 && log_->last_move < asked_at) log_->forget_parking(tag);
    }
    return {};
  }

  /// Returns -1 if that is not known.
  Result<std::int64_t> messages_to_deliver(const std::string& name) {
    const QueueEvent subscription = *log_->subscription_for(name);
    if (subscription.style == QueueStyle::script) return std::int64_t{-1};
    if (subscription.style == QueueStyle::broadcast) return std::int64_t{0};

    std::set<std::string> queues{name};
    if (log_->rules.counts_by_subscription && log_->rules.is_routed(name)) {
      queues.clear();
      for (const auto& [queue, event] : log_->subscriptions) queues.insert(queue);
    }
    for (const std::string& queue : queues) {
      const QueueRequest request{QueueRequest::Action::count, queue, {}, subscription.database};
      const std::int64_t count = TRY(use_.server.client.ask(request)).count;
      if (count != 0) return count;
    }
    return std::int64_t{0};
  }

  const std::set<std::string> inputs_;
  const std::shared_ptr<QueueLog> log_;
  const QueueUse use_;
  std::uint64_t server_starts_ = 1;
  std::set<std::pair<Time, std::string>> found_;  // The parked messages that the server has.
};

class QueueBroker final : public MessageBroker {
 public:
  QueueBroker(Run& run, const Dependencies& dependencies, const ProgramNode& node)
      : server_{run, dependencies, node, {run, dependencies, node, [this](Env& env) {
                                            static_cast<void>(watch(env));
                                          }}} {}

  std::unique_ptr<BrokerClient> client(const Program& program, InputView trace) override {
    auto made = std::make_unique<QueueClient>(server_, program, trace);
    clients_.push_back(made.get());
    return made;
  }

  // The run watches the server itself, as one of the dependencies.
  bool can_serve() override { return true; }
  void skip_time(Duration step) override { server_.node.machine()->skip_time(step); }

 private:
  Result<> watch(Env& env) {
    while (true) {
      TRY(sleep_until(env.clock.now() + count_interval));
      for (QueueClient* client : clients_) {
        if (client->is_after_faults() && server_.node.is_ready())
          TRY(client->look_for_gone_input());
      }
    }
  }

  QueueServer server_;
  std::vector<QueueClient*> clients_;
};

}  // namespace

std::set<std::string> QueueServer::names_among(const Channels& channels) const {
  std::set<std::string> names;
  for (const IoChannel& channel : channels) {
    if (channel.prefix == program().name && is_queue(run.scenario, channel))
      names.insert(channel.text);
  }
  return names;
}

std::vector<std::unique_ptr<MessageBroker>> queue_brokers(Run& run, Dependencies& dependencies) {
  std::vector<std::unique_ptr<MessageBroker>> brokers;
  for (const Program& server : programs_of(run.scenario)) {
    if (has_queues(run.scenario, server))
      brokers.push_back(std::make_unique<QueueBroker>(
          run, dependencies, *dependencies.server_on(server.nodes().front())));
  }
  return brokers;
}

}  // namespace faultline::harness
