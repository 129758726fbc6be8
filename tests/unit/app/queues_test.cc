// Tests how the bytes of AMQP, Redis and NATS move a message through a QueueLog.
#include <fmt/format.h>
#include <rapidcheck.h>

#include "app/protocols/traffic_counter.h"
#include "app/protocols/wire_protocol.h"
#include "app/queues/queue_log.h"
#include "base/text.h"
#include "catch2.h"
#include "tier.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using namespace std::string_literals;

Program program_of(std::string_view server) {
  Program program;
  program.name = server;
  program.protocol = kind_named(server)->protocol;
  return program;
}

/// One connection to a server whose queue "in" has the messages id0000 to id0002.
class QueueConversation {
 public:
  explicit QueueConversation(std::string_view server, const std::string& tag_format = "")
      : log(program_of(server), {"in"}, trace.identity), wire_(wire_of(server, true)) {
    for (std::size_t input = 0; input < 3; ++input)
      log.add(
          {"in", id_of_input(input), fmt::format(fmt::runtime(tag_format), input + 1), {input}});
  }

  // The bytes arrive one by one, so that each test also splits its messages everywhere.
  void send(std::string_view bytes) {
    for (const char& byte : bytes) follow(wire_->read_requests({&byte, 1}));
  }
  void receive(std::string_view bytes) {
    for (const char& byte : bytes) follow(wire_->read_responses({&byte, 1}));
  }

  /// Returns a letter for each message: waiting, held or acknowledged.
  std::string states() const {
    std::string letters;
    for (const TrackedMessage& message : log.messages)
      letters += log.is_acknowledged(message) ? 'a' : message.holds.empty() ? 'w' : 'h';
    return letters;
  }

  /// Returns an x for each message whose history has a commit.
  std::string commits() const {
    std::string letters;
    for (std::int64_t index = 0; index < std::ssize(log.messages); ++index) {
      const FedRecord source{{log.prefix + "in", index, false}, ""};
      Steps steps;
      log.add_steps(trace, {}, &source, steps);
      letters += std::ranges::count(steps, Step::Action::committed, &Step::action) > 0 ? 'x' : '-';
    }
    return letters;
  }

  AppTrace trace = trace_with(program_with(), {});
  QueueLog log;
  std::size_t start = 0;  // The process that has the connection.

 private:
  void follow(const auto& messages) {
    for (const auto& message : messages) {
      for (const QueueEvent& event : message.events) log.take(event, {.start = start});
    }
  }

  const std::unique_ptr<WireProtocol> wire_;
};

std::string resp(std::string_view words) {
  const std::vector<std::string_view> items = list_items(words, " ");
  std::string bytes = fmt::format("*{}\r\n", items.size());
  for (const std::string_view item : items)
    bytes += fmt::format("${}\r\n{}\r\n", item.size(), item);
  return bytes;
}

std::string amqp_frame(char type, const std::string& payload) {
  return type + "\0\1\0\0\0"s + static_cast<char>(payload.size()) + payload + '\xce';
}
std::string basic_method(char method, const std::string& arguments) {
  return amqp_frame(1, "\0\x3c\0"s + method + arguments);
}
std::string amqp_tag(int tag) { return std::string(7, '\0') + static_cast<char>(tag); }
std::string amqp_consume(bool needs_no_ack) {
  return "AMQP\0\0\x09\1"s + basic_method(20, "\0\0\2in\1c"s + (needs_no_ack ? '\2' : '\0'));
}
std::string amqp_delivery(int tag, std::size_t input) {
  return basic_method(60, "\1c" + amqp_tag(tag) + "\0\0\2in"s) +
         amqp_frame(2, "\0\x3c\0\0"s + amqp_tag(6) + "\0\0"s) + amqp_frame(3, id_of_input(input));
}

}  // namespace

TEST_CASE("queues: RabbitMQ takes back what a closed connection has not acknowledged") {
  QueueConversation with("rabbitmq");
  with.send(amqp_consume(false));
  with.receive(amqp_delivery(1, 0) + amqp_delivery(2, 1) + amqp_delivery(3, 2));
  CHECK(with.states() == "hhh");
  with.send(basic_method(80, amqp_tag(2) + '\1'));
  CHECK(with.states() == "aah");
  CHECK(with.log.messages[0].moves.back().event.is_cumulative);
  with.log.end_connection({});
  CHECK(with.states() == "aaw");
  CHECK(with.log.cancellation.has_value());
}

TEST_CASE("queues: a client of Redis stops reading with the connection of its last request") {
  QueueConversation with("redis");
  const QueueEvent asks{QueueEvent::Kind::subscribed, "in", "BLMOVE"};
  for (const std::size_t connection : {0u, 1u, 2u}) with.log.take(asks, {.connection = connection});
  with.log.end_connection({.connection = 1});
  CHECK(!with.log.cancellation);
  with.log.end_connection({.connection = 2});
  CHECK(with.log.cancellation.has_value());
}

