#include "checkers/clients/share_lines.h"

#include <fmt/format.h>

#include "checkers/formats/convert/to_log.h"

namespace faultline::checkers {

static void map_outcome(const JsonFields& json, const char* name, Outcome& outcome) {
  json.choice(name, outcome, {"ok", "fail", ""});
}

static void list_fields(const JsonFields& json, ShareAck& it) {
  json("offset", it.offset)
      .choice("type", it.type, {"gap", "accept", "release", "reject", "renew"});
}

static void list_fields(const JsonFields& json, ShareDelivery& it) {
  json("offset", it.offset)("count", it.count)("value", it.value);
}

static void list_fields(const JsonFields& json, SharePart& it) {
  json("partition", it.partition)("acks", it.acks);
  map_outcome(json, "ack_outcome", it.ack_outcome);
  json("ack_error", it.ack_error)("fetch_error", it.fetch_error)("delivered", it.delivered);
}

static void list_fields(const JsonFields& json, ShareRequest& it) {
  json("sent", it.sent)("ended", it.ended)("process", it.process)("member", it.member);
  json("broker", it.broker)("session_epoch", it.session_epoch)("fetches", it.fetches);
  map_outcome(json("record_limit", it.record_limit), "outcome", it.outcome);
  json("error", it.error)("parts", it.parts);
}

static void list_fields(const JsonFields& json, ShareMemberEvent& it) {
  json("at", it.at)("process", it.process)
      .choice("kind", it.kind, {"crashed", "paused", "resumed"});
}

static void list_fields(const JsonFields& json, ShareProgress& it) {
  json("sent", it.sent)("ended", it.ended)("partition", it.partition);
  json("start_offset", it.start_offset)("lag", it.lag);
}

static void list_fields(const JsonFields& json, ShareReset& it) {
  json("sent", it.sent)("ended", it.ended)("partition", it.partition)("offset", it.offset);
  map_outcome(json, "outcome", it.outcome);
}

static void list_fields(const JsonFields& json, ShareDeadLetter& it) {
  json("read_at", it.read_at)("partition", it.partition)("offset", it.offset);
  json("count", it.count)("value", it.value);
}

static void list_fields(const JsonFields& json, LeaderView& it) {
  json("from", it.ended)("until", it.sent)("partition", it.partition)("broker", it.broker);
  json("leader", it.leader)("epoch", it.epoch);
}

static void list_fields(const JsonFields& json, ShareSubscription& it) {
  json("partition", it.partition)("from", it.from)("may_lose_records", it.may_lose_records);
}

static void list_fields(const JsonFields& json, ShareGroupHistory& it) {
  json("name", it.name)("partitions", it.partitions)("lock_duration", it.lock_duration);
  json("delivery_limit", it.delivery_limit)("read_committed", it.read_committed);
  json("promises_dead_letters", it.promises_dead_letters)("request_linger", it.request_linger);
  json("drained_at", it.drained_at)("has_all_dead_letters", it.has_all_dead_letters);
}

void list_fields(const JsonFields& json, ShareHistory& history) {
  json("groups", history.groups)("view_lag", history.view_lag);
  json("timer_percent", history.timer_percent);
}

std::vector<EventLine> share_lines(const ShareHistory& history, HistoryJson& json) {
  std::vector<EventLine> lines;
  std::string of_group;
  const auto add = [&](std::string_view f, Time at, const std::string& value) {
    lines.push_back({at, fmt::format(R"({{"process":"{}","type":"info","f":"{}",{}"value":{}}})",
                                     formats::share_process, f, of_group, value)});
  };

  for (const LeaderView& one : history.views) add("leader", one.ended, json.write(one));
  for (const ShareGroupHistory& group : history.groups) {
    of_group = fmt::format(R"("group":{},)", &group - history.groups.data());
    for (const auto& one : group.requests) add("request", one.sent, json.write(one));
    for (const auto& one : group.member_events) add("member", one.at, json.write(one));
    for (const auto& one : group.progress) add("progress", one.ended, json.write(one));
    for (const auto& one : group.resets) add("reset", one.sent, json.write(one));
    for (const auto& one : group.dead_letters) add("dead-letter", one.read_at, json.write(one));
  }
  return lines;
}

static std::string read_share_request(const formats::Value& value, HistoryJson& json,
                                      std::vector<ShareRequest>& requests) {
  const Time last = requests.empty() ? Time::min() : requests.back().sent;
  ShareRequest& request = requests.emplace_back();
  if (std::string problem = json.read(value, request); !problem.empty()) return problem;
  if (request.sent < last) return "this request was sent before the previous one of its group";
  if (request.ended.value_or(request.sent) < request.sent) return R"("ended" is before "sent")";

  for (const SharePart& part : request.parts) {
    const bool has_result = !part.delivered.empty() || part.ack_outcome == Outcome::ok;
    if (has_result && (request.outcome != Outcome::ok || !request.ended))
      return R"(a request with a result needs "ended" and "outcome":"ok")";
  }
  return {};
}

static std::string read_share_line(const formats::Event& event, HistoryJson& json,
                                   ShareHistory& history) {
  if (event.f == "leader") return json.read(event.value, history.views.emplace_back());
  const formats::Value index = event.fields.find("group");
  if (!index.is_integer() || index.integer() < 0 || index.integer() >= std::ssize(history.groups))
    return R"("group" must be an index into the "groups" of "shares" in the first line)";

  ShareGroupHistory& group = history.groups[static_cast<std::size_t>(index.integer())];
  if (event.f == "request") return read_share_request(event.value, json, group.requests);
  if (event.f == "member") return json.read(event.value, group.member_events.emplace_back());
  if (event.f == "progress") return json.read(event.value, group.progress.emplace_back());
  if (event.f == "reset") return json.read(event.value, group.resets.emplace_back());
  if (event.f == "dead-letter") return json.read(event.value, group.dead_letters.emplace_back());
  return R"("f" must be request, member, progress, reset, dead-letter or leader)";
}

Result<> add_share_line(const formats::Event& event, const formats::EventReader& reader,
                        HistoryJson& json, ShareHistory& history) {
  const std::string problem = read_share_line(event, json, history);
  return problem.empty() ? Result<>() : reader.error(event.value, problem);
}

}  // namespace faultline::checkers
