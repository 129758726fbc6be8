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

bool says_it_exists(std::string_view error) {
  static const RE2 exists("(?i)already.?(exists|owned)|duplicate (key|entry)|^status 409",
                          RE2::Latin1);
  return RE2::PartialMatch({error.data(), error.size()}, exists);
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
  counted.channel = counted.channel.substr(0, counted.channel.find_first_of("/?"));
  if (server.protocol == "http") counted.channel.clear();
  counted.variant = std::exchange(counted.statement, text.substr(0, text.find(' ')));
  if (!counted.channel.empty())
    counted.statement = shape_of(counted.statement + " /" + counted.channel, false);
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
  if (request.is_key) own.is_key = true;
  if (request.kind == message) {
    own.has_messages = true;
    Sent& sent = sent_[name_of_channel(request.channel)];
    if (sent.refused_ahead > 0) {
      --sent.refused_ahead;
      error = sent.error;
    }
    if (error.empty() && has_changed_data) ++sent.accepted;
  }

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
  const ChannelName name =
      name_of_channel(request.is_key ? masked_key(request.channel) : request.channel);
  WriteAttempts& attempts = traffic_.writes[key];
  if (attempts.count == 0)
    attempts = {.channel = name, .statement = request.statement, .first = now_};
  if (attempts.channel != name) attempts.channel = family_of(name);

  ++attempts.count;
  if (error.empty()) ++attempts.accepted;
  if (says_it_exists(error)) ++attempts.conflicts;
  if (error.empty() && request.kind == CountedRequest::Kind::message) {
    sent_[name].attempts = &attempts;
    ++sent_[name].counted_attempts;
  }
  if (attempts.error.empty()) attempts.error = one_line(error, counted_text_bytes_max);
  attempts.last = now_;
  attempts.inputs.insert(inputs.begin(), inputs.end());
  if (attempts.accepted == 0 && attempts.words.size() < counted_names_max)
    attempts.words.merge(id_like_words(request.content.substr(0, counted_content_bytes_max)));
}

void TrafficCounter::add_response(std::span<const CountedRequest> parts,
                                  const WireResponse& response) {
  std::string error = response.text;
  if (response.is_error && response.data && says_it_exists(*response.data))
    error += " (already exists)";
  for (std::size_t index = 0; index < parts.size(); ++index) {
    const bool has_failed =
        response.is_error || std::ranges::count(response.failed_items, index) > 0;
    add(parts[index], has_failed ? error : "", response.has_changed_data);
  }
}

void TrafficCounter::refuse_sent(const std::string& name, std::size_t count,
                                 std::string_view error) {
  Sent& sent = sent_[name_of_channel(name)];
  const std::size_t added = std::min(count, sent.accepted);
  sent.accepted -= added;
  sent.refused_ahead += count - added;
  sent.error = one_line(error, counted_text_bytes_max);
  channel(name).written -= added;
  channel(name).refused += added;
  if (sent.attempts == nullptr) return;

  const std::size_t attempts = std::min({added, sent.counted_attempts, sent.attempts->accepted});
  sent.counted_attempts -= attempts;
  sent.attempts->accepted -= attempts;
  sent.attempts->error = sent.error;
}

void TrafficCounter::add_subscription(const std::string& name, Reception reception) {
  ChannelTraffic& own = channel(name);
  own.has_messages = true;
  if (reception == Reception::listening) own.has_notifications = true;
  own.reception = std::max(own.reception, reception);
}

void TrafficCounter::add_received(const std::string& name, const std::string& subscription,
                                  std::size_t count) {
  if (count == 0) return;
  add_subscription(subscription, Reception::served);
  add_subscription(name, Reception::served);
  channel(name).received += count;
  channel(name).has_notifications = channel(subscription).has_notifications;
  if (subscription != name) channel(name).subscription = name_of_channel(subscription).name;
}

void TrafficCounter::add_missing(const std::string& name) {
  add_subscription(name);
  channel(name).is_missing = true;
}

}  // namespace faultline::harness
