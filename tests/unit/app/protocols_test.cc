// Tests the parsers for protocols other than Kafka's, and the built-in HTTP servers.

#include "app/protocols/sql.h"
#include "app/protocols/wire_protocol.h"
#include "app/servers/http/mock_server.h"
#include "app/servers/schema-registry/schema_registry.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {

TEST_CASE("protocols: a request is recognised however its bytes are split") {
  using namespace std::string_view_literals;
  const std::tuple<std::string_view, std::string_view, const RequestKind*> examples[] = {
      {"postgres",
       "\0\0\0\11\0\3\0\0\0P\0\0\0\17s\0COMMIT\0\0\0B\0\0\0\15\0s\0\0\0\0\0\0\0S\0\0\0\4"sv,
       &request_kinds::sql_commit},
      {"mariadb", "\16\0\0\0\3delete from t"sv, &request_kinds::sql_write},
      {"redis", "*2\r\n$3\r\nget\r\n$2\r\n\r\n\r\n", kind_named("redis")->requests.back()},
      {"http", "PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n",
       &request_kinds::http_write}};

  for (const auto& [server, bytes, kind] : examples) {
    for (std::size_t cut = 0; cut < bytes.size(); ++cut) {
      const std::unique_ptr<WireProtocol> wire = wire_of(server);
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
    const std::string oid{'\0', '\0', static_cast<char>(type >> 8), static_cast<char>(type)};
    const std::string parse = std::string("\0select $1\0\0\1"sv) + oid;
    const std::string bind = std::string("\0\0\0\1\0\1\0\1\0\0\0"sv) +
                             static_cast<char>(value.size()) + std::string(value);
    std::string bytes("\0\0\0\11\0\3\0\0\0"sv);
    for (const auto& [tag, body] : {std::pair('P', parse), {'B', bind}, {'S', ""}})
      bytes += std::string{tag, '\0', '\0', '\0', static_cast<char>(body.size() + 4)} + body;
    return wire_of("postgres")->read_requests(bytes).back().data;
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
  const auto packet = [](char number, const std::string& body) {
    return std::string{static_cast<char>(body.size()), '\0', '\0', number} + body;
  };
  const std::unique_ptr<WireProtocol> wire = wire_of("mariadb");
  (void)wire->read_requests(packet(0, "\x16insert into t values (?, ?, ?)"));
  (void)wire->read_responses(packet(1, std::string("\0\1\0\0\0\0\0\3\0\0\0\0"sv)));
  const auto values_in = [&](std::string_view parameters) {
    const std::string execute = std::string("\x17\1\0\0\0\0\1\0\0\0"sv) + std::string(parameters);
    return wire->read_requests(packet(0, execute)).back().data;
  };

  // The parameters are a BIGINT, a null and a string.
  CHECK(values_in("\2\1\x08\0\6\0\xfd\0\x62\x56\x6c\0\0\0\0\0\2ab"sv) == "7100002, NULL, ab");
  CHECK(values_in("\2\0\xff\xff\xff\xff\xff\xff\xff\xff\1c"sv) == "-1, NULL, c");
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

  CHECK(mock.records("/charges", false).size() == 1);
  CHECK(mock.records("GET /charges", false).size() == 2);
  CHECK(mock.records("", false).size() == 2);

  (void)mock.respond({"DELETE", "/other"}, {});
  const std::vector<WrittenRecord> states = mock.records("/other", /*as_resources=*/true);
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
