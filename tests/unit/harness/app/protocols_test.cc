// Tests the parsers for protocols other than Kafka's, and the built-in HTTP servers.

#include "catch2.h"
#include "harness/app/protocols/wire_protocol.h"
#include "harness/app/servers/http/mock_server.h"
#include "harness/app/servers/schema-registry/schema_registry.h"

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

TEST_CASE("protocols: binary parameters of PostgreSQL become text") {
  using namespace std::string_view_literals;
  const auto text_of = [](std::uint32_t type, std::string_view value) {
    const std::string bind = std::string("\0\1\0\1\0\1\0\0\0"sv) + static_cast<char>(value.size());
    return postgres_parameters(bind + std::string(value), std::vector{type});
  };

  CHECK(text_of(20, "\0\0\0\0\0\x6c\x56\x62"sv) == "7100002");
  CHECK(text_of(0, "\0\0\0\0\0\x6c\x56\x62"sv) == "7100002");
  CHECK(text_of(21, "\xff\xfe"sv) == "-2");
  CHECK(text_of(1700, "\0\3\0\1\0\0\0\2\2\xc6\0\2\x13\x88"sv) == "7100002.50");
  CHECK(text_of(2950, "\0\1\2\3\4\5\6\7\x08\x09\x0a\x0b\x0c\x0d\x0e\xff"sv) ==
        "00010203-0405-0607-0809-0a0b0c0d0eff");
  CHECK(text_of(0, "order-17") == "order-17");
}

TEST_CASE("protocols: binary parameters of MySQL become text, also without their types") {
  using namespace std::string_view_literals;
  std::string types;
  // The parameters are a BIGINT, a null and a string.
  CHECK(mysql_parameters("\2\1\x08\0\6\0\xfd\0\x62\x56\x6c\0\0\0\0\0\2ab"sv, 3, types) ==
        "7100002, NULL, ab");
  CHECK(mysql_parameters("\2\0\xff\xff\xff\xff\xff\xff\xff\xff\1c"sv, 3, types) == "-1, NULL, c");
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

  (void)mock.respond({"DELETE", "/other"}, {});
  const std::vector<WrittenRecord> states = mock.calls("/other", /*as_resources=*/true);
  CHECK((states.size() == 2 && states[0].key == states[1].key && states[1].value.empty()));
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
