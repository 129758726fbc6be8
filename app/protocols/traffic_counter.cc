#include "app/protocols/traffic_counter.h"

#include <re2/re2.h>

#include "app/protocols/sql.h"
#include "app/trace/statement.h"

namespace faultline::harness {
namespace {

constexpr std::size_t counted_names_max = 5'000;
constexpr std::size_t counted_text_bytes_max = 200;
constexpr std::size_t counted_content_bytes_max = 4096;

std::string after_verb(const std::string& text) {
  const std::size_t blank = text.find(' ');
  return blank == std::string::npos ? "" : text.substr(blank + 1);
}

CountedRequest counted_statement(const std::string& text, const RequestKind& kind) {
  static const RE2 calls_function(R"((?i)^\s*select\s+(\*\s+from\s+)?([\w.]+)\s*\()");
  using enum CountedRequest::Kind;
  CountedRequest counted{.statement = shape_of(text, true),
                         .variant = statement_of({.kind = &kind, .text = text})};
  counted.channel = after_verb(counted.statement);
  if (kind.purpose == Purpose::write) return counted;

  std::string name;
  const bool is_call = RE2::PartialMatch(text, calls_function, nullptr, &name);
  counted.kind = is_call && name == counted.channel ? function : query;
  return counted;
}

CountedRequest counted_call(const std::string& text, const RequestKind& kind,
                            const ServerKind& server) {
  CountedRequest counted{.channel = after_verb(text), .statement = shape_of(text, false)};
  if (kind.purpose == Purpose::lookup) counted.kind = CountedRequest::Kind::query;
  if (&kind == &request_kinds::publish) counted.kind = CountedRequest::Kind::message;
  if (!is_http(kind)) return counted;

  // The path of a store begins with its bucket or its index. Any other path may be a secret.
  if (counted.channel.starts_with('/')) counted.channel.erase(0, 1);
  counted.channel = counted.channel.substr(0, counted.channel.find('/'));
  if (server.protocol == "http") counted.channel.clear();
  return counted;
}

}  // namespace

std::vector<CountedRequest> counted_parts_of(const WireRequest& request, const ServerKind& server) {
  const bool is_preparation = request.kind == nullptr && !request.prepared.empty();
  const RequestKind* kind = is_preparation ? kind_of_sql(request.prepared) : request.kind;
  if (kind == nullptr || (is_of_queue(*kind) && kind != &request_kinds::publish)) return {};
  // Nothing shows what a request of an unknown protocol does.
  if (kind == &request_kinds::tcp) return {{.kind = CountedRequest::Kind::query}};

  const std::string text =
      one_line(is_preparation ? request.prepared : request.text, counted_content_bytes_max);
  CountedRequest whole =
      is_sql(*kind) ? counted_statement(text, *kind) : counted_call(text, *kind, server);
  whole.is_preparation = is_preparation;

  std::vector<CountedRequest> parts;
  for (const auto& [content, target] : request.items) {
    CountedRequest& part = parts.emplace_back(whole);
    part.content = content;
    if (!target.empty()) part.channel = part.variant = target;
  }
  if (parts.empty()) parts.emplace_back(whole).content = request.text + " " + request.data;
  return parts;
}

ChannelName TrafficCounter::name_of_channel(const std::string& name) const {
  ChannelName own{server_, one_line(name, counted_text_bytes_max)};
  if (traffic_.channels.size() >= counted_names_max && !traffic_.channels.contains(own))
    own.name = "*";
  return own;
}

void TrafficCounter::add(const CountedRequest& request, std::string_view error,
                         bool has_changed_data) {
  using enum CountedRequest::Kind;
  if (request.is_preparation && error.empty()) return;

  ChannelTraffic& own = channel(request.channel);
  if (request.kind == message) own.has_messages = true;
  if (!error.empty()) {
    ++own.refused;
  } else if (request.kind == query || request.kind == function) {
    ++own.queries;
  } else if (has_changed_data) {
    ++own.written;
  }
  if (request.kind != query) add_attempt(request, error);
}

void TrafficCounter::add_attempt(const CountedRequest& request, std::string_view error) {
  const std::vector<std::size_t> inputs = ids_.distinct_in(request.content);
  // The input of a producer has ended before its start.
  const bool has_input_begun =
      input_.input.empty() ? input_.input_ended.has_value() : now_ >= input_.input.front().written;
  if (inputs.empty() && !has_input_begun) return;

  const std::string key = server_ + " " + request.statement + " " + request.variant;
  if (traffic_.writes.size() >= counted_names_max && !traffic_.writes.contains(key)) return;
  const ChannelName name = name_of_channel(request.channel);
  WriteAttempts& attempts = traffic_.writes[key];
  if (attempts.count == 0)
    attempts = {.channel = name, .statement = request.statement, .first = now_};
  if (attempts.channel != name) attempts.channel = family_of(name);

  ++attempts.count;
  if (error.empty()) ++attempts.accepted;
  if (attempts.error.empty()) attempts.error = one_line(error, counted_text_bytes_max);
  attempts.last = now_;
  attempts.inputs.insert(inputs.begin(), inputs.end());
  if (attempts.accepted == 0 && attempts.words.size() < counted_names_max)
    attempts.words.merge(id_like_words(request.content.substr(0, counted_content_bytes_max)));
}

void TrafficCounter::add_response(std::span<const CountedRequest> parts,
                                  const WireResponse& response) {
  for (std::size_t index = 0; index < parts.size(); ++index) {
    const bool has_failed =
        response.is_error || std::ranges::count(response.failed_items, index) > 0;
    add(parts[index], has_failed ? response.text : "", response.has_changed_data);
  }
}

void TrafficCounter::refuse_all(std::string_view prefix, std::string_view error) {
  const auto is_meant = [&](const ChannelName& one) {
    return one.server == server_ && one.name.starts_with(prefix);
  };
  for (auto& [name, own] : traffic_.channels) {
    if (is_meant(name)) own.refused += std::exchange(own.written, 0);
  }
  for (auto& [key, attempts] : traffic_.writes) {
    if (!is_meant(attempts.channel)) continue;
    attempts.accepted = 0;
    attempts.error = one_line(error, counted_text_bytes_max);
  }
}

void TrafficCounter::add_subscription(const std::string& name, Reception reception) {
  ChannelTraffic& own = channel(name);
  own.has_messages = true;
  own.reception = std::max(own.reception, reception);
}

void TrafficCounter::add_received(const std::string& name, const std::string& subscription,
                                  std::size_t count) {
  if (count == 0) return;
  add_subscription(subscription, Reception::served);
  add_subscription(name, Reception::served);
  channel(name).received += count;
  if (subscription != name) channel(name).subscription = name_of_channel(subscription).name;
}

void TrafficCounter::add_missing(const std::string& name) {
  add_subscription(name);
  channel(name).is_missing = true;
}

}  // namespace faultline::harness
