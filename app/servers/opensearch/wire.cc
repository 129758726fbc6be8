// Reads the REST API of OpenSearch and Elasticsearch, and lets single items of a bulk request fail
// (see "Bulk" in OpenSearch's API reference).
#include <fmt/format.h>
#include <re2/re2.h>

#include "app/protocols/http_reader.h"
#include "app/protocols/wire_protocol.h"
#include "app/records/json.h"
#include "app/trace/trace.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

struct BulkItem {
  std::string action;  // "index", "create", "update" or "delete"
  JsonValue target;    // It has _index and _id.
  std::string lines;
};

/// Returns no items if the body is malformed, which the server then refuses itself.
std::vector<BulkItem> bulk_items_in(const HttpMessage& request) {
  const std::string path = request.path();
  const std::string body = plain_body(request);
  std::vector<std::string_view> lines = list_items(body, "\n");
  std::erase(lines, "");
  std::vector<BulkItem> items;
  for (std::size_t index = 0; index < lines.size(); ++index) {
    const JsonValue action = parse_json(lines[index]);
    if (!action.is_object() || action.size() != 1 || !action.front().is_object()) return {};

    BulkItem& item = items.emplace_back(action.begin().key(), JsonValue::object(), "");
    item.target["_index"] =
        action.front().value("_index", JsonValue(path.substr(1, path.find('/', 1) - 1)));
    item.target["_id"] = action.front().value("_id", JsonValue());
    item.lines = fmt::format("{}\n", lines[index]);
    if (item.action != "delete" && ++index < lines.size())
      item.lines += fmt::format("{}\n", lines[index]);
  }
  return items;
}

JsonValue search_error(unsigned status) {
  const char* type = status < 500 ? "mapper_parsing_exception" : "unavailable_shards_exception";
  if (status == 401) type = "security_exception";
  if (status == 429) type = "rejected_execution_exception";
  return {{"type", type}, {"reason", "injected by Faultline"}};
}

/// Above the flood-stage watermark of its disk, the server blocks all writes. A bulk request then
/// has the status 200, and each of its items has 429.
constexpr std::string_view cluster_block = "429 cluster_block";

JsonValue cluster_block_error() {
  return {{"type", "cluster_block_exception"},
          {"reason",
           "blocked by: [TOO_MANY_REQUESTS/12/disk usage exceeded flood-stage watermark, index has "
           "read-only-allow-delete block];"}};
}

class OpenSearchProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    static const RE2 reads("/_(m?search|count|mget|refresh)");
    std::vector<WireRequest> requests;
    for (HttpMessage& message : requests_.add(bytes)) {
      responses_.expect_response_to(message.method);
      const bool is_read = message.is_safe() || RE2::PartialMatch(message.path(), reads);
      WireRequest& request = requests.emplace_back(
          WireRequest{is_read ? &request_kinds::http_read : &request_kinds::http_write,
                      message.method + " " + message.path(), plain_body(message)});

      items_ =
          message.path().ends_with("/_bulk") ? bulk_items_in(message) : std::vector<BulkItem>();
      for (const BulkItem& item : items_)
        request.items.push_back({item.lines, plain_text_of(item.target["_index"])});
      last_ = std::move(message);
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    for (const HttpMessage& message : responses_.add(bytes)) {
      WireResponse& response = responses.emplace_back(WireResponse{
          "status " + std::to_string(message.status), message.status >= 400, message.is_success()});
      if (!items_.empty()) read_results(parse_json(plain_body(message)), response);
    }
    return responses;
  }

  bool has_partial_request() const override { return requests_.has_partial_message(); }
  bool awaits_continue() const override { return requests_.awaits_continue(); }

  std::string refusing_request(const std::set<std::size_t>& items,
                               std::string_view error) override {
    const bool is_blocked = error == cluster_block;
    if (items.empty() && !is_blocked) return {};
    refused_ = items;
    for (std::size_t index = 0; items.empty() && index < items_.size(); ++index)
      refused_.insert(index);
    refusal_status_ = integer_value<unsigned>(error).value_or(is_blocked ? 429 : 400);
    refusal_ = is_blocked ? cluster_block_error() : search_error(refusal_status_);
    of_server_.emplace(HttpReader::Direction::responses);

    // The response must have all items in plain text, or they could not be put in their places.
    static const RE2 filter("filter_path=[^&]*&?");
    HttpMessage request = last_;
    RE2::Replace(&request.target, filter, "");
    for (const char* name : {"content-encoding", "accept-encoding", "transfer-encoding", "expect"})
      request.headers.erase(name);
    request.body.clear();
    for (std::size_t index = 0; index < items_.size(); ++index) {
      if (!refused_.contains(index)) request.body += items_[index].lines;
    }

    // The server refuses a bulk request without items.
    if (request.body.empty()) std::tie(request.method, request.target) = std::pair("GET", "/");
    return http_bytes(request);
  }

  std::optional<std::string> refusing_response(std::string_view bytes) override {
    std::vector<HttpMessage> messages = of_server_->add(bytes);
    if (messages.empty()) return std::nullopt;
    HttpMessage& response = messages.front();
    response.headers.erase("transfer-encoding");
    const JsonValue body = parse_json(response.body);
    if (!response.is_success() || !body.is_object()) return http_bytes(response);

    JsonValue results =
        body.contains("items") && body["items"].is_array() ? body["items"] : JsonValue::array();
    for (const std::size_t index : refused_) {
      JsonValue result = items_[index].target;
      result["status"] = refusal_status_;
      result["error"] = refusal_;
      results.insert(results.begin() + static_cast<std::ptrdiff_t>(std::min(index, results.size())),
                     JsonValue{{items_[index].action, result}});
    }
    response.body = plain_text_of({{"took", 1}, {"errors", true}, {"items", results}});
    return http_bytes(response);
  }

  std::string error_body(unsigned status) const override {
    return plain_text_of({{"error", search_error(status)}, {"status", status}});
  }

 private:
  // With filter_path, the response may lack the items that have succeeded.
  void read_results(const JsonValue& body, WireResponse& response) const {
    if (!body.contains("items") || !body["items"].is_array() ||
        body["items"].size() != items_.size())
      return;
    for (std::size_t index = 0; index < items_.size(); ++index) {
      const JsonValue& item = body["items"][index];
      if (!item.is_object() || item.empty() || !item.front().contains("error")) continue;
      if (response.failed_items.empty())
        response.text = "status " + plain_text_of(item.front().value("status", JsonValue()));
      response.failed_items.push_back(index);
    }
  }

  HttpReader requests_{HttpReader::Direction::requests};
  HttpReader responses_{HttpReader::Direction::responses};
  HttpMessage last_;  // The last request.
  std::vector<BulkItem> items_;

  std::set<std::size_t> refused_;
  unsigned refusal_status_ = 0;
  JsonValue refusal_;
  std::optional<HttpReader> of_server_;
};

std::string index_of(const ServerCall& call, const std::string&, const std::string& path,
                     const InputIds&) {
  if (call.inputs.empty()) return {};
  std::string index = path.substr(1, path.find('/', 1) - 1);
  if (index.starts_with('_') &&
      !RE2::PartialMatch(call.data, R"re("_index"\s*:\s*"([^"]+)")re", &index))
    return {};
  // An index for each day has another name in the baseline with another date.
  const std::string prefix = fixed_prefix_of(index, "-_.");
  return prefix == index ? index : prefix + "*";
}

ServerKind with_cluster_block(ServerKind kind) {
  for (RequestErrors& errors : kind.errors) {
    if (errors.request == &request_kinds::http_write) errors.lasting.push_back(cluster_block);
  }
  return kind;
}

}  // namespace

const ServerKind& opensearch_kind() {
  static const ServerKind kind = with_cluster_block(http_server_kind(
      {.name = "opensearch",
       .protocol = "opensearch",
       .usual_address = ":9200$|elasticsearch|opensearch",
       .make_wire = make_reader<OpenSearchProtocol>,
       .requires_each_error = true,
       .fixes = {{Mistake::ack_of_failure,
                  Fix::Side::output,
                  "bulk-item-ignored",
                  "A bulk request can succeed although some of its items have failed. Check "
                  "`errors` in its response, and send a failed item again before you commit.",
                  {Trait::item}},
                 {Mistake::repeated_write, Fix::Side::output, "store-not-idempotent",
                  "After a fault a record is written again. Derive the document's _id from the "
                  "record, so that the second write replaces the first."}},
       .compose = {.images = {{"opensearch"},
                              {"elasticsearch(-oss)?",
                               "OpenSearch, which the clients of Elastic refuse since 7.14"}}},
       .query_for = index_of}));
  return kind;
}

}  // namespace faultline::harness