TEST_CASE("queues: a delivery with auto-ack is acknowledged at once") {
  QueueConversation with("rabbitmq");
  with.send(amqp_consume(true));
  with.receive(amqp_delivery(1, 0));
  CHECK(with.states() == "aww");
}

TEST_CASE("queues: an entry of a stream is pending until its XACK, which MULTI delays") {
  QueueConversation with("redis", "in {}-0");
  with.send(resp("xreadgroup group g c block 5000 streams in >"));
  with.receive("*1\r\n*2\r\n$2\r\nin\r\n*1\r\n*2\r\n$3\r\n2-0\r\n" + resp("id 7-7"));
  CHECK(with.states() == "whw");
  CHECK(with.log.subscription_for("in")->timeout == 5s);
  with.send(resp("MULTI") + resp("XACK in g 2-0"));
  CHECK(with.states() == "whw");
  with.send(resp("EXEC"));
  CHECK(with.states() == "waw");
}

TEST_CASE("queues: a processing list holds a message until LREM, or until it is moved back") {
  QueueConversation with("redis");
  for (const std::size_t input : {0U, 1U}) {
    with.send(resp("BLMOVE in work LEFT RIGHT 1"));
    with.receive("$6\r\n" + id_of_input(input) + "\r\n");
  }
  with.send(resp("LREM work 1 id0000") + resp("LMOVE work in LEFT LEFT"));
  CHECK(with.states() == "ahw");
  with.receive(":1\r\n$6\r\nid0001\r\n");
  CHECK(with.states() == "aww");
}

TEST_CASE("queues: the holder of a message is renamed if its successors read under other names") {
  const bool is_list = GENERATE(false, true);
  QueueConversation with("redis", is_list ? "" : "in {}-0");
  const auto read_as = [&](const std::string& name) {
    with.send(resp(is_list ? "BLMOVE in " + name + " LEFT RIGHT 1"
                           : "XREADGROUP GROUP g " + name + " STREAMS in >"));
  };
  read_as("first");
  with.receive(is_list ? "$6\r\n" + id_of_input(0) + "\r\n"
                       : "*1\r\n*2\r\n$2\r\nin\r\n*1\r\n*2\r\n$3\r\n1-0\r\n" + resp("id 7-7"));
  REQUIRE(with.states() == "hww");
  const auto is_renamed = [&] {
    return with.log.has_renamed_holder(with.log.messages[0].holds.begin()->second, with.trace);
  };

  with.trace.starts.resize(3);
  with.trace.starts[0].ended = Time(1s);
  CHECK_FALSE(is_renamed());  // No later process has read yet.
  with.start = 1;
  read_as("second");
  CHECK(is_renamed());
  with.start = 2;
  read_as("first");
  CHECK_FALSE(is_renamed());
}

TEST_CASE("queues: a hash holds popped messages only if the program also removes them from it") {
  QueueConversation with("redis");
  for (const std::size_t input : {0U, 1U}) {
    with.send(resp("BRPOP in 1"));
    with.receive(resp("in " + id_of_input(input)));
    with.send(resp(fmt::format("HSET unacked {} [{}]", input, id_of_input(input))));
    with.receive(":1\r\n");
  }
  CHECK(with.states() == "aaw");
  with.send(resp("HDEL unacked 0"));
  CHECK(with.states() == "ahw");

  // The server says that the request which was to keep the message has never arrived.
  with.log.forget_parking(with.log.parkings().at(0).event.tag);
  CHECK(with.states() == "aaw");
}

TEST_CASE(
    "queues: JetStream redelivers after Nak, and only the server can say that a message is gone") {
  if (kind_named("nats") == nullptr) return skip_test("needs the part app/nats of the build");
  QueueConversation with("nats", "S {}");
  with.receive("MSG in 1 $JS.ACK.S.c.1.1.1.0.2 6\r\nid0000\r\n");
  with.receive("HMSG in 1 $JS.ACK._.account.S.c.1.2.2.0.1.x 12 18\r\nNATS/1.0\r\n\r\nid0001\r\n");
  with.send(
      "PUB $JS.ACK.S.c.1.1.1.0.2 4\r\n-NAK\r\nPUB $JS.ACK._.account.S.c.1.2.2.0.1.x 0\r\n\r\n");
  CHECK(with.states() == "waw");
  with.log.note_count("in", /*is_empty=*/true, {});
  CHECK(with.states() == "aaa");
  with.log.note_count("in", /*is_empty=*/false, {});
  CHECK(with.states() == "waw");
}

