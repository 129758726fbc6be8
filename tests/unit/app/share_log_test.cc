// What the requests of a share group show about a record, and who has used up its attempts.
#include "app/servers/kafka/share_log.h"

#include <rapidcheck.h>

#include "app/servers/kafka/responses.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using Fate = ShareLog::Fate;
using AckType = protocol::AcknowledgeType;

/// How an attempt ends. The program causes the first four, and a fault the others.
enum class AttemptEnd : std::uint8_t {
  release,
  exit,
  close,
  expiry,
  kill,
  sigterm,
  lost_response,
  lost_fetch,
  outage,
  new_leader,
  refused_accept,
  count
};

/// A run in which a share group reads record 0 of in-0.
struct SharedRun {
  SharedRun() { log.group_of["in"] = "g"; }

  Exchange& request(protocol::ApiKey api) {
    now += 10ms;
    return exchanges.emplace_back(
        Exchange{.start = trace.starts.size() - 1,
                 .api = api,
                 .sent = now,
                 .has_left = true,
                 .responded = now,
                 .share = {.group = "g", .member = "m", .connection = connection, .lock = 30s}});
  }

  Exchange& deliver() {
    Exchange& fetch = request(protocol::ApiKey::share_fetch);
    fetch.offsets = {{"in-0", 0, 1, 1, ++attempts}};
    log.add_delivery(fetch, now);
    return fetch;
  }

  void acknowledge(AckType type, ShareAck::Effect effect = ShareAck::Effect::applied) {
    Exchange& sent = request(protocol::ApiKey::share_acknowledge);
    sent.share.acks = {{"in-0", 0, INT64_MAX, type, effect}};
    log.add_request(sent);
  }

  void end_process(bool exits) {
    log.end_connection(connection++, now += 10ms);
    trace.starts.back().ended = now + 1ms;
    if (exits) trace.starts.back().exit = sim::process::Exit{};
    trace.starts.emplace_back();
  }

  void lose_fetch(const std::string& partition) {
    Exchange& fetch = request(protocol::ApiKey::share_fetch);
    fetch.share.partitions = {partition};
    log.add_request(fetch);
    log.add_lost_fetch(fetch, now);
    ++connection;
  }

  void attempt(AttemptEnd end) {
    using enum AttemptEnd;
    now += 2s;
    if (end == lost_fetch) {
      ++attempts;
      return lose_fetch("in-0");
    }

    Exchange& fetch = deliver();
    if (end == sigterm) trace.starts.back().terminated = now;
    if (end == release || end == sigterm) acknowledge(AckType::release);
    if (end == exit || end == kill || end == sigterm) end_process(end != kill);
    if (end == refused_accept) acknowledge(AckType::accept, ShareAck::Effect::refused);
    if (end == outage) trace.outages.push_back({now, now + 20s, ""});
    if (end == expiry || end == outage || end == refused_accept) now += 30s;
    if (end == lost_response) fetch.responded.reset();
    if (end == lost_response || end == new_leader) log.end_connection(connection++, now + 1ms);
    if (end != close) return;
    request(protocol::ApiKey::share_acknowledge).share.closes_session = true;
    log.add_request(exchanges.back());
  }

  Fate fate() const { return log.fate_of(trace.input.front(), trace); }
  Fate fate_when_passed() {
    log.note_start_offset("g", "in-0", 1, now + 1s);
    return fate();
  }

  AppTrace trace = trace_with(program_with(), {});
  std::deque<Exchange> exchanges;
  ShareLog log;
  Time now{};
  std::size_t connection = 1;
  std::int64_t attempts = 0;
};

}  // namespace

TEST_CASE("share log: a record is exhausted if and only if a fault has ended one of its attempts") {
  CHECK(rc::check([] {
    SharedRun run;
    const int faulty = *rc::gen::inRange(0, 10);
    bool has_fault = false;
    for (int index = 0; index < 5; ++index) {
      const AttemptEnd bound =
          index == faulty || faulty == 5 ? AttemptEnd::count : AttemptEnd::kill;
      const auto end = static_cast<AttemptEnd>(
          *rc::gen::resize(100, rc::gen::inRange(0, static_cast<int>(bound))));
      has_fault = has_fault || end >= AttemptEnd::kill;
      run.attempt(end);
      RC_ASSERT(run.fate() == Fate::open);
    }
    RC_ASSERT(run.fate_when_passed() == (has_fault ? Fate::exhausted : Fate::given_up));
  }));
}

TEST_CASE("share log: faults excuse neither a record with attempts left nor a rejected one") {
  SharedRun run;
  for (int index = 0; index < 4; ++index) run.attempt(AttemptEnd::kill);
  SECTION("attempts are left") { CHECK(run.fate_when_passed() == Fate::dropped); }
  SECTION("the last attempt rejects it, without a response") {
    run.deliver();
    run.acknowledge(AckType::reject, ShareAck::Effect::unknown);
    CHECK(run.fate() == Fate::open);
    CHECK(run.fate_when_passed() == Fate::acknowledged);
  }
}

