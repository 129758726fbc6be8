// Tests the readers of S3, OpenSearch and MongoDB, and how they let single items fail.
#include <rapidcheck.h>

#include "app/check/baselines.h"
#include "app/protocols/http_reader.h"
#include "app/protocols/wire_protocol.h"
#include "app/records/json.h"
#include "app/servers/mongodb/message.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

JsonValue body_of_http(const std::string& bytes, HttpReader::Direction direction) {
  return parse_json(HttpReader(direction).add(bytes).at(0).body);
}

TEST_CASE("stores: the parts of an upload are staged until its completion") {
  const std::unique_ptr<WireProtocol> s3 = wire_of("s3");
  const std::string success = http_bytes({.status = 200});
  const WireRequest part =
      s3->read_requests(http_bytes({.method = "PUT",
                                    .target = "/b/k?partNumber=1&uploadId=u1",
                                    .headers = {{"x-amz-decoded-content-length", "6"}},
                                    .body = "2;chunk-signature=a\r\nid\r\n4\r\n0001\r\n0\r\n\r\n"}))
          .at(0);
  REQUIRE(part.text == "UploadPart b/k");
  REQUIRE(part.data == "id0001");
  REQUIRE(s3->read_responses(success).at(0).is_in_transaction);

  const std::string completion = http_bytes({.method = "POST", .target = "/b/k?uploadId=u1"});
  const WireRequest end = s3->read_requests(completion).at(0);
  REQUIRE(is_commit(end.kind));
  REQUIRE(end.transaction == part.transaction);
  REQUIRE_FALSE(s3->read_responses(success).at(0).is_in_transaction);

  (void)s3->read_requests(completion);
  const std::string late_error = http_bytes({.status = 200, .body = s3->error_body(500)});
  REQUIRE(s3->read_responses(late_error).at(0).is_error);
}

TEST_CASE(
    "stores: OpenSearch gets all items but the refused ones, and each result keeps its place") {
  REQUIRE(rc::check([] {
    const auto count = *rc::gen::inRange<std::size_t>(1, 8);
    const auto refused = *rc::gen::nonEmpty(
        rc::gen::container<std::set<std::size_t>>(1, rc::gen::inRange<std::size_t>(0, count)));
    std::string lines;
    JsonValue results = JsonValue::array();
    for (std::size_t index = 0; index < count; ++index) {
      const JsonValue action{{"index", {{"_id", index}}}};
      lines += action.dump() + "\n{}\n";
      if (!refused.contains(index)) results.push_back(action);
    }

    const std::unique_ptr<WireProtocol> wire = wire_of("opensearch");
    const std::string request = http_bytes({.method = "POST", .target = "/i/_bulk", .body = lines});
    RC_ASSERT(wire->read_requests(request.substr(0, 30)).empty());
    RC_ASSERT(wire->has_partial_request());
    RC_ASSERT(wire->read_requests(request.substr(30)).at(0).items.size() == count);
    const std::string sent = wire->refusing_request(refused, "429");
    RC_ASSERT(wire_of("opensearch")->read_requests(sent).at(0).items.size() == results.size());

    const std::string response =
        wire->refusing_response(
                http_bytes({.status = 200, .body = JsonValue{{"items", results}}.dump()}))
            .value();
    const JsonValue items = body_of_http(response, HttpReader::Direction::responses)["items"];
    for (std::size_t index = 0; index < count; ++index)
      RC_ASSERT(items.at(index)["index"]["_id"].get<std::size_t>() == index);
    RC_ASSERT(wire->read_responses(response).at(0).failed_items ==
              std::vector(refused.begin(), refused.end()));
  }));
}

TEST_CASE("stores: MongoDB gets the documents that a write with an error would have stored") {
  const bool is_ordered = GENERATE(true, false);
  const JsonValue documents = parse_json(R"([{"_id": 0}, {"_id": 1}, {"_id": 2}])");
  const std::unique_ptr<WireProtocol> wire = wire_of("mongodb");
  const JsonValue insert{
      {"insert", "orders"}, {"ordered", is_ordered}, {"documents", documents}, {"$db", "shop"}};
  REQUIRE(wire->read_requests(encode_mongo_message({7, 0, insert})).at(0).text ==
          "insert shop.orders");

  const MongoMessage sent =
      decode_mongo_message(wire->refusing_request({1}, "exceeded_time_limit"));
  REQUIRE(sent.body["documents"] ==
          parse_json(is_ordered ? R"([{"_id": 0}])" : R"([{"_id": 0}, {"_id": 2}])"));

  // The server takes its second document for a duplicate.
  const JsonValue reply = parse_json(
      is_ordered ? R"({"n": 1, "ok": 1.0})"
                 : R"({"n": 1, "writeErrors": [{"index": 1, "code": 11000}], "ok": 1.0})");
  const std::string response = wire->refusing_response(encode_mongo_message({8, 7, reply})).value();
  const JsonValue errors = decode_mongo_message(response).body["writeErrors"];
  REQUIRE(errors.size() == (is_ordered ? 1 : 2));
  REQUIRE(mongo_number(errors.front(), "code") == 262);
  REQUIRE(mongo_number(errors.back(), "index") == (is_ordered ? 1 : 2));
  REQUIRE(wire->read_responses(response).at(0).failed_items == std::vector<std::size_t>{1, 2});
}

TEST_CASE("baselines: a second copy that only one of them has is not expected") {
  const auto with_inputs = [](std::initializer_list<std::size_t> inputs) {
    AppTrace trace(Identity::of(Program()).value());
    for (const std::size_t input : inputs)
      trace.output.push_back({"out", "", std::to_string(input), "", {input}});
    trace.output_times.resize(inputs.size());
    return trace;
  };
  AppTrace first = with_inputs({0, 0, 1, 2, 2, 3});
  AppTrace second = with_inputs({0, 1, 1, 2, 2});
  first.output.push_back({"out", "", "0, attempt 2", "", {0}});
  first.output_times.emplace_back();
  drop_chance_duplicates(first, second);
  REQUIRE(first.output == with_inputs({0, 1, 2, 2, 3}).output);
  REQUIRE(second.output == with_inputs({0, 1, 2, 2}).output);
}

}  // namespace
}  // namespace faultline::harness
