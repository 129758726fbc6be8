// HttpPeer: stands in for another service, such as a payment API. It gives stated responses, and records its calls. Pure.
//
// A call whose Idempotency-Key it has seen gets the first response again, and is not recorded (IETF draft "The Idempotency-Key
// HTTP Header Field").
#pragma once

#include <optional>
#include "base/time.h"
#include "harness/programs/application/protocols/http_reader.h"
#include "harness/programs/application/records/identity.h"

namespace faultline::harness {

/// "POST /charges 201 {...}" is the response to each POST whose path begins so. The method may be *.
struct ResponseRule {
  std::string method;
  std::string path;
  unsigned status = 0;
  std::string body;
};

std::optional<ResponseRule> parse_response_rule(const std::string& text);

class HttpPeer {
 public:
  /// The first rule that fits counts. Any other call gets 200 and {}. Requires: each rule can be parsed.
  explicit HttpPeer(const std::vector<std::string>& rules);

  HttpMessage respond(const HttpMessage& request, Time now);

  /// Returns: the calls that have had a success, and that begin with `prefix`, such as "POST /charges" or "/charges". Without a
  /// method, GET and its like are left out. The key of a call is its method and its target, and the value is its body.
  std::vector<WrittenRecord> calls(std::string_view prefix) const;

 private:
  std::vector<ResponseRule> rules_;
  std::vector<std::pair<HttpMessage, Time>> calls_;
  std::size_t stored_bytes_ = 0;
  std::set<std::pair<std::string, std::string>> idempotency_keys_;  // Each comes with its target.
};

}  // namespace faultline::harness
