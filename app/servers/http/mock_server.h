// MockServer is a stub for another service, such as a payment API. It returns configured responses
// and records the calls that it receives. The class is pure.
//
// A call with a repeated Idempotency-Key gets the first response again, and is not recorded (IETF
// draft "The Idempotency-Key HTTP Header Field").
#pragma once

#include "app/dependencies/built_in.h"
#include "app/protocols/http_reader.h"
#include "app/records/identity.h"
#include "base/time.h"

namespace faultline::harness {

class MockServer final : public BuiltInServer {
 public:
  /// The first matching rule applies. A call without a match gets 200 and {}. Requires: each rule
  /// can be parsed.
  explicit MockServer(const std::vector<std::string>& rules);

  Serve serve(const Run& run, const Program& program, std::size_t index) override;
  HttpMessage respond(const HttpMessage& request, Time now);

  /// Returns: the successful calls that begin with `prefix`, such as "POST /charges" or "/charges".
  /// If `prefix` has no method, GET and similar methods are left out. The key of a call is its
  /// method and target, and the value is its body.
  /// With `as_resources`, the key of a PUT or a DELETE is only its target, and a DELETE has no
  /// value.
  std::vector<WrittenRecord> records(std::string_view prefix, bool as_resources) const override;
  std::set<std::string> defaulted() const override { return defaulted_; }

 private:
  std::vector<ResponseRule> rules_;
  std::vector<std::pair<HttpMessage, Time>> calls_;
  std::set<std::string> defaulted_;
  std::size_t stored_bytes_ = 0;
  /// Each key is paired with its target.
  std::set<std::pair<std::string, std::string>> idempotency_keys_;
};

}  // namespace faultline::harness
