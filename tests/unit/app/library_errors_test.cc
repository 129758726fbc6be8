// A client library is blamed only if the requests show that it has broken the protocol.
#include "app/servers/kafka/library_errors.h"

#include "app/servers/kafka/fixes.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

AppTrace one_process_with(std::deque<Exchange> exchanges) {
  AppTrace seen(*Identity::of(Program()));
  seen.starts.emplace_back();
  const auto wire = std::make_shared<WireLog>(seen.identity);
  wire->exchanges = std::move(exchanges);
  seen.logs.push_back(wire);
  return seen;
}

Exchange produce_one(std::int32_t sequence, ErrorCode error) {
  return {.api = ApiKey::produce,
          .batches = {{"out-0", 7, 0, sequence, {checkers::OutputRecord()}, error}}};
}

std::string_view mistake_in(const std::optional<Explanation>& explanation) {
  return explanation ? explanation->fix->id : "";
}

}  // namespace

TEST_CASE("library errors: a sequence number counts as skipped only if no batch contained it") {
  const Exchange first = produce_one(0, ErrorCode::none);
  const Exchange refused = produce_one(1, ErrorCode::not_enough_replicas);
  const Exchange third = produce_one(2, ErrorCode::out_of_order_sequence_number);

  CHECK(mistake_in(find_library_error(one_process_with({first, third}))) ==
        mistakes::skipped_sequence.id);
  CHECK(mistake_in(find_library_error(one_process_with({first, refused, third}))).empty());
}

TEST_CASE("library errors: a client that goes on after a refusal has given that batch up") {
  Exchange refused = produce_one(1, ErrorCode::not_leader_or_follower);
  Exchange next = produce_one(2, ErrorCode::out_of_order_sequence_number);
  refused.responded = Time(1s);
  next.sent = Time(2s);

  CHECK(mistake_in(find_library_error(one_process_with({refused, next}))) ==
        mistakes::skipped_sequence.id);
  const Exchange repeated = produce_one(1, ErrorCode::none);
  CHECK(mistake_in(find_library_error(one_process_with({refused, next, repeated}))).empty());
}

TEST_CASE(
    "library errors: an abort is wrong only after a commit that has taken effect without a "
    "response") {
  const Exchange unanswered{.api = ApiKey::end_txn, .was_carried_out = true, .commits = true};
  const Exchange refused{.api = ApiKey::end_txn,
                         .responded = Time(),
                         .error = ErrorCode::not_coordinator,
                         .commits = true};
  const Exchange abort{.api = ApiKey::end_txn};

  CHECK(mistake_in(find_library_error(one_process_with({unanswered, abort}))) ==
        mistakes::abort_after_commit.id);
  CHECK(mistake_in(find_library_error(one_process_with({refused, abort}))).empty());
}

TEST_CASE("library errors: a forgotten OffsetFetch is a stall, unless the library is librdkafka") {
  const Exchange failed{.api = ApiKey::offset_fetch, .error = ErrorCode::not_coordinator};
  const Exchange repeated{.api = ApiKey::offset_fetch};

  CHECK(mistake_in(find_forgotten_offset_fetch(one_process_with({failed}))) ==
        mistakes::lost_offset_fetch.id);
  CHECK(mistake_in(find_forgotten_offset_fetch(one_process_with({failed, repeated}))).empty());
  CHECK_FALSE(wire_of(one_process_with({failed})).uses_librdkafka());
}

}  // namespace faultline::harness
