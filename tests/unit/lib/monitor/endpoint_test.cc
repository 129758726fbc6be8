// Tests the monitoring port in the simulator: its three HTTP paths during a server's lifetime, and
// what malicious peers can and cannot do.
#include <string>
#include <vector>

#include "catch2.h"
#include "monitor/endpoint.h"
#include "sim/world.h"

using namespace faultline;
using namespace faultline::monitor;

namespace {

const Endpoint monitored_address{"server", 9404};

/// A server that takes one second to start, and then serves until `stop` is set.
struct MonitoredWorld {
  MonitoredWorld() {
    world.add_node("server", {"server"}, [this](Env& env) {
      HttpEndpoint endpoint(env);
      REQUIRE(endpoint.listen(monitored_address).has_value());
      if (!sleep_until(env.clock.now() + 1s)) return;
      const MonitoredServer server{
          .why_not_ready = [this] { return why_not_ready; },
          .write_metrics = [&](MetricsPage& page) { write(page, env); },
          .certificates =
              [] { return std::vector<CertificateExpiry>{{"SSL", WallTime(1'800'000'000s)}}; }};
      TaskGroup serving(env.tasks);
      serving.spawn("serve", [&] { static_cast<void>(endpoint.serve(server)); });
      while (!stops && sleep_until(env.clock.now() + 100ms)) {
      }
      serving.cancel();
      static_cast<void>(sleep_until(no_deadline));
    });
  }

  void write(MetricsPage& page, Env& env) {
    Metric& pages_metric = page.counter("pages_total", "Pages.");
    pages_metric.add(++pages);
    if (padding_bytes > 0)
      pages_metric.add(0, Labels().with("padding", std::string(padding_bytes, 'x')));
    static_cast<void>(sleep_until(env.clock.now() + page_time));
  }

  void as_client(const std::function<void(Env&)>& body) {
    bool has_ended = false;
    world.add_node("client", {}, [&](Env& env) {
      REQUIRE(sleep_until(env.clock.now() + 100ms).has_value());
      body(env);
      has_ended = true;
    });
    world.run_for(5min);
    REQUIRE(has_ended);
  }

  std::string why_not_ready;
  bool stops = false;
  int pages = 0;
  std::size_t padding_bytes = 0;
  Duration page_time{};
  sim::World world{{.seed = 1}};
};

std::unique_ptr<Stream> send_text(Env& env, const std::string& text) {
  std::unique_ptr<Stream> stream = env.network.connect(monitored_address, no_deadline).value();
  if (!text.empty()) REQUIRE(write_all(*stream, as_bytes(text), no_deadline).has_value());
  return stream;
}

std::unique_ptr<Stream> send_get(Env& env, const std::string& path) {
  return send_text(env, "GET " + path + " HTTP/1.1\r\n\r\n");
}

/// Reads to the end of the stream. Returns "reset" if the stream breaks.
std::string read_to_end(Stream& stream) {
  std::string text;
  for (Blob piece(1 << 16);;) {
    const Result<std::size_t> count = stream.read_some(piece, no_deadline);
    if (!count) return "reset";
    if (*count == 0) return text;
    text += as_text(Bytes(piece).first(*count));
  }
}

/// Returns the status code and the body, such as "200 ready\n".
std::string status_and_body(const std::string& response) {
  return response == "reset" ? response
                             : response.substr(sizeof "HTTP/1.1", 4) +
                                   response.substr(response.find("\r\n\r\n") + 4);
}

std::string get_path(Env& env, const std::string& path) {
  return status_and_body(read_to_end(*send_get(env, path)));
}

void pass_time(Env& env, Duration time) {
  REQUIRE(sleep_until(env.clock.now() + time).has_value());
}

}  // namespace

TEST_CASE("endpoint: a server is alive from its start, and ready only while it serves") {
  MonitoredWorld monitored;
  monitored.as_client([&](Env& env) {
    CHECK(get_path(env, "/health") == "200 alive\n");
    CHECK(get_path(env, "/ready") == "503 the server is starting\n");
    CHECK(get_path(env, "/metrics") == "503 the server is starting\n");
    pass_time(env, 2s);
    CHECK(get_path(env, "/ready") == "200 ready\n");
    CHECK_THAT(
        get_path(env, "/metrics"),
        Catch::Matchers::ContainsSubstring("\nfaultline_ready 1\n") &&
            Catch::Matchers::ContainsSubstring(
                "\nfaultline_certificate_expiry_timestamp_seconds{listener=\"SSL\"} 1800000000\n"));
    monitored.why_not_ready = "fenced";
    CHECK(get_path(env, "/ready") == "503 fenced\n");
    monitored.stops = true;
    pass_time(env, 1s);
    CHECK(get_path(env, "/ready") == "503 the server is stopping\n");
    CHECK(get_path(env, "/health") == "200 alive\n");
  });
}

TEST_CASE("endpoint: other requests get the status that says what is wrong") {
  MonitoredWorld().as_client([](Env& env) {
    const auto ask = [&](const std::string& text) {
      return status_and_body(read_to_end(*send_text(env, text)));
    };
    CHECK(get_path(env, "/").starts_with("404"));
    CHECK(ask("DELETE /metrics HTTP/1.1\r\n\r\n").starts_with("405"));
    CHECK(ask("\x16\x03\x01").starts_with("400"));
    CHECK(ask("GET /" + std::string(http_head_bytes_max, 'a')).starts_with("431"));
    CHECK(ask("HEAD /health HTTP/1.1\r\n\r\n") == "200 ");
  });
}

TEST_CASE("endpoint: requests that arrive while a page is being built share the next page") {
  MonitoredWorld monitored;
  monitored.page_time = 2s;
  monitored.as_client([&](Env& env) {
    pass_time(env, 2s);
    const std::unique_ptr<Stream> first = send_get(env, "/metrics");
    pass_time(env, 500ms);
    std::vector<std::unique_ptr<Stream>> later;
    for (int i = 0; i < 10; ++i) later.push_back(send_get(env, "/metrics"));
    CHECK_THAT(read_to_end(*first), Catch::Matchers::ContainsSubstring("\npages_total 1\n"));
    for (const auto& stream : later)
      CHECK_THAT(read_to_end(*stream), Catch::Matchers::ContainsSubstring("\npages_total 2\n"));
  });
}

TEST_CASE(
    "endpoint: idle peers cannot block or abort a scrape, and their connections are limited") {
  MonitoredWorld monitored;
  monitored.page_time = 2s;
  monitored.as_client([&](Env& env) {
    pass_time(env, 2s);
    const std::unique_ptr<Stream> waiting = send_get(env, "/metrics");
    std::vector<std::unique_ptr<Stream>> idle;
    for (int i = 0; i < 60; ++i) idle.push_back(send_text(env, i % 2 == 0 ? "" : "GET /met"));
    const Time began = env.clock.now();
    CHECK(get_path(env, "/health") == "200 alive\n");
    CHECK(env.clock.now() - began < 1s);
    CHECK(status_and_body(read_to_end(*waiting)).starts_with("200"));
    const auto open = [&] {
      return std::ranges::count_if(idle,
                                   [](const auto& stream) { return !stream->peer_has_ended(); });
    };
    CHECK(open() > 0);
    CHECK(std::cmp_less_equal(open(), HttpEndpoint::connections_max));
    pass_time(env, HttpEndpoint::timeout);
    CHECK(open() == 0);
  });
}

TEST_CASE(
    "endpoint: the oldest peer that does not read is cut off when the pages take too much memory") {
  MonitoredWorld monitored;
  monitored.padding_bytes = HttpEndpoint::sending_bytes_max / 8;
  monitored.as_client([&](Env& env) {
    pass_time(env, 2s);
    std::vector<std::unique_ptr<Stream>> stalled;
    for (int i = 0; i < 8; ++i) stalled.push_back(send_get(env, "/metrics"));
    pass_time(env, 1s);
    CHECK(stalled[0]->peer_has_ended());
    CHECK(!stalled[1]->peer_has_ended());
  });
}
