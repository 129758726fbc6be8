#include "app/io/requests.h"

#include <fmt/format.h>
#include <algorithm>
#include "app/model/applications.h"
#include "app/protocols/http_reader.h"
#include "app/protocols/wire_protocol.h"
#include "app/trace/trace_view.h"
#include "base/text.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

constexpr Duration http_input_timeout = 30s;
constexpr Duration start_time_max = 60s;
constexpr int starting_attempts = 12;
constexpr Duration connect_interval = 100ms;
constexpr Duration pause_after_failure_max = 60s;
constexpr Duration first_retry_pause = 1s;
constexpr std::size_t input_bytes_shown = 200;
constexpr Duration first_request_timeout = 60s;
// The time that a program needs after its first request to snapshot the database that it follows.
constexpr Duration follower_start_time = 10s;

Result<HttpMessage> exchange_http(Stream& stream, const HttpMessage& request, Time deadline) {
  TRY(write_all(stream, as_bytes(http_bytes(request)), deadline));

  HttpReader reader(HttpReader::Direction::responses);
  std::vector<std::uint8_t> buffer(16 << 10);
  while (!reader.has_failed()) {
    const std::size_t count = TRY(stream.read_some(buffer, deadline));
    if (count == 0) break;

    const std::vector<HttpMessage> responses = reader.add(as_text(Bytes(buffer).first(count)));
    if (!responses.empty()) return responses.front();
  }
  return Error(Errc::truncated);
}

class RequestWriter : public InputWriter {
 public:
  RequestWriter(Env& env, const RequestTarget& target) : env_(env), target_(target) {}

  ~RequestWriter() noexcept override {
  }  // NOLINT(*-equals-default): finish() has joined the callers.

  Result<> feed(std::span<const InputRecord> records, bool, const OnFed& on_fed) final {
    for (const InputRecord& input : records) {
      if (program().concurrency == 1) {
        TRY(send_and_record(input));
        on_fed(input, {});
        continue;
      }
      TRY(free_callers_.acquire());
      callers_.spawn("request", [this, input, on_fed] {
        const Result<> sent = send_and_record(input);
        if (sent) on_fed(input, {});
        if (!sent && sent.error() != Errc::cancelled)
          target_.trace.problems().failure = sent.error();
        free_callers_.release();
      });
    }
    return {};
  }

  void finish() final { callers_.join(); }

 protected:
  /// Returns why the request has failed, or an empty string. Marks `request` if it was refused.
  virtual Result<std::string> send(const InputRecord& input, ServerCall& call,
                                   ClientRequest& request) = 0;

  Env& env() const { return env_; }
  const RequestTarget& target() const { return target_; }
  Time now() const { return target_.run.world.now(); }
  Result<> pause(Duration time) const { return sleep_until(env_.clock.now() + time); }

 private:
  const Program& program() const { return target_.expectation.program; }

  /// Each attempt is a request of the history.
  Result<std::string> send_with_retries(const InputRecord& input, ServerCall& call) {
    const InputIds& ids = target_.trace.outputs().identity.input_ids();
    for (std::int64_t retries = 0;; ++retries) {
      ClientRequest& request = target_.trace.run().system->requests.emplace_back(
          ClientRequest{.client = client_node,
                        .body = std::string(client::text_of(input.record.value)),
                        .id = ids.has_id(input.number) ? ids.id_of(input.number) : ""});
      std::string failure = TRY(send(input, call, request));
      request.text = call.text;
      request.sent = call.sent;
      if (failure.empty()) request.outcome = ClientRequest::Outcome::confirmed;
      if (request.outcome != ClientRequest::Outcome::open || retries == program().retries)
        return failure;
      TRY(pause(std::min(first_retry_pause * (1 << retries), pause_after_failure_max)));
    }
  }

