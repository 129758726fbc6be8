// Tests how the traffic of a baseline is counted, and when it shows a system that has not worked.
#include "app/check/participation.h"

#include "app/explain/traffic_text.h"
#include "app/protocols/traffic_counter.h"
#include "catch2.h"
#include "harness/programs/log_line.h"
#include "traces.h"

namespace faultline::harness {
namespace {

struct CountedService {
  explicit CountedService(const char* name) {
    expectation.program.name = name;
    trace.traffic.is_counted = true;
  }

  AppTrace trace = trace_with(program_with(), {});
  Expectation expectation{.program = {}, .identity = trace.identity};
  TrafficCounter counter{trace.traffic, "db", trace, trace.identity.input_ids()};
};

struct TwoServices {
  std::vector<Defect> defects() const { return defects_in(all, all); }
  std::string rows() const {
    std::string text;
    for (const reports::Row& row : traffic_rows(all, true)) text += row.text + "\n";
    return text.substr(text.find('\n') + 1);
  }

  CountedService shop{"shop"};
  CountedService mail{"mail"};
  std::vector<TracedApp> all{{shop.trace, shop.expectation}, {mail.trace, mail.expectation}};
};

TEST_CASE("baseline: a consumer has to receive something") {
  TwoServices system;
  system.mail.counter.add_subscription("letters");
  const std::vector<Defect> idle{{Defect::Kind::idle_consumer, 1}};
  const CountedRequest unread{CountedRequest::Kind::message, "post"};
  CHECK(system.defects() == idle);

  SECTION("on any of its channels, and an unread output is fine") {
    system.shop.counter.add(unread, "");
    system.mail.counter.add_received("cards", "cards");
    CHECK(system.defects().empty());
  }
  SECTION("unless the test says otherwise") {
    system.shop.expectation.program.unused = {GENERATE(as<std::string>(), "db:let*", "mail")};
    CHECK(system.defects().empty());
  }
  SECTION("requests do not count") {
    system.shop.trace.traffic.channels[{"mail"}].written = 1;
    CHECK(system.defects() == idle);
  }
  SECTION("notifications do not count") {
    system.mail.counter.add_subscription("beat*", Reception::listening);
    system.mail.counter.add({CountedRequest::Kind::message, "beats"}, "");
    system.mail.counter.add_received("beats", "beat*", 2);
    CHECK(system.defects() == idle);
  }
  SECTION("the messages of its own instances count only if no channel is unread") {
    system.mail.expectation.program.count = 2;
    system.mail.counter.add({CountedRequest::Kind::message, "beats"}, "");
    system.mail.counter.add_received("beats", "beats", 2);
    CHECK(system.defects().empty());
    system.shop.counter.add(unread, "");
    CHECK(system.defects() == idle);
  }
}

TEST_CASE("baseline: a write for each record must not always be refused") {
  TwoServices system;
  TrafficCounter& counter = system.shop.counter;
  const auto send = [&](const std::string& text, const std::string& data, bool is_error) {
    counter.add_response(counted_parts_of({&request_kinds::sql_write, text, data}, {}),
                         {"no", is_error, true});
  };
  const bool has_ids = GENERATE(false, true);
  send("update bills set paid = $1", "", false);
  for (std::size_t input = 0; input < input_count; ++input) {
    if (input < 3) CHECK(system.defects().empty());
    send("update bills set sent = $1", has_ids ? id_of_input(input) : "", true);
  }
  CHECK(system.defects().size() == 1);
  CHECK(system.rows() == "db:bills: 1 written by shop, 6 refused for shop\n");

  SECTION("one success is enough") {
    send("update bills set sent = $1", "", false);
    CHECK(system.defects().empty());
  }
  SECTION("the write of a timer has no ids, and outlasts the input") {
    counter.set_time(Time(2h));
    send("update bills set sent = $1", "", true);
    CHECK(system.defects().empty() == !has_ids);
  }
}

TEST_CASE(
    "baseline: a statement that cannot be prepared is refused, but not for the input at the "
    "start") {
  TwoServices system;
  system.shop.trace.input.front().written = Time(1s);
  for (const Duration at : {0s, 1s}) {
    system.shop.counter.set_time(Time(at));
    for (std::size_t input = 0; input < input_count; ++input)
      system.shop.counter.add_response(
          counted_parts_of({.prepared = "insert into bills values ($1)"}, {}), {"no", true});
    CHECK(system.defects().empty() == (at == 0s));
  }
}

TEST_CASE("baseline: a service may crash only until the system is ready") {
  TwoServices system;
  ProgramStart& start = system.mail.trace.starts.back();
  start.ended = Time(5s);
  start.exit.emplace().status = 1;
  CHECK(fatal_defects_in(system.all).empty());
  system.mail.trace.system->began = Time(6s);
  CHECK(fatal_defects_in(system.all).empty());
  start.ended = Time(7s);
  CHECK(fatal_defects_in(system.all) == std::vector<Defect>{{Defect::Kind::keeps_ending, 1}});
}

TEST_CASE("baseline: an unsupported request ends it only if the service cannot go on") {
  TwoServices system;
  UnsupportedRequest& request = system.mail.trace.interference.unsupported[0];
  CHECK(fatal_defects_in(system.all).empty());
  request.last = Time(1min);
  CHECK(fatal_defects_in(system.all).size() == 1);
  system.mail.counter.add({}, "");
  CHECK(fatal_defects_in(system.all).empty());
  request.moves_data = true;
  CHECK(fatal_defects_in(system.all).size() == 1);
}

TEST_CASE("traffic: Redis has results inside a transaction, and Pub/Sub") {
  TwoServices system;
  const std::unique_ptr<WireProtocol> wire =
      kind_speaking("redis")->make_wire(GENERATE(false, true));
  wire->traffic = &system.shop.counter;
  wire->read_requests(
      "*1\r\n+MULTI\r\n*2\r\n+INCR\r\n+a\r\n*2\r\n+LPOP\r\n+b\r\n*1\r\n+EXEC\r\n"
      "*3\r\n+PSUBSCRIBE\r\n+c*\r\n+d\r\n");
  wire->read_responses(
      "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n-WRONGTYPE\r\n+x\r\n"
      "*4\r\n+pmessage\r\n+c*\r\n+cc\r\n+x\r\n");
  CHECK(system.rows() ==
        "db:a: 1 refused for shop\ndb:b: 1 read by shop\ndb:cc: 1 read by shop through c*\n"
        "db:d: 0 read by shop\n");
}

TEST_CASE("traffic: a message of NATS serves the pattern that it matches") {
  TwoServices system;
  const std::unique_ptr<WireProtocol> wire = kind_speaking("nats")->make_wire(true);
  wire->traffic = &system.shop.counter;
  wire->read_requests("SUB a.* 1\r\nSUB b 2\r\nSUB _INBOX.x 3\r\n");
  wire->read_responses("MSG a.x 1 1\r\nx\r\n");
  CHECK(system.rows() == "db:b: 0 read by shop\ndb:a.x: 1 read by shop\n");
}

TEST_CASE("baseline: what exists already may be refused if its channel accepts writes") {
  TwoServices system;
  const WireResponse refusal =
      GENERATE(WireResponse{"duplicate key value", true},
               WireResponse{.text = "400", .is_error = true, .data = "resource_already_exists"});
  for (std::size_t input = 0; input < input_count; ++input) {
    const CountedRequest parts[] = {{.channel = "a", .content = id_of_input(input)}};
    system.shop.counter.add_response(parts, refusal);
  }
  CHECK(system.defects().size() == 1);
  system.shop.counter.add({.channel = "a", .statement = "UPDATE a"}, "");
  CHECK(system.defects().empty());
}

TEST_CASE("baseline: a group of Redis may be created for each record") {
  TwoServices system;
  const std::unique_ptr<WireProtocol> wire = kind_speaking("redis")->make_wire(false);
  wire->traffic = &system.shop.counter;
  for (std::size_t input = 0; input < input_count; ++input) {
    wire->read_requests("*5\r\n+XGROUP\r\n+CREATE\r\n+in\r\n+g\r\n+0\r\n");
    wire->read_responses("-BUSYGROUP\r\n");
  }
  CHECK(system.defects().empty());
}

TEST_CASE("baseline: three refused records are enough") {
  TwoServices system;
  system.shop.trace.input.resize(30, system.shop.trace.input.back());
  for (std::size_t input = 0; input < 3; ++input) {
    CHECK(system.defects().empty());
    system.shop.counter.add({.channel = "a", .content = id_of_input(input)}, "no table");
  }
  CHECK(system.defects().size() == 1);
}

TEST_CASE("baseline: a quiet service may warn, or miss an address that no message needs") {
  TwoServices system;
  system.mail.trace.error_lines.push_back({"WARNING: running as root", "", false});
  system.mail.trace.missing_addresses.insert("collector");
  CHECK(system.defects().empty());
  system.mail.trace.missing_addresses.insert("localhost:6379");
  CHECK(system.defects().size() == 1);
}

TEST_CASE("baseline: a consumer must not die inside a process that stays up") {
  TwoServices system;
  system.shop.counter.set_time(Time(5s));
  for (std::size_t input = 0; input < input_count; ++input)
    system.shop.counter.add({CountedRequest::Kind::message, "post"}, "");
  CHECK(system.defects().empty());
  system.mail.trace.error_lines.push_back({"KeyError", "", false});
  CHECK(system.defects() == std::vector<Defect>{{Defect::Kind::disconnected, 1}});
  system.mail.counter.add_received("post", "post", 1);
  CHECK(system.defects() == std::vector<Defect>{{Defect::Kind::stopped_consumer, 1}});

  SECTION("it still asks") {
    system.mail.trace.add_moment(request_kinds::delivery.before, "db", {Time(6s)});
  }
  SECTION("another service has read the rest") {
    system.shop.counter.add_received("post", "post", input_count - 1);
  }
  CHECK(system.defects().empty());
}

TEST_CASE("traffic: neither a path nor the value in a key is shown") {
  TwoServices system;
  const std::unique_ptr<WireProtocol> wire = kind_speaking("redis")->make_wire(false);
  wire->traffic = &system.shop.counter;
  wire->read_requests("*2\r\n+INCR\r\n+key:secret\r\n*2\r\n+GET\r\n+secret_1\r\n");
  wire->read_responses("-WRONGTYPE\r\n+x\r\n");
  system.shop.counter.add_response(
      counted_parts_of({&request_kinds::http_write, "POST /secret"}, *kind_speaking("http")),
      {"404", true});
  std::string shown = system.rows();
  for (const auto& [key, attempts] : system.shop.trace.traffic.writes)
    shown += refusal_text(attempts) + attempts.channel.text();
  CAPTURE(shown);
  CHECK(shown.find("secret") == std::string::npos);
}

TEST_CASE("logs: the message of a long line of JSON comes first") {
  const std::string start = R"({"time": "1 Jan", "caller": ")" + std::string(300, 'x') + "\", ";
  CHECK(with_message_first(start + R"("error": "EOF", "msg": "down"})").starts_with("down: EOF {"));
  CHECK(with_message_first(start + R"("fields": {"message": "down"}})").starts_with("down {"));
  CHECK(with_message_first(start + R"("event": "no route"})").starts_with("no route {"));
  CHECK(with_message_first(start + R"("id": 1})").starts_with(start));
}

}  // namespace
}  // namespace faultline::harness
