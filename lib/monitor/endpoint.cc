#include "monitor/endpoint.h"

#include <algorithm>
#include <array>
#include <utility>

#include "monitor/recent.h"

namespace faultline::monitor {
namespace {

constexpr TracePoint endpoint_listening{"monitor.listening", TraceLevel::notice};

// A new connection cannot be evicted for this long. This time also limits the rate at which idle
// connections are accepted.
constexpr Duration grace_time = 100ms;
constexpr Duration pause_after_accept_error = 100ms;

/// After building a metrics page, the endpoint sleeps this many times as long as the page took.
constexpr int rest_per_work = 4;

/// Errors: those of parse_http_request() except truncated; closed; those of Stream::read_some.
Result<HttpRequest> read_request(Stream& stream, std::string& received, Time deadline) {
  std::array<std::uint8_t, 1024> piece{};
  for (;;) {
    const std::size_t count = TRY(stream.read_some(piece, deadline));
    if (count == 0) return Error(Errc::closed);
    received += as_text(Bytes(piece).first(count));
    Result<HttpRequest> request = parse_http_request(received);
    if (request || request.error() != Errc::truncated) return request;
    maybe_yield();
  }
}

/// TCP may discard a response if its socket is closed with unread bytes. So this waits for the peer
/// to close first.
Result<> wait_for_end(Stream& stream, Time deadline) {
  TRY(stream.shutdown_write());
  std::array<std::uint8_t, 1024> ignored{};
  for (std::size_t total = 0; total < http_head_bytes_max;) {
    const std::size_t count = TRY(stream.read_some(ignored, deadline));
    if (count == 0) break;
    total += count;
  }
  return {};
}

void write_longest_step(MetricsPage& page, const Tasks::Step& step) {
  page.gauge("faultline_longest_step_seconds",
             "The longest time, in the last minute, for which one task kept the thread that serves "
             "requests.")
      .add(std::chrono::duration<double>(step.length).count());
  page.gauge("faultline_longest_step_info",
             "Always 1; the label names the task with the longest step.")
      .add(1, Labels().with("task", step.fiber));
}

void write_common_metrics(MetricsPage& page, const MonitoredServer& server, const Tasks& tasks) {
  page.gauge("faultline_ready", "1 if /ready responds with 200.")
      .add(server.why_not_ready().empty());
  page.counter("faultline_busy_seconds_total",
               "Time for which the thread that serves requests has worked.")
      .add(std::chrono::duration<double>(tasks.busy_time()).count());

  const Histories histories = server.histories();
  page.gauge("faultline_quorum_other_history_nodes",
             "Nodes that have lately shown this node another history than its own.")
      .add(histories.other_nodes);
  page.gauge("faultline_quorum_left_out",
             "1 if this node serves no client, because the majority has another history.")
      .add(histories.is_left_out);

  if (!server.certificates) return;
  Metric& expiry = page.gauge("faultline_certificate_expiry_timestamp_seconds",
                              "When the certificate of a listener expires.");
  for (const CertificateExpiry& certificate : server.certificates())
    expiry.add(certificate.not_after.time_since_epoch() / 1s,
               Labels().with("listener", certificate.listener));
}

}  // namespace

Result<> HttpEndpoint::listen(const Endpoint& address) {
  listener_ = TRY(env_.network.listen(address));
  env_.trace.emit(endpoint_listening, {{"address", to_string(listener_->local())}});
  // This fiber ends only when it is cancelled.
  tasks_.spawn("monitor acceptor", [this] { static_cast<void>(accept_all()); });
  return {};
}

Result<> HttpEndpoint::accept_all() {
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = listener_->accept(no_deadline);
    if (!stream) {
      TRY(sleep_until(after(env_.clock.now(), pause_after_accept_error)));
      continue;
    }

    TRY(make_space());
    const auto client =
        clients_.insert(clients_.end(), {.stream = *std::move(stream), .since = env_.clock.now()});
    tasks_.spawn("monitor connection", [this, client] {
      static_cast<void>(converse(*client));  // An error concerns only this peer.
      clients_.erase(client);
      changed_.notify_all();
    });
    maybe_yield();
  }
}

/// Waits for a free connection slot. Evicts the oldest client that has not sent a request, or else
/// the oldest client.
Result<> HttpEndpoint::make_space() {
  while (clients_.size() >= connections_max) {
    const auto silent = std::ranges::find(clients_, false, &Client::has_asked);
    Client& victim = silent == clients_.end() ? clients_.front() : *silent;
    const Time due = after(victim.since, grace_time);
    if (env_.clock.now() >= due) evict(victim);
    const Result<> woken = changed_.wait(victim.is_evicted ? no_deadline : due);
    if (!woken && woken.error() == Errc::cancelled) return woken;
  }
  return {};
}

