// What the requests of a share group and its leader show about a record, and who has used up its
// attempts.
#include "app/servers/kafka/shares/share_log.h"

#include "app/servers/kafka/responses.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using Fate = ShareLog::Fate;
using AckType = protocol::AcknowledgeType;
using ShareDecision = share::Decision::Kind;

/// How an attempt ends. The program causes those before `kill`, and a fault the others.
enum class AttemptEnd : std::uint8_t {
  release,
  exit,
  close,
  disconnect,
  disconnect_while_served,
  expiry,
  expiry_beside_a_pause,
  expiry_after_faults,
  refused_renewal,
  kill,
  sigterm,
  lost_response,
  unseen,
  timeout,
  outage,
  pause,
  injected_error,
  refused_accept,
  lost_renewal,
  count
};

/// A run in which a share group reads record 0 of in-0. The leader has the broker's own Window.
struct SharedRun {
  SharedRun() {
    log.group_of["in"] = "g";
    trace.ended = no_deadline;
    trace.starts = {{.node = "other"}, {.node = "own"}};
    load();
  }

  void decided(const share::Decision& decision) {
    log.observe({"g", "in-0"}, decision, *window, rules, now += 1ms);
  }
  /// A leader begins with what has been stored.
  void load() {
    window = std::make_unique<share::Window>(stored_start, stored, tally);
    decided({ShareDecision::loaded});
  }
  void store() {
    stored_start = window->start();
    stored = window->unstored();
    window->mark_stored(window->version());
    decided({ShareDecision::stored});
  }

  Exchange& send(protocol::ApiKey api, SharePart part = {}) {
    part.group = "g";
    part.member = member.text();
    part.connection = connection;
    now += 10ms;
    Exchange& sent = exchanges.emplace_back(Exchange{.start = trace.starts.size() - 1,
                                                     .api = api,
                                                     .sent = now,
                                                     .has_left = true,
                                                     .share = std::move(part)});
    log.add_request(sent);
    return sent;
  }

  void deliver(bool arrives = true) {
    Exchange& fetch = send(protocol::ApiKey::share_fetch);
    const share::LogSpan span{{0, 0}};
    const auto acquired = window->acquire(member, {.max_records = 1}, {&span, 1}, rules, now);
    decided({.kind = ShareDecision::acquired, .member = member.text(), .acquired = acquired});
    if (!arrives) return;
    fetch.offsets = {{"in-0", 0, 1, 1, acquired.at(0).delivery_count}};
    fetch.responded = now;
    log.add_delivery(fetch);
  }

  /// Unless it is refused, the leader applies it.
  ShareAck& acknowledge(AckType type, ShareAck::Effect effect = ShareAck::Effect::applied) {
    Exchange& sent =
        send(protocol::ApiKey::share_acknowledge, {.acks = {{"in-0", 0, 0, type, effect}}});
    if (effect != ShareAck::Effect::refused) {
      const protocol::AcknowledgementBatch batch{0, 0, {type}};
      window->acknowledge(member, {&batch, 1}, rules, now).value();
      decided({ShareDecision::acknowledged, member.text(), {&batch, 1}});
    }
    return sent.share.acks.front();
  }

  void end_session() {
    if (window->release(member, rules)) decided({ShareDecision::released, member.text()});
    ++connection;
  }
  void disconnect(bool is_overdue = false) {
    log.close_connection(connection, now += 10ms, is_overdue);
    end_session();
  }
  void end_process(bool exits) {
    trace.starts.back().ended = now;
    if (exits) trace.starts.back().exit = sim::process::Exit{};
    disconnect();
    trace.starts.push_back({.node = "own"});
  }
  void expire() {
    now += rules.lock_duration;
    REQUIRE(window->expire(rules, now));
    decided({ShareDecision::expired});
  }

