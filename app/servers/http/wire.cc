// Any server over HTTP, and the built-in mock server as such a one.

#include <re2/re2.h>
#include "app/protocols/http2_frames.h"
#include "app/protocols/wire_protocol.h"
#include "app/servers/http/http2.h"
#include "app/servers/http/mock_server.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

class HttpProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    if (!std::exchange(has_begun_, true) && bytes.starts_with(http2_preface)) {
      http2_ = make_http2_reader();
      http2_->read_responses(greeting_.unread());
      bytes.remove_prefix(http2_preface.size());
    }
    if (http2_ != nullptr) return http2_->read_requests(bytes);

    std::vector<WireRequest> requests;
    for (const HttpMessage& message : requests_.add(bytes)) {
      responses_.expect_response_to(message.method);
      const RequestKind& kind =
          message.is_safe() ? request_kinds::http_read : request_kinds::http_write;
      requests.push_back(
          {&kind, message.method + " " + message.path(),
           message.target == message.path() ? message.body : message.target + " " + message.body});
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    if (http2_ != nullptr) return http2_->read_responses(bytes);
    if (!has_begun_) greeting_.add(bytes);

    std::vector<WireResponse> responses;
    for (const HttpMessage& message : responses_.add(bytes))
      responses.push_back({.text = "status " + std::to_string(message.status),
                           .is_error = message.status >= 400,
                           .has_changed_data = message.is_success(),
                           .data = plain_body(message),
                           .is_refusal = message.is_refusal(),
                           .http_status = message.status});
    return responses;
  }

  // Another protocol may look like the beginning of a request, and must not be held back.
  bool has_partial_request() const override { return requests_.awaits_body(); }
  bool awaits_continue() const override { return requests_.awaits_continue(); }

  std::string error_response(unsigned status, const std::string& key) const override {
    return http2_ != nullptr ? http2_->error_response(status, key)
                             : WireProtocol::error_response(status, key);
  }

 private:
  bool has_begun_ = false;
  MessageBuffer greeting_;  // A server of HTTP/2 may speak first.
  std::unique_ptr<WireProtocol> http2_;
  HttpReader requests_{HttpReader::Direction::requests};
  HttpReader responses_{HttpReader::Direction::responses};
};

// A digit may be part of a version, as in /v1/charges, so only an id ends the path.
std::string prefix_of_call(const ServerCall&, const std::string& method, const std::string& target,
                           const InputIds& ids) {
  std::string path;
  for (const std::string_view part : list_items(target, "/")) {
    if (part.empty()) continue;
    if (!ids.distinct_in(part).empty() || RE2::PartialMatch(std::string(part), R"(\d{3})")) break;
    path += "/" + std::string(part);
  }
  return method + " " + (path.empty() ? "/" : path);
}

}  // namespace

const ServerKind& http_kind() {
  static const ServerKind kind = http_server_kind(
      {.name = "http",
       .protocol = "http",
       .make_wire = make_reader<HttpProtocol>,
       .make_built_in = [](const Program& program,
                           const BuiltInServer*) -> std::shared_ptr<BuiltInServer> {
         return std::make_shared<MockServer>(program.responses);
       },
       .fixes = {{Mistake::repeated_write, Fix::Side::output, "no-idempotency-key",
                  "A call that did not succeed may still have taken effect. Send an "
                  "Idempotency-Key that is derived from the record, so that it is the same in each "
                  "attempt and after a restart."}},
       .compose = {.images = {{"wiremock|mockserver|mockoon.*|prism",
                               "a mock server without its rules; add `responses`"}}},
       .query_for = prefix_of_call});
  return kind;
}

}  // namespace faultline::harness