TEST_CASE(
    "queues: a message counts as acknowledged exactly if RabbitMQ would not deliver it again") {
  CHECK(rc::check([] {
    QueueConversation with("rabbitmq");
    with.send(amqp_consume(false));
    std::string expected = "www";
    std::array<int, 3> tags{};
    int last_tag = 0;
    for (int step = 0; step < 40; ++step) {
      const std::size_t input = *rc::gen::inRange<std::size_t>(0, 3);
      const int action = *rc::gen::inRange(0, 4);
      if (expected[input] == 'w') {
        with.receive(amqp_delivery(tags[input] = ++last_tag, input));
        expected[input] = 'h';
      } else if (expected[input] == 'h' && action == 0) {
        with.send(basic_method(80, amqp_tag(tags[input]) + '\0'));
        expected[input] = 'a';
      } else if (expected[input] == 'h') {
        const bool is_multiple = action == 1;
        with.send(basic_method(120, amqp_tag(tags[input]) + (is_multiple ? '\3' : '\2')));
        for (std::size_t other = 0; other < 3; ++other) {
          const bool is_covered = other == input || (is_multiple && tags[other] < tags[input]);
          if (is_covered && expected[other] == 'h') expected[other] = 'w';
        }
      }

      RC_ASSERT(with.states() == expected);
      const InputProgress progress = with.log.progress(with.trace);
      RC_ASSERT(progress.acknowledged <= progress.delivered &&
                progress.delivered <= progress.queued);
    }
  }));
}

TEST_CASE("queues: each command of Redis that deletes a message is a step in its history") {
  const auto after = [](std::string_view command, std::string_view reply = ":1\r\n") {
    const bool is_list = command.starts_with('L');
    QueueConversation with("redis", is_list ? "" : "in {}-0");
    with.send(resp(is_list ? "LPOP in" : "XREAD STREAMS in 0") + resp(command));
    with.receive("*-1\r\n" + std::string(reply));
    return with.commits();
  };
  CHECK(after("XDEL in 1-0 3-0") == "x-x");
  CHECK(after("XTRIM in MINID 2") == "x--");
  CHECK(after("XTRIM in MAXLEN = 1") == "xx-");
  CHECK(after("UNLINK other in") == "xxx");
  CHECK(after("FLUSHALL", "+OK\r\n") == "xxx");
  CHECK(after("LTRIM in 1 -1", "+OK\r\n") == "x--");
  CHECK(after("LREM in 1 id0001") == "-x-");
  CHECK(after("DEL other") == "---");
  CHECK(after("XTRIM in MAXLEN ~ 1", ":0\r\n") == "---");
  CHECK(after("XDEL in 1-0", "-READONLY\r\n") == "---");
}

TEST_CASE("queues: a purge of RabbitMQ deletes the messages that wait") {
  QueueConversation with("rabbitmq");
  with.send(amqp_consume(false));
  with.receive(amqp_delivery(1, 0));
  with.send(amqp_frame(1, "\0\x32\0\x1e\0\0\2in\0"s));
  with.receive(amqp_frame(1, "\0\x32\0\x1f\0\0\0\2"s));
  CHECK(with.commits() == "-xx");
}

TEST_CASE("queues: deleting a consumer of Redis deletes only what it holds") {
  const std::string owner = GENERATE("g a", "g b", "h a");
  QueueConversation with("redis", "in {}-0");
  with.send(resp("XREADGROUP GROUP g a STREAMS in >") + resp("XGROUP DELCONSUMER in " + owner));
  with.receive("*1\r\n*2\r\n+in\r\n*1\r\n*2\r\n+1-0\r\n" + resp("v id0000") + ":1\r\n");
  CHECK(with.commits() == (owner == "g a" ? "x--" : "---"));
}

TEST_CASE("traffic: RabbitMQ refuses only the publishes of the channel that it closes") {
  AppTrace trace = trace_with(program_with(), {});
  TrafficCounter counter{trace.traffic, "mq", trace, trace.identity.input_ids()};
  const std::unique_ptr<WireProtocol> wire = wire_of("rabbitmq", true);
  wire->traffic = &counter;
  for (int sent = 0; sent < 3; ++sent) counter.add({CountedRequest::Kind::message, "x/k"}, "");
  wire->read_requests(amqp_consume(false) + basic_method(40, "\0\0\1x\1k\0"s) +
                      amqp_frame(2, "\0\x3c\0\0"s + amqp_tag(1) + "\0\0"s) + amqp_frame(3, "m"));
  wire->read_responses(amqp_frame(1, "\0\x14\0\x28\1\x94\17no exchange 'x'\0\x3c\0\x28"s));
  CHECK(trace.traffic.sum_of(&ChannelTraffic::refused) == 1);
  CHECK(trace.traffic.has_written());
}

TEST_CASE("queues: JetStream deletes one message, or all before it") {
  for (const auto& [verb, commits] : {std::pair("MSG.DELETE", "--x"), {"PURGE", "xx-"}}) {
    QueueConversation with("nats", "S {}");
    with.send("SUB in 1\r\nPUB $JS.API.STREAM."s + verb + ".S _INBOX.1 9\r\n{\"seq\":3}\r\n");
    with.receive("MSG _INBOX.1 2 2\r\n{}\r\n");
    CHECK(with.commits() == commits);
  }
}

}  // namespace faultline::harness
