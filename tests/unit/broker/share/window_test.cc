// Tests the window by examples. The expected ranges and error codes are those of Apache Kafka 4.4.
#include "broker/share/delivery/window.h"

#include <string>

#include "catch2.h"

namespace faultline::share {
namespace {

using protocol::AcknowledgeType;

struct Queue {
  Tally tally;
  Window window{0, {}, tally};
  Rules rules;
  std::vector<LogSpan> log;
  Time now{};

  void produce(int batches, std::int64_t size, bool is_deliverable = true) {
    for (int i = 0; i < batches; ++i) {
      const std::int64_t first = log.empty() ? 0 : log.back().last + 1;
      log.push_back({{first, first + size - 1}, is_deliverable});
    }
  }
  /// Returns the acquired ranges as "FIRST-LASTxCOUNT".
  std::string fetch(Demand demand = {500, false, 500}) {
    std::string text;
    for (const auto& [first, last, count] :
         window.acquire(MemberId("a"), demand, log, rules, now)) {
      if (!text.empty()) text += " ";
      text += std::to_string(first) + "-" + std::to_string(last) + "x" + std::to_string(count);
    }
    return text;
  }
  ErrorCode ack(const std::vector<protocol::AcknowledgementBatch>& acks,
                std::size_t ranges_max = SIZE_MAX) {
    Outcome<> done = check_form(acks, /*is_renewal=*/true);
    if (done) done = window.acknowledge(MemberId("a"), acks, rules, now, ranges_max);
    return done ? ErrorCode::none : done.error().code;
  }
  void leave() { window.release(MemberId("a"), rules); }
};

}  // namespace

TEST_CASE_METHOD(Queue, "share: only the strict mode ends a fetch inside a batch") {
  produce(5, 4);
  CHECK(fetch({3, true, 1}) == "0-2x1");
  CHECK(fetch({2, false, 500}) == "3-3x1 4-7x1");
  CHECK(fetch({500, false, 5}) == "8-15x1 16-19x1");
  ack({{9, 14, {AcknowledgeType::release}}});
  CHECK(fetch({1, false, 1}) == "9-14x2");
}

TEST_CASE_METHOD(Queue, "share: one unfinished record keeps a full window closed") {
  rules.locks_max = 100;
  produce(4, 40);
  CHECK(fetch({500, true, 500}) == "0-99x1");
  CHECK(fetch() == "100-119x1");
  ack({{0, 0, {AcknowledgeType::release}}, {1, 119, {AcknowledgeType::accept}}});
  CHECK(fetch() == "0-0x2");
  CHECK(!window.wanted({500}, rules, 160));
  ack({{0, 0, {AcknowledgeType::reject}}});
  CHECK(fetch() == "120-159x1");
}

TEST_CASE_METHOD(Queue, "share: late attempts have ever fewer records, and no new ones") {
  rules.delivery_limit = 8;
  produce(1, 8);
  for (const char* expected : {"0-7x1", "0-7x2", "0-7x3", "0-7x4"}) {
    CHECK(fetch() == expected);
    leave();
  }
  produce(1, 8);
  for (const char* expected : {"0-3x5", "0-1x6", "0-0x7", "0-0x8", "1-1x7"}) {
    CHECK(fetch() == expected);
    leave();
  }
  CHECK(tally.exhausted == 1);
}

TEST_CASE_METHOD(Queue, "share: huge gaps and batches take few ranges") {
  produce(1, 1'000'000'000'000, /*is_deliverable=*/false);
  produce(1, 1'000'000);
  CHECK(fetch().empty());
  CHECK(fetch({500, false, 500, /*reach=*/3000}) == "1000000000000-1000000002999x1");
  CHECK(window.ranges().size() == 1);
  CHECK(!Window(INT64_MAX, {}, tally).wanted({500}, rules, 10));
}

TEST_CASE_METHOD(Queue, "share: a wrong acknowledgement gets its error, and changes nothing") {
  const std::vector accepted{AcknowledgeType::accept};
  CHECK(ack({{0, 0, accepted}}) == ErrorCode::invalid_record_state);
  produce(1, 6);
  fetch();
  CHECK(ack({{2, 1, accepted}}) == ErrorCode::invalid_request);
  CHECK(ack({{INT64_MIN, 1, accepted}}) == ErrorCode::invalid_request);
  CHECK(ack({{-1, INT64_MAX, accepted}}) == ErrorCode::invalid_request);
  CHECK(ack({{-1, INT64_MAX, {accepted[0], accepted[0]}}}) == ErrorCode::invalid_request);
  CHECK(ack({{0, 6, accepted}}) == ErrorCode::invalid_request);
  CHECK(ack({{0, 1, {}}}) == ErrorCode::invalid_request);
  CHECK(ack({{0, 1, {AcknowledgeType{5}}}}) == ErrorCode::invalid_request);
  CHECK(ack({{0, 2, accepted}, {1, 3, accepted}}) == ErrorCode::invalid_request);
  CHECK(ack({{0, 2, accepted}, {2, 3, accepted}}) == ErrorCode::invalid_record_state);
  CHECK(ack({{1, 1, accepted}}, /*ranges_max=*/2) == ErrorCode::kafka_storage_error);
  rules.may_renew = false;
  CHECK(ack({{0, 1, {accepted[0], AcknowledgeType::renew}}}) == ErrorCode::invalid_record_state);
  CHECK(window.version() == 0);
  CHECK(ack({{0, 1, accepted}}, /*ranges_max=*/1) == ErrorCode::none);
}

}  // namespace faultline::share
