#include "harness/programs/application/records/requests.h"

#include <fmt/format.h>
#include <algorithm>
#include "base/text.h"
#include "harness/programs/application/protocols/wire_protocol.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/system.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

constexpr Duration http_input_timeout = 30s;
constexpr Duration start_time_max = 60s;
constexpr int starting_attempts = 12;
constexpr Duration connect_interval = 100ms;
constexpr Duration pause_after_failure_max = 60s;
constexpr std::size_t input_bytes_shown = 200;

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

}  // namespace

Result<bool> RequestSender::send(const InputRecord& input, bool may_be_refused, bool is_last) {
  // The last request decides whether the program has recovered.
  if (is_last && pause_ > Duration{}) pause_ = pause_after_failure_max;
  TRY(sleep_until(env_.clock.now() + pause_));
  seen_.is_request_waiting = true;

  ServerCall call{.sent = run_.world.now()};
  call.inputs = seen_.identity.input_ids().distinct_in(
      fmt::format("{} {}", input.text, client::text_of(input.record.value)));
  const bool is_over_http = IoChannel(input.record.topic).kind == IoChannel::Kind::http;
  const std::string failure = TRY(is_over_http ? send_http(input, call) : run_command(input, call));

  call.responded = run_.world.now();
  call.error = one_line(failure, input_bytes_shown);
  call.has_taken_effect = failure.empty();
  if (!seen_.starts.empty()) seen_.calls.push_back(call);

  // A program may permanently refuse some of its input, which does not indicate a stall.
  const bool is_failing =
      !failure.empty() && !(may_be_refused && seen_.refused_requests.contains(input.number));
  seen_.is_request_waiting = is_failing;
  seen_.requests_failed_in_row = is_failing ? seen_.requests_failed_in_row + 1 : 0;
  seen_.request_failure = failure.empty() ? "" : fmt::format("'{}' {}", call.text, failure);
  pause_ =
      is_failing ? std::clamp<Duration>(2 * pause_, 500ms, pause_after_failure_max) : Duration{};
  return failure.empty();
}

// Tries the instances in turn, like a load balancer, and skips instances that are not listening.
Result<std::unique_ptr<Stream>> RequestSender::connect(std::uint16_t port) {
  while (true) {
    const Endpoint address{instances_[++turn_ % instances_.size()].name(), port};
    Result<std::unique_ptr<Stream>> stream = env_.network.connect(address, env_.clock.now() + 1s);
    if (stream) return stream;

    seen_.request_failure =
        fmt::format("could not be sent, because the program does not listen on port {}", port);
    TRY(sleep_until(env_.clock.now() + connect_interval));
  }
}

Result<std::string> RequestSender::send_http(const InputRecord& input, ServerCall& call) {
  const Url url = *parse_url(input.text);
  HttpMessage request{.method = IoChannel(input.record.topic).prefix,
                      .target = url.target,
                      .headers = {{"host", to_string(url.address)}, {"accept", "*/*"}},
                      .keeps_alive = false};
  if (!request.is_safe()) request.body = client::text_of(input.record.value);
  for (const auto& [name, value] : input.record.headers)
    request.headers[in_lower_case(name)] = client::text_of(value);

  const std::unique_ptr<Stream> stream = TRY(connect(url.address.port));
  call.text = request.method + " " + request.path();
  call.sent = run_.world.now();
  for (std::size_t start = 0; start < seen_.starts.size(); ++start) {
    if (seen_.starts[start].node == instances_[turn_ % instances_.size()].name())
      call.start = start;
  }

  const Result<HttpMessage> response =
      exchange_http(*stream, request, env_.clock.now() + http_input_timeout);
  if (!response && response.error() == Errc::cancelled) return response.error();
  if (!response) return std::string("received no response");

  const bool is_starting = !has_served_ && response->status == 503 && run_.faults_begun() == 0;
  if (is_starting && run_.world.now() < seen_.began + start_time_max) {
    TRY(sleep_until(env_.clock.now() + start_time_max / starting_attempts));
    return send_http(input, call);
  }
  has_served_ = true;

  // A successful form submission may redirect to its result page.
  if (response->is_success() || response->status == 302 || response->status == 303)
    return std::string();

  if (response->status < 500) seen_.refused_requests.insert(input.number);
  return fmt::format("received the status {} ({})", response->status,
                     one_line(seen_.identity.secrets().masked(response->body), input_bytes_shown));
}

Result<std::string> RequestSender::run_command(const InputRecord& input, ServerCall& call) {
  const IoChannel channel(input.record.topic);
  call.text = one_line(input.text, input_bytes_shown);
  call.server = channel.prefix;

  const ProgramNode& first = instances_.front();
  if (channel.kind == IoChannel::Kind::command)
    return TRY(dependencies_.run_command(env_, *first.machine(), first.name(), input.text)).failure;

  while (!dependencies_.are_ready()) TRY(sleep_until(env_.clock.now() + connect_interval));
  const Program& server = *program_named(run_.scenario, channel.prefix);
  const bool is_file = input.text.ends_with(".sql") && !server.script.empty();
  return TRY(dependencies_.run_client(env_, server, is_file ? server.script : server.query,
                                      input.text))
      .failure;
}

}  // namespace faultline::harness
