// Tests how `init` comes to its records, and how the setting behind a mistake is found.
#include "app/init/api_documents.h"
#include "app/init/complaints.h"
#include "app/init/sample_search.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

std::string best_sample(std::vector<ProjectText> files) {
  const std::vector<Sample> samples = SampleSearch(files).samples_for("orders");
  return samples.empty() ? "" : samples.front().input_template;
}

/// Returns the first blamed line, 0 for the default, and -1 for nothing.
int blamed_line(std::string_view fix, std::vector<ProjectText> files) {
  const auto found = find_setting(*setting_behind(fix), {.libraries = {"librdkafka"}}, files);
  if (!found) return -1;
  return found->frames.empty() ? 0 : static_cast<int>(found->frames.front().line);
}

}  // namespace

TEST_CASE("init: a complaint changes the record") {
  const std::pair<std::string, const char*> cases[] = {
      {"KeyError: 'sku'", R"({"id":"{{id}}","sku":"{{id}}-sku"})"},
      {"user.name\n  Field required", R"({"id":"{{id}}","user":{"name":"{{id}}-name"}})"},
      {R"({"detail":[{"loc":["body","id"],"msg":"Input should be a valid UUID"}]})",
       R"({"id":"{{uuid}}"})"},
      {"cannot unmarshal string into Go struct field Order.id of type int64",
       R"({"id":{{number}}})"},
      {R"(invalid input syntax for type bigint: "id0003")", R"({"id":{{number}}})"},
      {R"(Unrecognized field "id" (class O), not ignorable (one known property: "sku"]))",
       R"({"sku":"{{id}}-sku"})"},
      {R"(parsed the number {"id": "id0003"})", ""}};
  for (const auto& [line, expected] : cases)
    CHECK(corrected_template(R"({"id":"{{id}}"})", std::span(&line, 1)).value_or("") == expected);
}

TEST_CASE("init: a sample needs evidence, and keeps no credential") {
  const ProjectText code{"app.py", "order_id, paid, token"};
  CHECK(best_sample({{"a.js", "const { v4: uuid } = require('uuid')", false}}).empty());
  CHECK(best_sample({code, {"a.json", R"({"paid": [2, 3]})"}}) == R"({"paid":[{{number}},3]})");
  CHECK(best_sample({code, {"colours.json", R"({"id": "a", "red": 1})"}}).empty());
  CHECK(best_sample({code, {"test_app.py", "send({'order_id': str(n), 'paid': True,})"}}) ==
        R"({"order_id":"{{id}}-order_id","paid":true})");
  CHECK(best_sample({code, {"a.json", R"({"order_id": 1, "token": "hunter2"})"}}) ==
        R"({"order_id":{{number}},"token":"Example-0123456789"})");
}

TEST_CASE("init: a type that the program decodes gives a record") {
  const std::string type =
      "type Order struct {\n Counts []int `json:\"counts\"`\n Sku string `json:\"sku\"`\n}\n";
  CHECK_FALSE(best_sample({{"a.go", type}}).empty());
  CHECK(best_sample({{"a.ts", "interface Colour {\n name: string;\n}"}}).empty());
  CHECK(best_sample({{"a.go", type + "// orders\nvar o Order\njson.Unmarshal(b, &o)"},
                     {"a.json", R"({"counts": [7], "sku": "a"})"}}) ==
        R"({"counts":[7],"sku":"{{id}}"})");
  CHECK(best_sample({{"a.go", type}, {"b.go", "var o Order\njson.Unmarshal(b, &o)"}}) ==
        R"({"counts":[1],"sku":"{{id}}-sku"})");
  CHECK(best_sample({{"O.java", "package a; record O(@Min(1) long userId) {}"},
                     {"L.java", "@RabbitListener(\"q\") void on(O o)"}}) ==
        R"({"value":{"userId":{{number}}},"headers":{"__TypeId__":"a.O"}})");
}

TEST_CASE("init: a type that is not decoded does not hide an equal one") {
  const std::string members = " {\n sku: string;\n}\n";
  CHECK_FALSE(best_sample({{"a.ts", "interface Entity" + members + "interface Event" + members},
                           {"b.ts", "const event: Event = JSON.parse(text)"}})
                  .empty());
}

TEST_CASE("init: a reply address keeps the whole record") {
  CHECK(with_reply_address(R"({"id":"a","value":5})")
            .value_or("")
            .starts_with(R"({"value":{"id":"a","value":5},"headers")"));
}

TEST_CASE("init: the documents of an API give routes and messages") {
  const std::string schema = "\nA: {properties: {id: {type: string, format: uuid}}}";
  for (const std::string channels :
       {"{orders: {publish: {message: {payload: {$ref: '#/A'}}}}}",
        "{a: {address: orders, messages: {m: {payload: {$ref: '#/A'}}}}}"}) {
    const ProjectText file{"a.yaml", "asyncapi: 2\nchannels: " + channels + schema};
    CHECK(messages_in_async_api(file, "rabbitmq:orders").at(0).input_template ==
          R"({"id":"{{uuid}}"})");
    CHECK(messages_in_async_api(file, "invoices").empty());
  }

  const std::string paths =
      "swagger: 2\nbasePath: /v1\npaths: {'/a/{n}': {put: {parameters: [{in: path, name: n, "
      "required: true, type: string}, {in: body, schema: {$ref: '#/A'}}]}}}";
  const InputCandidate route = routes_in_open_api({"a.yaml", paths + schema}, "http://a:1").at(0);
  CHECK(route.channel == "PUT http://a:1/v1/a/{{id}}");
  CHECK(route.samples.size() == 1);
}

TEST_CASE("settings: only a harmful value in a file of the program is blamed") {
  CHECK(blamed_line("reset-to-latest",
                    {{"a.py", "# auto_offset_reset='latest'\nauto_offset_reset='latest'"}}) == 2);
  CHECK(blamed_line("reset-to-latest", {{"a.py", ""}}) == 0);
  CHECK(blamed_line("reset-to-latest", {}) == -1);
  CHECK(blamed_line("reset-to-latest", {{"a.py", "lag = last_offset - offset_end"}}) == 0);
  CHECK(blamed_line("reset-to-latest", {{"a.go", "reader.SetOffset(kafka.LastOffset)"}}) == 1);
  CHECK(blamed_line("reset-to-latest",
                    {{"a.py", ""}, {"b.py", "auto_offset_reset='latest'", false}}) == -1);
  CHECK(blamed_line("acks-not-all", {{"a.py", "pending_acks = 0\nacks = -1\nconf['acks'] = 1"}}) ==
        3);
  CHECK(blamed_line("auto-commit", {{"A.java", "put(ENABLE_AUTO_COMMIT_CONFIG,\n true)"}}) == 1);
  CHECK(blamed_line("auto-commit",
                    {{"a.py", "'enable.auto.commit': True, 'enable.auto.offset.store': False"}}) ==
        -1);
  CHECK(blamed_line("rabbitmq-auto-ack",
                    {{"a.go", "c.Consume(q, // queue\n\"\", // tag\ntrue, // ack\nfalse)"}}) == 3);
  CHECK(blamed_line("rabbitmq-auto-ack", {{"a.go", "c.Consume(q, \"\", false, true)"}}) == -1);
}

}  // namespace faultline::harness
