// Passes the events of a process's connections to the QueueLog, and creates a queue or a stream
// that the program uses without declaring it.

#include "app/queues/queue_server.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

class LogWatcher final : public QueueWatcher {
 public:
  LogWatcher(const QueueUse& use, std::size_t start)
      : use_(use), start_(start), connection_(use.server.connections++) {}
  ~LogWatcher() override { on_end(); }

  Result<> prepare(const QueueEvent& event) override {
    const bool is_output = event.kind == QueueEvent::Kind::published;
    if (use_.log.rules.must_create == nullptr ||
        (!is_output && event.kind != QueueEvent::Kind::subscribed))
      return {};

    QueueServer& server = use_.server;
    for (const std::string& name : is_output ? outputs_ : inputs_) {
      if (server.created.contains(name) || !use_.log.rules.must_create(use_.log, name, event))
        continue;
      if (TRY(server.client.ask({QueueRequest::Action::create, name})).error.empty())
        server.created.insert(name);
    }
    return {};
  }

  Result<> await_input() override {
    return use_.server.has_confirmed.wait_until([this] { return use_.server.open_publishes == 0; });
  }

  bool take(const QueueEvent& event, std::optional<std::size_t> call) override {
    InputView trace = use_.trace;
    if (trace.run().ended != Time{}) return false;
    const std::vector<const TrackedMessage*> messages = use_.log.take(event, origin(call));
    if (messages.empty()) return false;
    if (call) trace.wire().calls[*call].handles_input = true;
    if (call && event.kind == QueueEvent::Kind::acknowledged)
      note_commit(trace.wire().calls[*call]);

    const std::vector<QueueMove>& moves = messages.front()->moves;
    return moves.back().is_delivery() && moves.size() > 1 &&
           moves[moves.size() - 2].event.kind == QueueEvent::Kind::requeued;
  }

  void on_end() override {
    if (!std::exchange(has_ended_, true) && use_.trace.run().ended == Time{})
      use_.log.end_connection(origin({}));
  }

 private:
  QueueOrigin origin(std::optional<std::size_t> call) const {
    return {use_.server.run.world.now(), start_, connection_, call};
  }

  void note_commit(const ServerCall& call) {
    std::vector<InputCommit>& commits = use_.trace.wire().commits;
    const std::size_t records = use_.log.progress(use_.trace.processes()).acknowledged;
    if (std::exchange(last_commit_, &call) == &call && !commits.empty()) {
      commits.back().records = records;
    } else {
      commits.push_back({use_.server.run.world.now(), start_, records, call.kind});
    }
  }

  const QueueUse& use_;
  const std::size_t start_;
  const std::size_t connection_;
  const std::set<std::string> inputs_ = use_.server.names_among(use_.program.reads);
  const std::set<std::string> outputs_ = use_.server.names_among(use_.program.outputs());
  const ServerCall* last_commit_ = nullptr;
  bool has_ended_ = false;
};

class QueueProxy final : public BrokerProxy {
 public:
  QueueProxy(Interceptor& interceptor, const QueueUse& use)
      : interceptor_(interceptor), use_(use) {}

  bool serves(const Endpoint& target) const override {
    const std::optional<ServerEnd> end = use_.server.dependencies.server_at(target);
    return end && &end->node.program() == &use_.server.node.program() &&
           &end->kind == &use_.log.kind;
  }

  std::unique_ptr<Stream> intercept(const Endpoint& target,
                                    std::unique_ptr<Stream> inner) override {
    return intercept_calls(interceptor_, *use_.server.dependencies.server_at(target),
                           std::move(inner),
                           std::make_unique<LogWatcher>(use_, interceptor_.start));
  }

 private:
  Interceptor& interceptor_;
  const QueueUse& use_;
};

}  // namespace

std::unique_ptr<BrokerProxy> queue_proxy(Interceptor& interceptor, const QueueUse& use) {
  return std::make_unique<QueueProxy>(interceptor, use);
}

}  // namespace faultline::harness