void HttpEndpoint::evict(Client& client) {
  if (std::exchange(client.is_evicted, true)) return;
  client.sending_bytes = 0;
  client.stream->reset();
  changed_.notify_all();
}

Result<> HttpEndpoint::converse(Client& client) {
  std::string received;
  const Result<HttpRequest> request =
      read_request(*client.stream, received, after(client.since, timeout));
  if (!request && request.error() != Errc::malformed && request.error() != Errc::too_large)
    return request.error();

  client.has_asked = true;
  const Time deadline = after(env_.clock.now(), timeout);
  Response response;
  if (request) {
    response = respond(client, *request, deadline);
  } else if (request.error() == Errc::malformed) {
    response = in_words(HttpStatus::bad_request, request.error().detail);
  } else {
    response = in_words(HttpStatus::headers_too_large, "the headers are too long");
  }

  for (const Slice& piece : response.body) client.sending_bytes += piece.size();
  const Slice head = Slice::copy_of(http_response_head(response.status, client.sending_bytes));
  if (request && request->method == "HEAD") response.body.clear();
  response.body.insert(response.body.begin(), head);

  if (client.is_evicted) return Error(Errc::closed);
  if (request && request->path == "/metrics") limit_sending(client);
  TRY(write_all(*client.stream, response.body, deadline));
  response = {};
  client.sending_bytes = 0;
  return wait_for_end(*client.stream, deadline);
}

HttpEndpoint::Response HttpEndpoint::respond(Client& client, const HttpRequest& request,
                                             Time deadline) {
  if (request.method != "GET" && request.method != "HEAD")
    return in_words(HttpStatus::method_not_allowed, "expected GET or HEAD");
  if (request.path == "/metrics") return wait_for_page(client, deadline);
  if (request.path == "/health") return in_words(HttpStatus::ok, "alive");
  if (request.path != "/ready")
    return in_words(HttpStatus::not_found, "expected /metrics, /health or /ready");
  const std::string why_not =
      server_ == nullptr ? std::string(without_server_) : server_->why_not_ready();
  return why_not.empty() ? in_words(HttpStatus::ok, "ready")
                         : in_words(HttpStatus::unavailable, why_not);
}

HttpEndpoint::Response HttpEndpoint::wait_for_page(Client& client, Time deadline) {
  client.wants_page = true;
  changed_.notify_all();
  static_cast<void>(changed_.wait_until(
      [&] { return client.page || client.is_evicted || server_ == nullptr; }, deadline));
  client.wants_page = client.gets_next_page = false;
  if (client.page) return *std::exchange(client.page, std::nullopt);
  return in_words(HttpStatus::unavailable,
                  server_ == nullptr ? without_server_ : "the metrics were not collected in time");
}

/// Evicts the oldest readers, except `newest`, until the responses being sent fit
/// `sending_bytes_max`.
void HttpEndpoint::limit_sending(const Client& newest) {
  std::size_t total = 0;
  for (const Client& client : clients_) total += client.sending_bytes;
  for (Client& client : clients_) {
    if (total <= sending_bytes_max || &client == &newest || client.sending_bytes == 0) continue;
    total -= client.sending_bytes;
    evict(client);
  }
}

Result<> HttpEndpoint::serve(const MonitoredServer& server) {
  server_ = &server;
  Result<> ended = make_pages(server);
  server_ = nullptr;
  without_server_ = "the server is stopping";
  changed_.notify_all();
  return ended;
}

Result<> HttpEndpoint::make_pages(const MonitoredServer& server) {
  for (RecentLongestStep longest_step;;) {
    TRY(changed_.wait_until([&] { return std::ranges::any_of(clients_, &Client::wants_page); }));
    for (Client& client : clients_) client.gets_next_page = std::exchange(client.wants_page, false);

    const Duration busy_before = env_.tasks.busy_time();
    {
      MetricsPage page;
      server.write_metrics(page);
      write_common_metrics(page, server, env_.tasks);
      write_longest_step(page, longest_step.read(env_.clock.now(), env_.tasks.take_longest_step()));
      const Response response{HttpStatus::ok, page.finish()};
      for (Client& client : clients_) {
        if (std::exchange(client.gets_next_page, false)) client.page = response;
      }
    }
    changed_.notify_all();

    // The sleep is capped, because the busy time includes the work of other fibers. Otherwise a
    // loaded server could miss a scrape.
    const Duration rest =
        std::min(rest_per_work * (env_.tasks.busy_time() - busy_before), timeout / 4);
    TRY(sleep_until(after(env_.clock.now(), rest)));
  }
}

HttpEndpoint::Response HttpEndpoint::in_words(HttpStatus status, std::string_view line) {
  return {status, {Slice::copy_of(std::string(line) + "\n")}};
}

}  // namespace faultline::monitor
