#include "app/queues/client_process.h"

namespace faultline::harness {
namespace {

// How often a wait looks whether the process and the server still run.
constexpr Duration liveness_interval = 50ms;

}  // namespace

ClientProcess::ClientProcess(Run& run, const Dependencies& dependencies, const ProgramNode& server,
                             std::function<void(Env&)> beside)
    : run_(run), dependencies_(dependencies), server_(server) {
  const auto program = [this, beside = std::move(beside)](Env& env) {
    TaskGroup fibers(env.tasks);
    fibers.spawn("beside", [&] { beside(env); });
    serve(env);
  };
  run.world.restart(run.add_node("client." + server.name(), program), Duration{});
}

Result<QueueReply> ClientProcess::ask(QueueRequest request) {
  const auto asked = std::make_shared<Asked>(std::move(request));
  asked_.push_back(asked);
  has_work_.notify_all();
  TRY(asked->replied.wait());
  return std::move(asked->reply);
}

void ClientProcess::reply(QueueReply reply) {
  asked_.front()->reply = std::move(reply);
  asked_.front()->replied.set();
  asked_.pop_front();
}

void ClientProcess::serve(Env& env) {
  const std::unique_ptr<Listener> listener =
      env.network.listen({"localhost", queue_client_port}).value();
  while (has_work_.wait_until([this] { return !asked_.empty(); })) {
    const Result<> served = serve_with_one_process(env, *listener);
    if (served) continue;
    if (served.error() == Errc::cancelled) return;

    const Asked& failed = *asked_.front();
    const std::size_t count = failed.request.messages.size();
    reply({to_string(served.error()),
           std::vector(count, failed.has_left ? QueueReply::Outcome::unknown
                                              : QueueReply::Outcome::refused),
           std::vector<std::string>(count)});
  }
}

/// Returns when a request finds that the server has been restarted. An error belongs to the first
/// request.
Result<> ClientProcess::serve_with_one_process(Env& env, Listener& listener) {
  const std::uint64_t server_starts = server_.starts();
  std::optional<Error> end;
  const auto check = [&]() -> Result<> {
    if (end) return *end;
    // A server that is stopping may still confirm what it has got.
    if ((server_.is_ready() || server_.is_stopping()) && server_.starts() == server_starts)
      return {};
    return Error(Errc::unreachable, server_.name() + " is down");
  };
  TRY(check());
  if (machine_ == nullptr) machine_ = TRY(dependencies_.queue_client_machine(server_));

  RoutedNetwork network(env.network, dependencies_.addresses());
  Env routed = with_network(env, network);
  std::string last_line;
  TaskGroup process(env.tasks);
  process.spawn("process", [&] {
    const Result<sim::process::Exit> exit = machine_->run(
        routed, [&](sim::process::Output, std::string_view line) { last_line = line; });
    end = Error(Errc::io_error,
                "Faultline's own client " +
                    (exit ? how_it_ended(*exit) + ": " + last_line : to_string(exit.error())));
    // No input can come then, which would look like a stall of the program.
    if (!exit && exit.error() == Errc::not_found && !std::exchange(has_reported_, true))
      run_.report(
          {.anomaly = std::string(checkers::anomaly::unexpected_error), .sentence = end->detail});
  });

  Result<std::unique_ptr<Stream>> stream = Error(Errc::timed_out);
  while (!stream && stream.error() == Errc::timed_out) {
    if (end) return *end;
    stream = listener.accept(env.clock.now() + liveness_interval);
  }
  if (!stream) return stream.error();

  while (true) {
    TRY(has_work_.wait_until([this] { return !asked_.empty(); }));
    if (server_.starts() != server_starts) return {};
    TRY(check());
    TRY(exchange(env, **stream, check));
  }
}

Result<> ClientProcess::exchange(Env& env, Stream& stream, const std::function<Result<>()>& check) {
  asked_.front()->has_left = true;
  TRY(write_all(stream, as_bytes(encode(asked_.front()->request)), no_deadline));

  std::string received;
  std::vector<std::uint8_t> buffer(16 << 10);
  while (true) {
    const Result<std::size_t> count = stream.read_some(buffer, env.clock.now() + liveness_interval);
    if (!count && count.error() != Errc::timed_out) return count.error();
    if (count && *count == 0) return Error(Errc::truncated, "Faultline's own client has ended");
    if (count) received += as_text(Bytes(buffer).first(*count));

    if (std::optional<QueueReply> whole = take_queue_reply(received)) {
      reply(*std::move(whole));
      return {};
    }
    if (!count) TRY(check());
  }
}

}  // namespace faultline::harness