  Result<> send_and_record(const InputRecord& input) {
    InputView trace = target_.trace;
    RequestProgress& requests = trace.inputs().requests;
    // The last request decides whether the program has recovered.
    if (input.number == target_.last_input && pause_ > Duration{}) pause_ = pause_after_failure_max;
    TRY(pause(pause_));
    requests.is_waiting = true;

    ServerCall call{.sent = now()};
    call.inputs = trace.outputs().identity.input_ids().distinct_in(
        fmt::format("{} {}", input.text, client::text_of(input.record.value)));
    ++in_progress_;
    const std::string failure = TRY(send_with_retries(input, call));
    --in_progress_;

    call.responded = now();
    call.error = one_line(failure, input_bytes_shown);
    call.has_taken_effect = failure.empty();
    if (!trace.processes().starts.empty()) trace.wire().calls.push_back(call);
    if (failure.empty()) requests.unconfirmed.erase(input.number);

    // A program may permanently refuse some of its input, which does not indicate a stall.
    const bool may_be_refused = trace.run().system->has_checks ||
                                target_.expectation.knowledge == Expectation::Knowledge::nothing ||
                                target_.expectation.refused.contains(input.number);
    const bool is_failing =
        !failure.empty() && !(may_be_refused && requests.refused.contains(input.number));
    // A request that fails during an outage is rightly refused, and no sign of a stall.
    const bool had_outage = std::ranges::any_of(
        trace.run().outages, [&](const Outage& one) { return one.to + outage_tick >= call.sent; });
    requests.is_waiting = (is_failing && !had_outage) || in_progress_ > 0;
    requests.failed_in_row = is_failing && !had_outage ? requests.failed_in_row + 1 : 0;
    requests.last_failure = failure.empty() ? "" : fmt::format("'{}' {}", call.text, failure);
    pause_ =
        is_failing ? std::clamp<Duration>(2 * pause_, 500ms, pause_after_failure_max) : Duration{};
    return {};
  }

  Env& env_;
  const RequestTarget& target_;
  Duration pause_{};
  std::size_t in_progress_ = 0;
  Semaphore free_callers_{static_cast<std::uint64_t>(program().concurrency)};
  TaskGroup callers_{env_.tasks};
};

class HttpWriter final : public RequestWriter {
 public:
  using RequestWriter::RequestWriter;

 private:
  /// The address may name another application. Any other host stands for this one.
  std::string next_node(const Endpoint& address) {
    const ServiceDirectory& services = target().dependencies.services();
    const std::optional<Endpoint> named =
        services.resolve(address, ++turn_, target().expectation.program.name);
    return named && services.service_on(named->host)
               ? named->host
               : target().instances[turn_ % target().instances.size()].name();
  }

  // Tries the instances in turn, like a load balancer, and skips instances that are not listening.
  Result<std::unique_ptr<Stream>> connect(const Endpoint& address, std::string& node) {
    const std::uint16_t port = address.port;
    while (true) {
      node = next_node(address);
      Result<std::unique_ptr<Stream>> stream =
          env().network.connect({node, port}, env().clock.now() + 1s);
      if (stream) return stream;

      target().trace.inputs().requests.last_failure =
          fmt::format("could not be sent, because the program does not listen on port {}", port);
      TRY(pause(connect_interval));
    }
  }

