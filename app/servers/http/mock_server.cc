#include "app/servers/http/mock_server.h"

#include <algorithm>

namespace faultline::harness {

MockServer::MockServer(const std::vector<std::string>& rules) {
  for (const std::string& rule : rules) rules_.push_back(*parse_response_rule(rule));
  rules_.push_back({"*", "", 200, "{}"});
}

Serve MockServer::serve(const Run& run, const Program& program, std::size_t) {
  return http_server(
      static_cast<std::uint16_t>(program.ready.port),
      [this, &run](const HttpMessage& request) { return respond(request, run.world.now()); });
}

HttpMessage MockServer::respond(const HttpMessage& request, Time now) {
  const ResponseRule& rule = *std::ranges::find_if(rules_, [&](const ResponseRule& one) {
    return (one.method == "*" || one.method == request.method) &&
           request.target.starts_with(one.path);
  });
  constexpr std::size_t defaulted_max = 3;
  if (&rule == &rules_.back() && defaulted_.size() < defaulted_max)
    defaulted_.insert(request.method + " " + request.path());

  HttpMessage response{.status = rule.status, .body = rule.body};
  if (!response.is_success()) return response;

  auto key = request.headers.find("idempotency-key");
  if (key == request.headers.end()) key = request.headers.find("x-idempotency-key");
  const bool is_new =
      key == request.headers.end() || idempotency_keys_.emplace(key->second, request.target).second;
  if (!is_new) return response;

  // PUT and DELETE are idempotent even without a key (RFC 9110, section 9.2.2). Such a call is not
  // recorded if it repeats the last write to its target.
  const bool is_idempotent = request.method == "PUT" || request.method == "DELETE";
  const auto last = std::find_if(
      is_idempotent ? calls_.rbegin() : calls_.rend(), calls_.rend(), [&](const auto& call) {
        return call.first.target == request.target && !call.first.is_safe();
      });
  const bool is_repeated = last != calls_.rend() && last->first.method == request.method &&
                           last->first.body == request.body;
  if (is_repeated) return response;

  constexpr std::size_t stored_bytes_max = 256 << 20;
  stored_bytes_ += sizeof(HttpMessage) + request.target.size() + request.body.size();
  if (stored_bytes_ > stored_bytes_max)
    return {.status = 507, .body = "Faultline's mock server records 256 MiB of calls at most"};
  calls_.emplace_back(
      HttpMessage{.method = request.method, .target = request.target, .body = request.body}, now);
  return response;
}

std::vector<WrittenRecord> MockServer::records(std::string_view prefix, bool as_resources) const {
  const bool names_method = !prefix.empty() && !prefix.starts_with('/');
  std::vector<WrittenRecord> records;
  for (const auto& [request, time] : calls_) {
    const std::string line = request.method + " " + request.target;
    const bool fits = names_method ? line.starts_with(prefix)
                                   : !request.is_safe() && request.target.starts_with(prefix);
    if (!fits) continue;

    WrittenRecord& record = records.emplace_back("", line, request.body, time);
    if (!as_resources) continue;
    if (request.method == "PUT" || request.method == "DELETE") record.key = request.target;
    // Only a DELETE may look like a tombstone.
    if (record.value.empty()) record.value = request.method;
    if (request.method == "DELETE") record.value.clear();
  }
  return records;
}

}  // namespace faultline::harness