  void attempt(AttemptEnd end) {
    using enum AttemptEnd;
    now += 2s;
    deliver(end != lost_response && end != unseen);
    const Time deadline = now + rules.lock_duration;
    const auto add_outage = [&](const char* server, Duration length = 1s) {
      trace.outages.push_back({now, now + length, server});
    };

    switch (end) {
      case release: acknowledge(AckType::release); return;
      case exit: add_outage(""); return end_process(true);
      case close:
        send(protocol::ApiKey::share_acknowledge, {.closes_session = true});
        return end_session();
      case disconnect:
        add_outage("database");
        trace.slowed["database"].insert(now + 1ms);
        trace.slowed[std::nullopt].insert(now + 1ms);
        return this->disconnect(true);
      case disconnect_while_served: add_outage(""); return this->disconnect();
      case kill: return end_process(false);
      case sigterm:
        trace.starts.back().terminated = now;
        acknowledge(AckType::release);
        return end_process(true);
      case lost_response: return end_session();
      case timeout: add_outage(""); return this->disconnect(true);

      case expiry_beside_a_pause: trace.slowed["other"].insert(deadline); break;
      case expiry_after_faults:
        add_outage("database");
        trace.slowed[""].insert(now + 1s);
        break;
      case refused_renewal:
        acknowledge(AckType::renew, ShareAck::Effect::refused).error =
            protocol::ErrorCode::invalid_record_state;
        break;
      case outage: add_outage("database", 31s); break;
      case pause: trace.slowed["own"].insert(deadline); break;
      case injected_error: log.note_error(connection, now); break;
      case refused_accept: acknowledge(AckType::accept, ShareAck::Effect::refused); break;
      case lost_renewal: acknowledge(AckType::renew, ShareAck::Effect::refused); break;
      default: break;
    }
    expire();
  }

  const FedRecord& record() const { return trace.input.front(); }
  Fate fate() const { return log.fate_of(record(), trace); }

  AppTrace trace = trace_with(program_with(), {});
  std::deque<Exchange> exchanges;
  ShareLog log;
  Time now{};
  std::size_t connection = 1;
  const share::MemberId member{"m"};
  const share::Rules rules;
  share::Tally tally;
  std::int64_t stored_start = 0;
  std::vector<protocol::ShareStateBatch> stored;
  std::unique_ptr<share::Window> window;
};

}  // namespace

TEST_CASE("share log: a record is exhausted if and only if a fault has ended one of its attempts") {
  // Each way to end an attempt comes at each position, among each way in which the program does so.
  for (int special = 0; special < static_cast<int>(AttemptEnd::count); ++special) {
    for (int usual = 0; usual < static_cast<int>(AttemptEnd::kill); ++usual) {
      for (int position = 0; position < 5; ++position) {
        CAPTURE(special, usual, position);
        SharedRun run;
        for (int index = 0; index < 5; ++index) {
          run.attempt(static_cast<AttemptEnd>(index == position ? special : usual));
          REQUIRE(run.fate() == Fate::open);
        }
        run.store();
        const bool has_fault = special >= static_cast<int>(AttemptEnd::kill);
        REQUIRE(run.fate() == (has_fault ? Fate::exhausted : Fate::given_up));
      }
    }
  }
}

TEST_CASE("share log: faults excuse neither a record with attempts left nor a rejected one") {
  SharedRun run;
  for (int index = 0; index < 4; ++index) run.attempt(AttemptEnd::kill);
  SECTION("attempts are left") {
    run.stored_start = 1;
    run.load();
    CHECK(run.fate() == Fate::dropped);
  }
  SECTION("the last attempt rejects it, without a response") {
    run.deliver();
    run.acknowledge(AckType::reject, ShareAck::Effect::unknown);
    CHECK(run.fate() == Fate::open);
    run.store();
    CHECK(run.fate() == Fate::acknowledged);
  }
}

TEST_CASE("share log: an attempt that a new leader has forgotten excuses nothing") {
  SharedRun run;
  run.deliver();
  run.log.end_broker(0, run.now);
  CHECK_FALSE(run.log.is_locked(run.record().receipt, run.now));
  run.load();
  for (int index = 0; index < 5; ++index) run.attempt(AttemptEnd::release);
  run.store();
  CHECK(run.fate() == Fate::given_up);
}

TEST_CASE("share log: a record that a failed leader has given up is open again") {
  SharedRun run;
  for (int index = 0; index < 4; ++index) run.attempt(AttemptEnd::release);
  run.store();
  run.attempt(AttemptEnd::release);
  run.decided({ShareDecision::closed});
  run.load();
  CHECK(run.fate() == Fate::open);
  run.deliver();
  run.acknowledge(AckType::accept);
  CHECK(run.fate() == Fate::acknowledged);
}

TEST_CASE("share log: a renewal keeps the lock, and only a confirmed ack finishes a record") {
  SharedRun run;
  const FedRecord& record = run.record();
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