TEST_CASE("share log: a lost fetch excuses only a record that it could have acquired") {
  SharedRun run;
  for (int index = 0; index < 5; ++index) run.lose_fetch("in-1");
  CHECK(run.fate_when_passed() == Fate::dropped);
  run.now += 2s;
  for (int index = 0; index < 5; ++index) run.lose_fetch("in-0");
  CHECK(run.fate() == Fate::dropped);
}

TEST_CASE("share log: a lock that runs out after a refused renewal is no fault's work") {
  SharedRun run;
  for (int index = 0; index < 5; ++index) {
    run.deliver();
    run.now += 20s;
    run.acknowledge(AckType::renew, ShareAck::Effect::refused);
    run.exchanges.back().share.acks.front().error = protocol::ErrorCode::invalid_record_state;
    run.now += 10s;
  }
  CHECK(run.fate_when_passed() == Fate::given_up);
  run.trace.slowed.insert(Time{} + 5s);
  CHECK(run.fate() == Fate::exhausted);
}

TEST_CASE("share log: an attempt that a new leader has forgotten excuses nothing") {
  SharedRun run;
  run.attempt(AttemptEnd::new_leader);
  run.attempts = 0;
  for (int index = 0; index < 5; ++index) run.attempt(AttemptEnd::release);
  CHECK(run.fate_when_passed() == Fate::given_up);
}

TEST_CASE("share log: a renewal keeps the lock, and only a confirmed ack finishes a record") {
  SharedRun run;
  const FedRecord& record = run.trace.input.front();
  run.deliver();
  CHECK(run.log.is_locked(record.receipt, run.now + 29s));
  run.now += 20s;
  run.acknowledge(AckType::renew);
  CHECK_FALSE(run.log.is_finished(record.receipt));
  run.now += 20s;
  run.acknowledge(AckType::accept);
  CHECK(run.log.is_finished(record.receipt));

  Steps steps;
  run.log.add_steps(record, run.trace, steps);
  REQUIRE(steps.size() == 2);
  CHECK(steps.back().phrase == "accepted record 0 of in-0");
}

TEST_CASE("share log: acks inside a fetch count as acks, each with its partition's result") {
  using namespace protocol;
  WireLog wire{Identity()};
  const WireLog::Message request = request_of(ApiKey::share_fetch).make();
  const std::vector mixed{AckType::accept, AckType::accept, AckType::release};
  message_as<ShareFetchRequest>(request).topics = {
      {{},
       {{0, {{4, 6, mixed}, {INT64_MIN, INT64_MAX, mixed}}}, {1, {{0, 9, {AckType::reject}}}}}}};
  Exchange exchange{.api = ApiKey::share_fetch};
  wire.read_request(exchange, request);
  const std::vector<ShareAck>& acks = exchange.share.acks;
  CHECK(exchange.role() == ApiKey::share_acknowledge);
  REQUIRE(acks.size() == 3);
  CHECK((acks[0].last == 5 && acks[1].first == 6 && !acks[1].is_final()));

  const WireLog::Message response = response_of(ApiKey::share_fetch).make();
  message_as<ShareFetchResponse>(response).responses.emplace_back().partitions = {
      {.partition_index = 0},
      {.partition_index = 1, .acknowledge_error_code = ErrorCode::invalid_record_state}};
  wire.read_response(exchange, response);
  give_error(ApiKey::share_fetch, 2, request, response, ErrorCode::not_leader_or_follower);
  wire.read_delivery(exchange, response, {});
  CHECK(acks[0].effect == ShareAck::Effect::applied);
  CHECK(acks[0].error == ErrorCode::not_leader_or_follower);
  CHECK(acks[2].effect == ShareAck::Effect::refused);
}

TEST_CASE("share log: an exhausted input excuses its own output, and no other") {
  const Program program = program_with();
  std::vector<WrittenRecord> written;
  for (std::size_t input = 0; input < input_count; ++input)
    written.push_back({"out", "", id_of_input(input)});
  const Expectation expectation = expectation_of(program, trace_with(program, written));

  AppTrace run = trace_with(program, {written.begin() + 2, written.end()});
  run.input[0].is_exhausted = true;
  CHECK(failures_in(verdict_on(run, expectation), Mismatch::Kind::absent) == 1);
  run.input[1].is_exhausted = true;
  CHECK(verdict_on(run, expectation).outcome == AppOutcome::held);
  CHECK(verdict_on(run, expectation).difference.count(Excuse::exhausted) == 2);
}

}  // namespace faultline::harness
