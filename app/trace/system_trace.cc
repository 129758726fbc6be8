#include "app/trace/system_trace.h"

#include <re2/re2.h>

#include <algorithm>
#include <ranges>

#include "app/records/json.h"
#include "app/trace/request_rows.h"

namespace faultline::harness {
namespace {

// The index is a ClientRequest::Outcome.
constexpr std::string_view outcome_names[] = {"open", "confirmed", "refused"};

JsonValue json_or_text(const std::string& text) {
  JsonValue value = parse_json(text);
  return value.is_discarded() ? JsonValue(text) : value;
}

// Unlike a list of values, a subquery can be empty.
std::string subquery_of(const std::map<std::string, std::set<ClientRequest::Outcome>>& attempts,
                        ClientRequest::Outcome wanted) {
  using enum ClientRequest::Outcome;
  std::string list;
  for (const auto& [id, outcomes] : attempts) {
    // The refusal of a repetition says nothing about an earlier attempt.
    const ClientRequest::Outcome unconfirmed = outcomes.contains(open) ? open : refused;
    if ((outcomes.contains(confirmed) ? confirmed : unconfirmed) != wanted) continue;
    std::string escaped = id;
    RE2::GlobalReplace(&escaped, "'", "''");
    list += (list.empty() ? "select '" : " union all select '") + escaped + "' as id";
  }
  return list.empty() ? "(select '' as id limit 0)" : "(" + list + ")";
}

}  // namespace

bool SystemTrace::has_confirmed_request() const {
  const bool has_only_reads = std::ranges::all_of(requests, &ClientRequest::is_read);
  return std::ranges::any_of(requests, [&](const ClientRequest& one) {
    return one.outcome == ClientRequest::Outcome::confirmed && (has_only_reads || !one.is_read);
  });
}

std::set<std::string> SystemTrace::unserved_since(std::size_t first) const {
  std::set<std::string> served;
  std::set<std::string> shapes;
  for (const ClientRequest& one : requests | std::views::drop(first)) {
    if (one.outcome != ClientRequest::Outcome::open && one.http_status != 429)
      served.insert(shape_of(one.text, false));
  }
  for (const ClientRequest& one : requests | std::views::drop(first)) {
    if (!served.contains(shape_of(one.text, false))) shapes.insert(shape_of(one.text, false));
  }
  return shapes;
}

bool SystemTrace::has_violation() const {
  return std::ranges::any_of(checks,
                             [](const auto& one) { return !one.second.violations.empty(); });
}

std::string history_lines(const SystemTrace& trace) {
  std::string lines;
  for (const ClientRequest& one : trace.requests) {
    lines += plain_text_of({{"outcome", outcome_names[static_cast<std::size_t>(one.outcome)]},
                            {"client", one.client},
                            {"id", one.id},
                            {"request", one.text},
                            {"body", json_or_text(one.body)},
                            {"response", json_or_text(one.response)}});
    lines += '\n';
  }
  return lines;
}

std::optional<std::string> with_request_ids(std::string query, const SystemTrace& trace) {
  std::map<std::string, std::set<ClientRequest::Outcome>> attempts;
  for (const ClientRequest& one : trace.requests) {
    if (!one.id.empty() && !one.is_read) attempts[one.id].insert(one.outcome);
  }

  for (std::size_t index = 0; index < std::size(outcome_names); ++index) {
    const std::string placeholder = "{{" + std::string(outcome_names[index]) + "}}";
    const std::string list = subquery_of(attempts, static_cast<ClientRequest::Outcome>(index));
    for (std::size_t at = query.find(placeholder); at != std::string::npos;
         at = query.find(placeholder, at + list.size())) {
      if (attempts.empty() && trace.input_ended && trace.has_confirmed_request())
        return std::nullopt;
      query.replace(at, placeholder.size(), list);
    }
  }
  return query;
}

void add_printed_operation(SystemTrace& trace, const std::string& client, std::string_view line,
                           Time now) {
  const JsonValue event = line.starts_with('{') ? parse_json(line) : JsonValue();
  if (!event.is_object() || !event.contains("type") || !event.contains("value")) return;
  const std::string type = plain_text_of(event["type"]);
  if (type != "invoke" && type != "ok" && type != "fail" && type != "info") return;

  const std::string value = plain_text_of(event["value"]);
  const std::string function = plain_text_of(event.value("f", JsonValue("request")));
  const auto invoked = std::ranges::find_if(trace.requests, [&](const ClientRequest& one) {
    return !one.ended && one.client == client && one.text == function && one.id == value;
  });
  ClientRequest& request =
      type != "invoke" && invoked != trace.requests.end()
          ? *invoked
          : trace.requests.emplace_back(ClientRequest{
                .client = client, .text = function, .body = value, .id = value, .sent = now});
  if (type != "invoke") request.ended = now;
  if (type == "ok") request.outcome = ClientRequest::Outcome::confirmed;
  if (type == "fail") request.outcome = ClientRequest::Outcome::refused;
}

}  // namespace faultline::harness
