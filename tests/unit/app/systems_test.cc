// Tests the pure parts of a test with checks: their schedule, the history, and late calls of
// HTTP/2.
#include <rapidcheck.h>

#include "app/check/invariants.h"
#include "app/protocols/http2_holder.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

using RequestOutcome = ClientRequest::Outcome;

/// Plays the wait after a fault, in which the check is false from `from` until `to`.
SystemVerdict verdict_after_wait(Duration from, Duration to, bool settles = false) {
  const QuietLimits limits{1000s, 2s, 70s, 600s, settles};
  SystemTrace trace;
  trace.has_checks = true;
  trace.input_ended = Time{};
  trace.requests.push_back({.outcome = RequestOutcome::confirmed});
  CheckSchedule schedule(trace, limits, true);
  for (Duration now{};; now += 1s) {
    if (now == from || now == to) trace.transfers["write"] = Time(now);
    if (!schedule.is_due(Time(now), {})) continue;
    trace.checks["a"] = {.runs = 1};
    if (from <= now && now < to) trace.checks["a"].violations = {"row"};
    if (schedule.take_results(Time(now), {})) return check_system(trace, false);
  }
}

TEST_CASE("checks: only a violation that outlasts the settle time counts") {
  CHECK(rc::check("one that ends does not", [] {
    RC_ASSERT(verdict_after_wait(*rc::gen::inRange(0, 1000) * 1s, *rc::gen::inRange(0, 1000) * 1s,
                                 *rc::gen::arbitrary<bool>())
                  .broken.empty());
  }));
  CHECK(rc::check("one that begins late does", [] {
    RC_ASSERT(!verdict_after_wait(*rc::gen::inRange(0, 70) * 1s, 2h).broken.empty());
    RC_ASSERT(!verdict_after_wait(*rc::gen::inRange(0, 1000) * 1s, 2h, true).broken.empty());
  }));
}

TEST_CASE("checks: a successful read does not make up for failed writes") {
  SystemTrace trace;
  trace.has_checks = true;
  trace.requests.push_back({.is_read = true, .outcome = RequestOutcome::confirmed});
  CHECK(check_system(trace, false).doubts.empty());
  trace.requests.push_back({.outcome = RequestOutcome::refused});
  CHECK(!check_system(trace, false).doubts.empty());
}

TEST_CASE("systems: undone work excuses only a check that it could have repaired") {
  SystemTrace trace;
  trace.checks = {{"oversold", {.is_final = true}}, {"unbilled", {}}};
  SystemVerdict verdict{{"oversold", "unbilled"}};
  excuse_unfinished_work(verdict, trace, "a library has stopped");
  CHECK((verdict.broken == std::vector<std::string>{"oversold"} && verdict.doubts.size() == 1));
}

TEST_CASE("history: each kind of request has to be served") {
  SystemTrace trace;
  trace.requests.push_back({.text = "POST /login", .outcome = RequestOutcome::confirmed});
  trace.requests.push_back({.text = "POST /orders/1"});
  trace.requests.push_back(
      {.text = "POST /orders/2", .outcome = RequestOutcome::refused, .http_status = 429});
  CHECK(trace.unserved_since(0) == std::set<std::string>{"POST /orders/*"});
  trace.requests.back().http_status = 409;
  CHECK(trace.unserved_since(0).empty());

  CHECK(with_request_ids("{{open}}", trace));  // A client may still print its ids.
  trace.input_ended = Time{};
  CHECK(!with_request_ids("{{open}}", trace));
}

TEST_CASE("history: a redirect that keeps the method confirms nothing") {
  const std::unique_ptr<WireProtocol> wire = kind_speaking("http")->make_wire(false);
  CHECK(wire->read_responses("HTTP/1.1 307 x\r\ncontent-length: 0\r\n\r\n").at(0).is_refusal);
}

TEST_CASE("history: a refused repetition leaves its request open") {
  SystemTrace trace;
  for (const auto& [type, value] : {std::pair("invoke", "a"),
                                    {"info", "a"},
                                    {"fail", "a"},
                                    {"invoke", "b'"},
                                    {"ok", "b'"},
                                    {"invoke", "c"}})
    add_printed_operation(trace, "client-0",
                          std::string(R"({"type": ")") + type + R"(", "value": ")" + value + "\"}",
                          {});
  CHECK(with_request_ids("{{confirmed}}; {{refused}}; {{open}}", trace) ==
        "(select 'b''' as id); (select '' as id limit 0); (select 'a' as id union all select 'c' "
        "as id)");
}

TEST_CASE("HTTP/2: a later call passes a held one, which arrives although it was cancelled") {
  using enum Http2Frame::Type;
  const auto begin = [](std::uint32_t stream, const std::string& path) {
    return http2_header_frames(stream, {{":path", path}, {"content-type", "application/grpc"}},
                               false);
  };
  const auto message = [](std::uint32_t stream) {
    return Http2Frame{data, Http2Frame::end_stream, stream, "x"}.bytes();
  };

  Http2Holder holder;
  const bool has_begun = GENERATE(false, true);
  std::string sent = has_begun ? holder.to_server(begin(1, "/reserve")) : "";
  holder.hold(1);
  sent += holder.to_server((has_begun ? "" : begin(1, "/reserve")) + message(1) +
                           Http2Frame{reset, 0, 1, {0, 0, 0, 8}}.bytes() + begin(3, "/cancel") +
                           message(3));
  sent += holder.release();
  sent += holder.to_server(begin(5, "/next") + message(5));

  std::map<std::uint32_t, std::string> paths;
  std::string served;
  for (const Http2Frame& frame : Http2FrameReader().add(sent)) {
    if (frame.headers) paths[frame.stream] = frame.header(":path");
    if (frame.ends_stream) served += std::to_string(frame.stream) + paths[frame.stream] + " ";
  }
  CHECK(served == "3/cancel 5/reserve 7/next ");
  CHECK(holder.to_program(message(5) + message(7)) == message(1) + message(5));
}

}  // namespace
}  // namespace faultline::harness
