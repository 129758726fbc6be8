// Reads MongoDB's commands, and lets one or single documents of it fail. The forms of the
// errors are those of the drivers' specifications of CRUD, retryable writes and transactions.
#include <algorithm>
#include <map>

#include "app/protocols/wire_protocol.h"
#include "app/records/json.h"
#include "app/servers/mongodb/client.h"
#include "app/servers/mongodb/message.h"

namespace faultline::harness {
namespace {

/// Returns the member that has the items of a write, or nullptr.
const char* items_member_of(const std::string& command) {
  if (command == "insert") return "documents";
  if (command == "update") return "updates";
  return command == "delete" ? "deletes" : nullptr;
}

constexpr auto document = RequestKind::Family::document;
constexpr RequestKind mongo_commit{Purpose::write, "before MongoDB commit", "after MongoDB commit",
                                   document, true};
constexpr RequestKind mongo_write{Purpose::write, "before MongoDB write", "after MongoDB write",
                                  document};
constexpr RequestKind mongo_read{Purpose::lookup, "before MongoDB read", "after MongoDB read",
                                 document};

/// The `error` of a fault at a write. The second one hits single documents.
constexpr std::string_view mongo_not_primary = "not_writable_primary";
constexpr std::string_view mongo_time_limit = "exceeded_time_limit";
/// The primary steps down during the request. It has applied a write or a commit, but cannot tell
/// whether the other members have it.
constexpr std::string_view mongo_step_down = "interrupted_by_step_down";

const RequestKind* kind_of_mongo_command(const std::string& command) {
  const auto is_among = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, command) > 0;
  };
  if (command == "commitTransaction") return &mongo_commit;
  if (is_among({"insert", "update", "delete", "findAndModify"})) return &mongo_write;
  // Its items are not read, so it gets only the faults of a connection.
  if (command == "bulkWrite") return &request_kinds::tcp;
  return is_among({"find", "aggregate", "count", "distinct"}) ? &mongo_read : nullptr;
}

JsonValue mongo_error(std::string_view name) {
  const auto error = [](int code, const char* code_name) {
    return JsonValue{{"code", code}, {"codeName", code_name}, {"errmsg", "injected by Faultline"}};
  };
  if (name == mongo_not_primary) return error(10107, "NotWritablePrimary");
  if (name == mongo_step_down) return error(11602, "InterruptedDueToReplStateChange");
  if (name == mongo_time_limit) return error(262, "ExceededTimeLimit");
  return error(121, "DocumentValidationFailure");
}

class MongoProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    from_client_.add(bytes);
    while (const std::optional<std::string_view> whole = next_message(from_client_)) {
      last_ = *whole;
      requests.push_back(request_in(decode_mongo_message(last_)));
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    from_server_.add(bytes);
    while (const std::optional<std::string_view> whole = next_message(from_server_))
      responses.push_back(response_in(decode_mongo_message(*whole)));
    return responses;
  }

  bool has_partial_request() const override { return !from_client_.unread().empty(); }

  std::string refusing_request(const std::set<std::size_t>& items,
                               std::string_view error) override {
    MongoMessage request = decode_mongo_message(last_, MongoJson::canonical);
    if (request.is_one_way || request.body.empty()) return {};
    JsonValue& body = request.body;
    const bool is_in_transaction = body.contains("autocommit");
    const RequestKind* kind = kind_of_mongo_command(body.begin().key());
    const bool is_staged = is_in_transaction && !is_commit(kind);
    kept_.clear();
    refused_ = items;
    error_ = mongo_error(error);
    if (!error.empty() && items.empty() && body.contains("txnNumber"))
      error_["errorLabels"] = {is_staged ? "TransientTransactionError" : "RetryableWriteError"};
    is_applied_ = error == mongo_step_down && kind != &mongo_read && !is_staged;
    if (is_applied_) return last_;

    // An ordered write ends at its first error, and any error aborts a transaction.
    const bool is_ordered =
        is_in_transaction || !body.contains("ordered") || body["ordered"] != false;
    if (is_ordered && !items.empty()) refused_ = {*items.begin()};
    if (is_in_transaction) {
      body = {{"abortTransaction", 1},
              {"lsid", body.value("lsid", JsonValue())},
              {"txnNumber", body.value("txnNumber", JsonValue())},
              {"autocommit", false},
              {"$db", "admin"}};
      return encode_mongo_message(request);
    }

    if (const char* member = items.empty() ? nullptr : items_member_of(body.begin().key())) {
      JsonValue kept = JsonValue::array();
      for (std::size_t index = 0; index < (is_ordered ? *items.begin() : body[member].size());
           ++index) {
        if (items.contains(index)) continue;
        kept.push_back(body[member][index]);
        kept_.push_back(index);
      }
      body[member] = kept;
      // The server recognises the items of a retry by these numbers.
      if (body.contains("txnNumber")) body["stmtIds"] = kept_;
    }
    if (kept_.empty()) body = {{"ping", 1}, {"$db", "admin"}};
    is_ordered_ = is_ordered;
    return encode_mongo_message(request);
  }

  std::optional<std::string> refusing_response(std::string_view bytes) override {
    to_rewrite_.add(bytes);
    const std::optional<std::string_view> whole = next_message(to_rewrite_);
    if (!whole) return std::nullopt;

    MongoMessage response = decode_mongo_message(*whole, MongoJson::canonical);
    JsonValue& body = response.body;
    if (is_applied_) {
      if (error_.contains("errorLabels") && mongo_number(body, "ok") == 1)
        body["errorLabels"] = error_["errorLabels"];
      error_.erase("errorLabels");
      body["writeConcernError"] = error_;
      return encode_mongo_message(response);
    }

    if (kept_.empty()) body = {{"n", 0}, {"nModified", 0}, {"ok", 1.0}};
    if (refused_.empty()) {
      body = {{"ok", 0.0}};
      body.update(error_);
    } else if (mongo_number(body, "ok") == 1) {
      add_write_errors(body);
    }
    return encode_mongo_message(response);
  }

 private:
  struct Sent {
    std::size_t items = 0;
    bool is_ordered = true;
    bool is_staged = false;
  };

  static std::optional<std::string_view> next_message(MessageBuffer& buffer) {
    const std::optional<std::size_t> size = mongo_message_bytes(buffer.unread());
    if (size && (*size < mongo_header_bytes || *size > wire_message_bytes_max ||
                 begins_tls(buffer.unread())))
      buffer.give_up();
    if (!size || buffer.unread().empty() || buffer.unread().size() < *size) return std::nullopt;
    return buffer.take(*size);
  }

  WireRequest request_in(const MongoMessage& message) {
    const JsonValue& body = message.body;
    WireRequest request{.key = std::to_string(message.id), .is_one_way = message.is_one_way};
    if (body.empty()) return request;

    // A monitor's `hello` and the `getMore` of a change stream wait for news.
    const std::string& command = request.text = body.begin().key();
    request.blocks = body.contains("maxAwaitTimeMS") || command == "getMore";
    request.kind = kind_of_mongo_command(command);
    if (request.kind == nullptr) return request;

    const char* member = items_member_of(command);
    if (member != nullptr && body.contains(member) && body[member].is_array()) {
      for (const JsonValue& item : body[member]) request.items.push_back({plain_text_of(item)});
    }
    for (const char* name :
         {"documents", "updates", "deletes", "ops", "filter", "query", "update", "pipeline"}) {
      if (body.contains(name) && body[name].is_structured())
        request.data += plain_text_of(body[name]);
    }
    if (body.contains("autocommit"))
      request.transaction = plain_text_of(body.value("lsid", JsonValue())) +
                            std::to_string(mongo_number(body, "txnNumber"));
    if (!message.is_one_way)
      sent_[message.id] = {request.items.size(),
                           !body.contains("ordered") || body["ordered"] != false,
                           !request.transaction.empty() && !is_commit(request.kind)};
    if (body.front().is_string())
      request.text +=
          " " + plain_text_of(body.value("$db", JsonValue(""))) + "." + plain_text_of(body.front());
    return request;
  }

  WireResponse response_in(const MongoMessage& message) {
    const JsonValue& body = message.body;
    const auto found = sent_.extract(message.response_to);
    const Sent sent = found.empty() ? Sent() : found.mapped();
    WireResponse response{.text = "ok", .key = std::to_string(message.response_to)};
    response.is_error = !body.empty() && mongo_number(body, "ok") != 1;
    if (response.is_error)
      response.text = plain_text_of(body.value("codeName", JsonValue("an error"))) + ": " +
                      plain_text_of(body.value("errmsg", JsonValue("")));
    response.is_in_transaction = sent.is_staged && !response.is_error;
    response.has_changed_data = !response.is_error && !body.contains("cursor");
    if (!body.contains("writeErrors") || !body["writeErrors"].is_array()) return response;

    for (const JsonValue& error : body["writeErrors"]) {
      if (response.failed_items.empty())
        response.text = "the error " + std::to_string(mongo_number(error, "code"));
      const auto first = static_cast<std::size_t>(mongo_number(error, "index"));
      for (std::size_t index = first; index < sent.items && (sent.is_ordered || index == first);
           ++index)
        response.failed_items.push_back(index);
    }
    return response;
  }

  /// The server has numbered only the items that it got.
  void add_write_errors(JsonValue& body) const {
    for (const char* name : {"writeErrors", "upserted"}) {
      if (!body.contains(name) || !body[name].is_array()) continue;
      for (JsonValue& entry : body[name]) {
        const auto index = static_cast<std::size_t>(mongo_number(entry, "index"));
        if (entry.is_object() && index < kept_.size()) entry["index"] = kept_[index];
      }
    }
    if (body.contains("writeErrors") && (is_ordered_ || !body["writeErrors"].is_array())) return;

    std::map<std::int64_t, JsonValue> by_index;
    for (const JsonValue& entry : body["writeErrors"])
      by_index[mongo_number(entry, "index")] = entry;
    for (const std::size_t index : refused_)
      (by_index[static_cast<std::int64_t>(index)] = error_)["index"] = index;
    body["writeErrors"] = JsonValue::array();
    for (const auto& [index, entry] : by_index) body["writeErrors"].push_back(entry);
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
  std::string last_;                   // The last request.
  std::map<std::int32_t, Sent> sent_;  // The reads and writes without a response, by their id.

  // These members describe the request that was replaced.
  MessageBuffer to_rewrite_;
  std::set<std::size_t> refused_;
  std::vector<std::size_t> kept_;  // The original index of each item that the server got.
  JsonValue error_;
  bool is_ordered_ = true;
  bool is_applied_ = false;
};

}  // namespace

