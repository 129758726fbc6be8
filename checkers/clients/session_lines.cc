#include "checkers/clients/session_lines.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "checkers/formats/write/write_value.h"

namespace faultline::coordination {

using checkers::HistoryJson;

namespace {

constexpr Zxid zxid_max = std::numeric_limits<Zxid>::max() - 1;
constexpr std::string_view transaction_function = "transaction";
constexpr std::string_view guarded_function = "guarded-write";
constexpr std::string_view expired_function = "expired";
constexpr std::string_view event_function = "event";

void map_event_type(const JsonFields& json, const char* name, EventType& type) {
  json.choice(name, type, {"created", "deleted", "data-changed", "children-changed"}, 1);
}

// What an invocation says of its step.
struct RequestValue {
  std::string path{};
  std::vector<Change> changes{};
  bool closes = false;
};

void list_fields(const JsonFields& json, RequestValue& it) {
  json("path", it.path)("changes", it.changes)("closes", it.closes);
}

}  // namespace

static void list_fields(const JsonFields& json, Change& it) {
  map_event_type(json, "type", it.type);
  json("path", it.path)("data", it.data)("owner", it.owner)("public", it.is_public);
  json("prefix", it.is_prefix)("expires", it.expires);
}

static void list_fields(const JsonFields& json, Step& it) {
  json.choice("kind", it.kind,
              {"connected", "event", "read", "listed", "numbered", "restored", "closed", ""});
  if (it.kind == Step::Kind::event) map_event_type(json, "event", it.event);
  json("zxid", it.zxid, -1, zxid_max)("path", it.path)("mzxid", it.mzxid)("data", it.data);
  json("children", it.children)("session_id", it.session)("error", it.error);
  json.choice("watch", it.watch, {"", "data", "exists", "children", "persistent", "recursive"});
}

static void list_fields(const JsonFields& json, Transaction& it) {
  json("zxid", it.zxid, 0, zxid_max)("changes", it.changes)("ends_session", it.ended);
  json("expiry", it.is_expiry);
}

static void list_fields(const JsonFields& json, GuardedWrite& it) {
  json("client", it.client)("lock", it.lock)("acquired", it.acquired)("zxid", it.zxid);
}

static void list_fields(const JsonFields& json, SessionHistory& it) {
  json("client", it.client)("id", it.id)("timeout", it.timeout);
}

void list_fields(const JsonFields& json, History& history) {
  json("sessions", history.sessions)("true_clocks", history.has_true_clocks);
  json("has_transactions", history.has_transactions)("has_requests", history.has_requests);
  json("clock_lag", history.clock_lag);
}

std::vector<checkers::EventLine> session_lines(const History& history, HistoryJson& json) {
  std::vector<checkers::EventLine> lines;
  const auto add = [&](Time at, const std::string& who, std::string_view type, std::string_view f,
                       const std::string& value) {
    std::string text =
        fmt::format(R"({{"time":{},{},"type":"{}","f":)", (at - Time{}).count(), who, type);
    formats::append_json_text(f, text);
    lines.push_back({at, text + R"(,"value":)" + value + "}"});
  };

  for (const Transaction& one : history.transactions)
    add(one.at, R"("process":"servers")", "info", transaction_function, json.write(one));
  for (std::size_t index = 0; index < history.sessions.size(); ++index) {
    const SessionHistory& session = history.sessions[index];
    const std::string of_session = fmt::format(R"("session":{})", index);
    std::size_t requests = 0;
    const auto add_step = [&](const Step& step, bool is_answered) {
      std::string who =
          (step.operation ? fmt::format(R"("op":{},)", *step.operation) : "") + of_session;
      if (step.kind == Step::Kind::event)
        return add(step.at, who, "ok", event_function, json.write(step));
      who += fmt::format(R"(,"request":{})", requests++);
      add(step.sent, who, "invoke", step.request,
          json.write(RequestValue{step.path, step.changes, step.kind == Step::Kind::closed}));
      add(step.at, who, is_answered ? "ok" : "info", step.request,
          is_answered ? json.write(step) : "{}");
    };

    for (const Step& step : session.steps) add_step(step, true);
    for (const Step& step : session.unanswered) add_step(step, false);
    if (session.expired_at) add(*session.expired_at, of_session, "info", expired_function, "{}");
  }
  for (const GuardedWrite& one : history.guarded_writes)
    add(one.at, fmt::format(R"("op":{})", one.operation), "ok", guarded_function, json.write(one));
  return lines;
}

Result<> SessionReader::add(const formats::Event& event, const formats::EventReader& reader) {
  const Time now{Duration(event.time.value_or(0))};
  std::optional<std::uint32_t> operation;
  if (!json_.read(event.fields.find("op"), operation).empty())
    return reader.error(R"("op" must be the number of an operation)");

  std::string problem;
  const formats::Value session = event.fields.find("session");
  if (event.f == transaction_function) {
    const Zxid last = history_.transactions.empty() ? 0 : history_.transactions.back().zxid;
    Transaction& transaction = history_.transactions.emplace_back(Transaction{.at = now});
    problem = json_.read(event.value, transaction);
    if (problem.empty() && transaction.zxid <= last)
      problem = "the zxids of transactions must rise";
  } else if (event.f == guarded_function) {
    history_.guarded_writes.push_back({.operation = operation.value_or(0), .at = now});
    problem = json_.read(event.value, history_.guarded_writes.back());
  } else if (session.is_integer() && session.integer() >= 0 &&
             session.integer() < std::ssize(history_.sessions)) {
    problem = add_to_session(event, static_cast<std::size_t>(session.integer()),
                             {.operation = operation, .sent = now, .at = now});
  } else {
    problem = R"(expected "object" or "session", with an index into that list of the header)";
  }
  return problem.empty() ? Result<>() : reader.error(event.value, problem);
}

std::string SessionReader::add_to_session(const formats::Event& event, std::size_t index,
                                          Step step) {
  SessionHistory& session = history_.sessions[index];
  if (event.f == expired_function) {
    session.expired_at = step.at;
    return {};
  }

  if (event.f != event_function) {
    const formats::Value number = event.fields.find("request");
    if (!number.is_integer()) return R"("request" must be an integer)";
    const std::pair key(index, number.integer());
    if (event.type == formats::EventType::invoke) {
      RequestValue request;
      const std::string problem = json_.read(event.value, request);
      step.request = event.f;
      step.path = request.path;
      step.changes = request.changes;
      if (request.closes) step.kind = Step::Kind::closed;
      return open_.emplace(key, std::move(step)).second ? problem
                                                        : "this request is under way already";
    }

    const auto request = open_.extract(key);
    if (request.empty()) return "this completes a request that is not under way";
    request.mapped().at = step.at;
    step = request.mapped();
    if (event.type == formats::EventType::info) session.unanswered.push_back(step);
    if (event.type != formats::EventType::ok) return {};
  }

  std::string problem = json_.read(event.value, step);
  if (step.mzxid.value_or(0) < 0) problem = R"("mzxid" must not be negative)";
  if (!step.error.empty()) step.changes.clear();
  sort_range(step.children);
  session.steps.push_back(std::move(step));
  return problem;
}

void SessionReader::finish() {
  for (auto& [key, step] : std::exchange(open_, {}))
    history_.sessions[key.first].unanswered.push_back(std::move(step));
}

}  // namespace faultline::coordination
