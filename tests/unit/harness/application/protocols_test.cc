// Tests the parsers for protocols other than Kafka's, and the built-in HTTP servers.

#include "catch2.h"
#include "harness/programs/application/dependencies/mock_server.h"
#include "harness/programs/application/dependencies/schema_registry.h"
#include "harness/programs/application/protocols/wire_protocol.h"

namespace faultline::harness {

TEST_CASE("protocols: a request is recognised however its bytes are split") {
  using namespace std::string_view_literals;
  const std::tuple<Protocol, std::string_view, const RequestKind*> examples[] = {
      {Protocol::postgres,
       "\0\0\0\11\0\3\0\0\0P\0\0\0\17s\0COMMIT\0\0\0B\0\0\0\15\0s\0\0\0\0\0\0\0S\0\0\0\4"sv,
       &request_kinds::sql_commit},
      {Protocol::mysql, "\16\0\0\0\3delete from t"sv, &request_kinds::sql_write},
      {Protocol::redis, "*2\r\n$3\r\nget\r\n$2\r\n\r\n\r\n", &request_kinds::redis_read},
      {Protocol::http, "PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n",
       &request_kinds::http_write}};

  for (const auto& [protocol, bytes, kind] : examples) {
    for (std::size_t cut = 0; cut < bytes.size(); ++cut) {
      const std::unique_ptr<WireProtocol> wire = make_wire_protocol(protocol);
      for (const WireRequest& early : wire->read_requests(bytes.substr(0, cut)))
        CHECK(early.kind == nullptr);

      const std::vector<WireRequest> requests = wire->read_requests(bytes.substr(cut));
      REQUIRE(!requests.empty());
      CHECK(requests.back().kind == kind);
    }
  }
}

TEST_CASE("protocols: the most important statement determines the request's kind") {
  CHECK(kind_of_sql("BEGIN") == nullptr);
  CHECK(kind_of_sql("select commit_time from t for update") == &request_kinds::sql_read);
  CHECK(kind_of_sql("/* orders */ WITH old AS (DELETE FROM t RETURNING *) SELECT 1") ==
        &request_kinds::sql_write);
  CHECK(kind_of_sql("begin; insert into t values (1);\ncommit") == &request_kinds::sql_commit);
}

TEST_CASE("protocols: a mock server records each successful call, and each idempotency key once") {
  MockServer mock({"POST /refunds 402", R"(* /charges 201 {"ok": true})"});
  const HttpMessage with_key{
      .method = "POST", .target = "/charges", .headers = {{"idempotency-key", "1"}}};
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK(mock.respond(with_key, {}).body == R"({"ok": true})");
    CHECK(mock.respond({"POST", "/refunds"}, {}).status == 402);
    CHECK(mock.respond({"PUT", "/other"}, {}).status == 200);
    CHECK(mock.respond({"GET", "/charges"}, {}).status == 201);
  }

  CHECK(mock.calls("/charges").size() == 1);
  CHECK(mock.calls("GET /charges").size() == 2);
  CHECK(mock.calls("").size() == 2);
}

TEST_CASE("protocols: the registry gives a schema one id under all subjects") {
  SchemaRegistry registry;
  registry.add("in-value", "AVRO", R"({ "type": "string" })");
  const std::string body = R"({"schema": "{\"type\":\"string\"}"})";

  CHECK(registry.respond({.method = "POST", .target = "/subjects/a%2Fb", .body = body}).status ==
        404);
  CHECK_THAT(
      registry.respond({.method = "POST", .target = "/subjects/a%2Fb/versions", .body = body}).body,
      Catch::Matchers::ContainsSubstring(R"("id":1)"));
  CHECK(registry.respond({"GET", "/subjects"}).body == R"(["a/b","in-value"])");
  CHECK(registry.respond({"GET", "/schemas/ids/2"}).status == 404);
}

}  // namespace faultline::harness