const ServerKind& mongodb_kind() {
  static const ServerKind kind{
      .name = "mongodb",
      .protocol = "mongodb",
      .usual_address = ":2701.$|mongo",
      .make_wire = make_reader<MongoProtocol>,
      .requests = {&mongo_commit, &mongo_write, &mongo_read},
      .errors = {{&mongo_write,
                  {mongo_not_primary},
                  {},
                  {mongo_not_primary, mongo_step_down},
                  mongo_time_limit},
                 {&mongo_commit, {mongo_not_primary}, {}, {mongo_step_down, mongo_not_primary}},
                 {&mongo_read, {}, {}, {mongo_step_down}}},
      .requires_each_error = true,
      .run_client = run_mongodb_client,
      .fixes = {{Mistake::ack_of_failure,
                 Fix::Side::output,
                 "bulk-item-ignored",
                 "A bulk request can succeed although some of its items have failed. Check "
                 "`writeErrors` in its response, and send a failed item again before you commit.",
                 {Trait::item}},
                {Mistake::repeated_write, Fix::Side::output, "store-not-idempotent",
                 "After a fault a record is written again. Derive the document's _id from the "
                 "record, so that the second write replaces the first."}},
      .compose = {.images = {{"mongo|mongodb(-community-server)?"}},
                  .user = "MONGO_INITDB_ROOT_USERNAME,MONGODB_ROOT_USER",
                  .password = "MONGO_INITDB_ROOT_PASSWORD,MONGODB_ROOT_PASSWORD",
                  .database = "MONGO_INITDB_DATABASE,MONGODB_DATABASE"},
      .query_for = [](const auto&, const auto&, const std::string& collection, const auto&) {
        return collection;
      }};
  return kind;
}

}  // namespace faultline::harness