  Result<std::string> send(const InputRecord& input, ServerCall& call,
                           ClientRequest& seen) override {
    InputView trace = target().trace;
    const Url url = *parse_url(input.text);
    HttpMessage request{.method = input.channel.prefix,
                        .target = url.target,
                        .headers = {{"host", to_string(url.address)}, {"accept", "*/*"}},
                        .keeps_alive = false};
    if (!request.is_safe()) request.body = client::text_of(input.record.value);
    for (const auto& [name, value] : input.record.headers)
      request.headers[in_lower_case(name)] = client::text_of(value);

    const std::unique_ptr<Stream> stream = TRY(connect(url.address, seen.server));
    seen.is_read = request.is_safe();
    seen.text = call.text = request.method + " " + request.path();
    call.sent = now();
    for (std::size_t start = 0; start < trace.processes().starts.size(); ++start) {
      if (trace.processes().starts[start].node == seen.server) call.start = start;
    }

    const Result<HttpMessage> response =
        exchange_http(*stream, request, env().clock.now() + http_input_timeout);
    if (!response && response.error() == Errc::cancelled) return response.error();
    if (!response) return std::string("received no response");

    const bool is_starting =
        !has_served_ && response->status == 503 && target().run.faults_begun() == 0;
    if (is_starting && now() < trace.run().began + start_time_max) {
      TRY(pause(start_time_max / starting_attempts));
      return send(input, call, seen);
    }
    has_served_ = true;
    seen.ended = now();
    seen.status = fmt::format("status {}", response->status);
    seen.http_status = response->status;
    if (trace.run().system->has_checks || target().expectation.is_baseline())
      seen.response = response->body;
    if (response->is_refusal()) seen.outcome = ClientRequest::Outcome::refused;

    // A successful form submission may redirect to its result page.
    if (response->is_success() || response->status == 302 || response->status == 303)
      return std::string();

    if (response->status < 500 && !(trace.run().system->has_checks && response->status == 429))
      trace.inputs().requests.refused.insert(input.number);
    return fmt::format("received the status {} ({})", response->status,
                       one_line(response->body, input_bytes_shown));
  }

  std::size_t turn_ = 0;
  /// Whether the program has sent any response other than a 503 during startup.
  bool has_served_ = false;
};

class CommandWriter final : public RequestWriter {
 public:
  using RequestWriter::RequestWriter;

 private:
  Result<std::string> send(const InputRecord& input, ServerCall& call, ClientRequest&) override {
    Dependencies& dependencies = target().dependencies;
    const IoChannel& channel = input.channel;
    call.text = one_line(input.text, input_bytes_shown);
    call.server = channel.prefix;

    const ProgramNode& first = target().instances.front();
    if (channel.kind == IoChannel::Kind::command)
      return TRY(dependencies.run_command(env(), *first.machine(), first.name(), input.text))
          .failure;

    while (!dependencies.are_ready()) TRY(pause(connect_interval));
    const Program& server = *program_named(target().run.scenario, channel.prefix);
    const bool is_file = input.text.ends_with(".sql") && !server.script.empty();
    return TRY(dependencies.run_client(env(), server, is_file ? server.script : server.query,
                                       input.text))
        .failure;
  }
};

class HttpInput final : public Input {
 public:
  explicit HttpInput(const RequestTarget& target) : target_(target) {}

  bool carries(const IoChannel& channel) const override {
    return channel.kind == IoChannel::Kind::http;
  }
  // Each request waits until the program listens.
  Result<> await_reader(Env&) const override { return {}; }
  std::unique_ptr<InputWriter> open(Env& env) override {
    return std::make_unique<HttpWriter>(env, target_);
  }

 private:
  const RequestTarget target_;
};

class CommandInput final : public Input {
 public:
  explicit CommandInput(const RequestTarget& target) : target_(target) {}

  bool carries(const IoChannel& channel) const override {
    return channel.kind == IoChannel::Kind::server || channel.is_command();
  }

  Result<> await_reader(Env& env) const override {
    const Channels& reads = target_.expectation.program.reads;
    if (reads.empty() || !carries(reads.front())) return {};

    const Time deadline = env.clock.now() + first_request_timeout;
    const InputView trace = target_.trace;
    while (trace.wire().moments.empty() && trace.wire().calls.empty() && env.clock.now() < deadline)
      TRY(sleep_until(env.clock.now() + connect_interval / 2));
    return sleep_until(env.clock.now() + follower_start_time);
  }

  std::unique_ptr<InputWriter> open(Env& env) override {
    return std::make_unique<CommandWriter>(env, target_);
  }

 private:
  const RequestTarget target_;
};

}  // namespace

std::unique_ptr<Input> http_input(const RequestTarget& target) {
  return std::make_unique<HttpInput>(target);
}

std::unique_ptr<Input> command_input(const RequestTarget& target) {
  return std::make_unique<CommandInput>(target);
}

}  // namespace faultline::harness
