// Tests the bytes with which queue servers and stores give the errors of a failover.
#include <fmt/format.h>

#include "app/protocols/error_injector.h"
#include "app/protocols/http_reader.h"
#include "app/records/json.h"
#include "app/servers/mongodb/message.h"
#include "app/servers/rabbitmq/frames.h"
#include "base/text.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

/// A connection with at most one fault, which hits once.
struct FailingConnection final : DueErrors {
  explicit FailingConnection(std::string_view server)
      : wire(kind_named(server)->make_wire(true)),
        injector(kind_named(server)->make_injector(*this)) {}

  bool take(std::string_view error, const RequestKind*) override {
    return error == due && !std::exchange(due, {}).empty();
  }
  void note_given(std::string_view error) override { given = error; }

  std::string send(const std::string& bytes) {
    std::vector<WireRequest> requests = wire->read_requests(bytes);
    injector->from_program(bytes, requests);
    return std::exchange(injector->to_server, {});
  }
  std::string respond(const std::string& bytes) const {
    for (const char& byte : bytes) injector->from_server({&byte, 1});
    return std::exchange(injector->to_program, {});
  }

  std::unique_ptr<WireProtocol> wire;
  std::unique_ptr<ErrorInjector> injector;
  std::string_view due;
  std::string_view given;
};

std::string in_resp(std::string_view commands) {
  std::string bytes;
  for (const std::string_view command : list_items(commands, ";")) {
    const std::vector<std::string_view> words = list_items(command, " ");
    bytes += fmt::format("*{}\r\n", words.size());
    for (const std::string_view word : words)
      bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  }
  return bytes;
}

const std::string refused_in_resp = "FAULTLINE-ERROR\r\n";
const std::string unknown_in_resp = "-ERR unknown command 'FAULTLINE-ERROR'\r\n";

TEST_CASE("errors: a full Redis refuses only the commands of a pipeline that need memory") {
  FailingConnection redis("redis");
  redis.due = "OOM";
  REQUIRE(redis.send(in_resp("SET a 1;DEL b;INCR c")) ==
          refused_in_resp + in_resp("DEL b") + refused_in_resp);
  REQUIRE(redis.given.empty());
  const std::string error = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
  REQUIRE(redis.respond(unknown_in_resp + ":1\r\n" + unknown_in_resp) == error + ":1\r\n" + error);
  REQUIRE(redis.given == "OOM");
  REQUIRE(redis.send(in_resp("SET a 1")) == in_resp("SET a 1"));
}

TEST_CASE("errors: a Redis that becomes a replica before EXEC discards the transaction") {
  FailingConnection redis("redis");
  redis.send(in_resp("MULTI;DEL a"));
  redis.due = "READONLY";
  REQUIRE(redis.send(in_resp("EXEC")) == refused_in_resp + in_resp("EXEC"));
  REQUIRE(
      redis.respond("+OK\r\n+QUEUED\r\n" + unknown_in_resp + "-EXECABORT\r\n")
          .starts_with("+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of: READONLY"));
}

TEST_CASE("errors: a script that only reads passes a replica, and its fault does not count") {
  FailingConnection redis("redis");
  redis.due = "READONLY";
  redis.send(in_resp("EVALSHA abc 0"));
  REQUIRE(redis.respond(unknown_in_resp + "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n" +
                        "*3\r\n+OK\r\n*1\r\n:7\r\n+OK\r\n") == "*1\r\n:7\r\n");
  REQUIRE(redis.given.empty());
}

TEST_CASE("errors: bytes that are not understood are not held back") {
  REQUIRE(FailingConnection("redis").send("PING\n") == "PING\n");
}

TEST_CASE("errors: RabbitMQ fails one publish, and adds no method inside a message") {
  const auto confirm = [](AmqpMethod method, std::uint64_t tag, char is_multiple = 0) {
    return amqp_method(1, method, amqp_number(tag, 8) + is_multiple);
  };
  const std::string publish =
      amqp_method(1, AmqpMethod::publish, amqp_number(0, 3) + amqp_string("out") + '\0');
  const std::string content = amqp_frame(AmqpFrame::header_frame, 1, std::string(14, '\0'));
  FailingConnection rabbit("rabbitmq");
  rabbit.send("AMQP" + amqp_number(0x0901, 4) + amqp_method(1, AmqpMethod::confirm_select, ""));

  rabbit.due = "basic.nack";
  REQUIRE(rabbit.send(publish + content).find("out") == std::string::npos);
  REQUIRE(rabbit.send(publish + content) == publish + content);
  REQUIRE(rabbit.respond(confirm(AmqpMethod::ack, 2, 1)) ==
          confirm(AmqpMethod::nack, 1) + confirm(AmqpMethod::ack, 2));

  rabbit.due = "channel.close";
  rabbit.send(publish);
  rabbit.injector->on_event({.kind = QueueEvent::Kind::delivered, .tag = "1/1"});
  REQUIRE(rabbit.send(content) == content + confirm(AmqpMethod::ack, INT64_MAX));
}

TEST_CASE("errors: JetStream deletes only an ephemeral consumer") {
  const bool is_ephemeral = GENERATE(true, false);
  FailingConnection nats("nats");
  nats.due = "Consumer Deleted";
  nats.injector->on_event(
      {.kind = QueueEvent::Kind::configured, .name = "S c", .is_transient = is_ephemeral});
  nats.injector->on_event({.kind = QueueEvent::Kind::delivered, .via = "S c"});
  REQUIRE(nats.send("").starts_with("PUB $JS.API.CONSUMER.DELETE.S.c ") == is_ephemeral);
}

TEST_CASE("errors: a primary of MongoDB that steps down has applied the write") {
  const std::unique_ptr<WireProtocol> wire = wire_of("mongodb");
  const std::string insert = encode_mongo_message(
      {7, 0, parse_json(R"({"insert": "a", "documents": [{}], "txnNumber": 1})")});
  (void)wire->read_requests(insert);
  REQUIRE(wire->refusing_request({}, "interrupted_by_step_down") == insert);

  const std::string success = encode_mongo_message({8, 7, parse_json(R"({"n": 1, "ok": 1.0})")});
  const JsonValue body = decode_mongo_message(wire->refusing_response(success).value()).body;
  REQUIRE(mongo_number(body, "n") == 1);
  REQUIRE(mongo_number(body["writeConcernError"], "code") == 11602);
  REQUIRE(plain_text_of(body["errorLabels"][0]) == "RetryableWriteError");
}

TEST_CASE("errors: a blocked OpenSearch fails each item of a bulk request that succeeds") {
  const std::unique_ptr<WireProtocol> wire = wire_of("opensearch");
  const std::string item = "{\"index\": {}}\n{}\n";
  (void)wire->read_requests(
      http_bytes({.method = "POST", .target = "/a/_bulk", .body = item + item}));
  REQUIRE(wire->refusing_request({}, "429 cluster_block").starts_with("GET / "));

  const std::string bytes =
      wire->refusing_response(http_bytes({.status = 200, .body = "{}"})).value();
  const WireResponse response = wire->read_responses(bytes).at(0);
  REQUIRE_FALSE(response.is_error);
  REQUIRE(response.text == "status 429");
  REQUIRE(response.failed_items.size() == 2);
}

}  // namespace
}  // namespace faultline::harness
