// Tests the requests that a share session builds, and what it makes of the responses (KIP-932).
#include "broker/client/consumer/share_session.h"

#include "broker/protocol/batch_builder.h"
#include "catch2.h"

namespace faultline::client {
namespace {

using ShareBatches = std::vector<protocol::AcknowledgementBatch>;
using ShareType = protocol::AcknowledgeType;

struct ShareSessionFixture {
  // The response has the records 0 to 5.
  ClientResult<> deliver(std::vector<protocol::AcquiredRecords> ranges) {
    protocol::BatchBuilder builder(protocol::BatchOptions{});
    for (int i = 0; i < 6; ++i) builder.append(1000, std::nullopt, as_bytes("value"));
    protocol::ShareFetchResponse response{.responses = {{id.topic_id, {}}}};
    auto& said = response.responses.front().partitions.emplace_back();
    const Slice batch = *std::move(builder).build();
    said.records = Slice::copy_of(as_bytes(std::string(as_text(batch.bytes())) + tail));
    said.acquired_records = std::move(ranges);
    fetch(wanted);
    TRY(session.end(exchange, response));
    records = exchange.parts.at(id).records;
    return {};
  }

  protocol::ShareFetchRequest fetch(const ShareSession::Partitions& partitions) {
    protocol::ShareFetchRequest request{.max_wait_ms = 1, .min_bytes = 1, .max_records = 1};
    exchange = session.begin(request, partitions);
    return request;
  }

  ShareBatches sent() {
    return fetch(wanted).topics.at(0).partitions.at(0).acknowledgement_batches;
  }

  const TopicIdPartition id{Uuid::of(1, 2), 0};
  const ShareSession::Partitions wanted{{id, {"orders", 0}}};
  std::string tail;  // It follows the batch.
  ShareSession session{1};
  ShareExchange exchange;
  std::vector<AcquiredRecord> records;
};

}  // namespace

TEST_CASE_METHOD(ShareSessionFixture, "share session: only acquired records reach the user") {
  REQUIRE(deliver({{1, 1, 3}, {5, INT64_MAX - 1, 1}}).has_value());
  REQUIRE(records.size() == 2);
  CHECK(records[0].offset == 1);
  CHECK(records[0].delivery_count == 3);
  CHECK(records[1].offset == 5);
  CHECK(sent() == ShareBatches{{6, INT64_MAX - 1, {ShareType::gap}}});
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: ranges that overlap are malformed") {
  CHECK(deliver({{0, 3, 1}, {3, 5, 1}}).error().transport == Errc::malformed);
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: a batch that is cut off is no gap") {
  tail = "cut off";
  CHECK(deliver({{0, 5, 1}}).has_value());
  CHECK(!deliver({{0, 9, 1}}).has_value());
}

TEST_CASE("share session: each choice of acknowledgements is sent as it was made") {
  for (int choice = 1; choice < 3 * 3 * 3 * 3 * 3 * 3; ++choice) {
    ShareSessionFixture test;
    REQUIRE(test.deliver({{0, 5, 1}}).has_value());
    std::vector<std::pair<std::int64_t, ShareType>> made;
    int rest = choice;
    for (const AcquiredRecord& record : test.records) {
      const auto type = static_cast<ShareType>(std::exchange(rest, rest / 3) % 3);
      if (type == ShareType::gap) continue;
      test.session.acknowledge(record, type);
      made.emplace_back(record.offset, type);
    }

    decltype(made) sent;
    for (const auto& [first, last, types] : test.sent()) {
      REQUIRE((types.size() == 1 || std::ssize(types) == last - first + 1));
      for (std::int64_t at = first; at <= last; ++at)
        sent.emplace_back(at, types[static_cast<std::size_t>(at - first) % types.size()]);
    }
    REQUIRE(sent == made);
  }
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: a later fetch names only what has changed") {
  REQUIRE(deliver({}).has_value());
  CHECK(fetch(wanted).topics.empty());
  CHECK(exchange.epoch == 1);
  CHECK(fetch({}).forgotten_topics_data.size() == 1);
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: a fetch with a renewal acquires nothing") {
  REQUIRE(deliver({{0, 0, 1}}).has_value());
  session.acknowledge(records[0], ShareType::renew);
  const protocol::ShareFetchRequest request = fetch(wanted);
  CHECK(request.is_renew_ack);
  CHECK((request.max_wait_ms | request.min_bytes | request.max_bytes | request.max_records) == 0);
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: a response must confirm an acknowledgement") {
  REQUIRE(deliver({{0, 0, 1}}).has_value());
  session.acknowledge(records[0], ShareType::accept);
  fetch(wanted);
  REQUIRE(session.end(exchange, protocol::ShareFetchResponse()).has_value());
  CHECK(exchange.parts.at(id).acknowledge_error != protocol::ErrorCode::none);
}

TEST_CASE_METHOD(ShareSessionFixture, "share session: a new one acknowledges no older record") {
  REQUIRE(deliver({{0, 1, 1}}).has_value());
  CHECK(session.acknowledge(records[0], ShareType::accept));
  session.restart();
  CHECK(!session.acknowledge(records[1], ShareType::accept));
  CHECK(sent().empty());
  CHECK(exchange.epoch == 0);
}

}  // namespace faultline::client
