// Tests the pure parts of monitoring: HTTP requests, the text of a metrics page, and metrics over a
// recent time window.
#include <string>

#include "catch2.h"
#include "monitor/http.h"
#include "monitor/metrics_page.h"
#include "monitor/recent.h"

using namespace faultline;
using namespace faultline::monitor;

TEST_CASE("http: a request is complete with its last byte, and not before") {
  const std::string request = "GET /metrics?name=a HTTP/1.1\r\nHost: a\r\n\r\n";
  for (std::size_t size = 0; size < request.size(); ++size)
    REQUIRE(parse_http_request(request.substr(0, size)).error() == Errc::truncated);
  CHECK(parse_http_request(request).value().method == "GET");
  CHECK(parse_http_request(request).value().path == "/metrics");
  CHECK(parse_http_request("HEAD http://a:1/ready HTTP/1.0\r\n\r\n").value().path == "/ready");
}

TEST_CASE("http: other protocols and endless headers are refused") {
  CHECK(parse_http_request(std::string("\0\0\0\x20\0\x12", 6)).error() == Errc::malformed);
  CHECK(parse_http_request("\x16\x03\x01\x02").error() == Errc::malformed);
  CHECK(parse_http_request("OPTIONS * HTTP/1.1\r\n\r\n").error() == Errc::malformed);
  CHECK(parse_http_request("GET / HTTP/1.1\r\nA: " + std::string(http_head_bytes_max, 'a') +
                           "\r\n\r\n")
            .error() == Errc::too_large);
}

TEST_CASE("metrics page: the samples of a metric are grouped, in whatever order they were added") {
  MetricsPage page;
  Metric& size = page.gauge("size", "Bytes.");
  Metric& calls = page.counter("calls_total", "Calls.");
  size.add(true, Labels().with("topic", "a").with("partition", 0));
  calls.add(0.25);
  size.add(UINT64_MAX, Labels().with("topic", "b"));
  CHECK(as_text(concatenate(page.finish()).bytes()) ==
        "# HELP size Bytes.\n# TYPE size gauge\nsize{topic=\"a\",partition=\"0\"} "
        "1\nsize{topic=\"b\"} 18446744073709551615\n"
        "# HELP calls_total Calls.\n# TYPE calls_total counter\ncalls_total 0.25\n");
}

TEST_CASE("metrics page: no name from a client can break a line or its encoding") {
  CHECK(Labels().with("g", "a\"} 1\nb\\").text() == R"(g="a\"} 1\\x0ab\\")");
  CHECK(Labels().with("g", "\xc3\xa9\xf0\x9f\x98\x80").text() == "g=\"\xc3\xa9\xf0\x9f\x98\x80\"");
  CHECK(Labels().with("g", "\xff\xc0\x80\xed\xa0\x80\xe2\x82").text() ==
        R"(g="\\xff\\xc0\\x80\\xed\\xa0\\x80\\xe2\\x82")");
}

TEST_CASE("recent latencies: a quantile is overestimated by at most an eighth") {
  for (Duration latency = 1ns; latency < 1h; latency += latency / 7 + 1ns) {
    RecentLatencies latencies;
    latencies.add(Time(), latency);
    const Duration told = latencies.quantile(Time(), 500).value();
    REQUIRE(told >= latency);
    REQUIRE(told <= latency + latency / 8 + 1us);
  }
}

TEST_CASE(
    "recent latencies: one slow request in a hundred shows in the highest quantile, until it is "
    "two windows old") {
  RecentLatencies latencies;
  for (int i = 0; i < 99; ++i) latencies.add(Time(), 1ms);
  latencies.add(Time(), 100h);
  CHECK(latencies.quantile(Time(), 990).value() < 2ms);
  CHECK(latencies.quantile(Time(recent_window), 999).value() > 1h);
  CHECK(!latencies.quantile(Time(2 * recent_window), 999));
}

TEST_CASE("recent longest step: it stays for one or two windows") {
  RecentLongestStep recent;
  CHECK(recent.read(Time(), {9ms, "slow"}).length == 9ms);
  CHECK(recent.read(Time(recent_window), {2ms, "quick"}).fiber == "slow");
  CHECK(recent.read(Time(2 * recent_window), {}).fiber == "quick");
  CHECK(recent.read(Time(2 * recent_window + 1s), {5ms, "late"}).length == 5ms);
  CHECK(recent.read(Time(5 * recent_window), {}).length == 0ms);
}

TEST_CASE("recent ratio: it forgets what is older than two windows") {
  RecentRatio ratio{Time()};
  CHECK(ratio.read(Time(), 0, 0) == 0);
  CHECK(ratio.read(Time(recent_window), 100, 100) == 1);
  CHECK(ratio.read(Time(recent_window + 1s), 100, 200) == 0.5);
  CHECK(ratio.read(Time(2 * recent_window), 150, 300) == 0.25);
}
