#include "checkers/library/lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/check.h"
#include "base/names/printable.h"

namespace faultline::checkers::library {
namespace {

// A longer time is as good as none, and sums of such times cannot overflow.
constexpr Duration stated_time_max = 365 * 24h;

constexpr auto kinds_of_lines =
    std::to_array<std::pair<std::string_view, Event::Kind>>({{"close", Event::Kind::close},
                                                             {"assigned", Event::Kind::assigned},
                                                             {"revoked", Event::Kind::revoked},
                                                             {"lost", Event::Kind::lost},
                                                             {"records", Event::Kind::records},
                                                             {"broken", Event::Kind::broken}});

// Findings quote these texts, so none may move a terminal's cursor or fill a page.
std::string quotable_text(const nlohmann::json& string) {
  constexpr std::size_t bytes_max = 1000;
  return printable(truncated_name(string.get_ref<const std::string&>(), bytes_max));
}

}  // namespace

/// The members of one line. One that is null counts as absent.
class LineReader::Members {
 public:
  explicit Members(const nlohmann::json& object) : object_(object) {}

  bool has(const char* name) const { return !member(name).is_null(); }

  Result<std::string> text(const char* name) const {
    if (!member(name).is_string()) return expected(name, "a string");
    return quotable_text(member(name));
  }
  Result<std::string> optional_text(const char* name) const {
    return has(name) ? text(name) : std::string();
  }

  Result<std::vector<std::string>> texts(const char* name) const {
    const nlohmann::json& list = member(name);
    const auto is_string = [](const nlohmann::json& item) { return item.is_string(); };
    if (!list.is_array() || !std::all_of(list.begin(), list.end(), is_string))
      return expected(name, "a list of strings");
    std::vector<std::string> all;
    for (const nlohmann::json& item : list) all.push_back(quotable_text(item));
    return all;
  }

  Result<std::int64_t> id() const {
    if (!member("id").is_number_integer()) return expected("id", "an integer");
    return member("id").get<std::int64_t>();
  }

  Result<Duration> milliseconds(const char* name) const {
    if (!member(name).is_number_unsigned()) return expected(name, "an integer of at least 0");
    const auto count =
        std::min<std::uint64_t>(member(name).get<std::uint64_t>(), stated_time_max / 1ms);
    return Duration(1ms * static_cast<std::int64_t>(count));
  }

  Result<bool> flag(const char* name, bool if_absent) const {
    if (!has(name)) return if_absent;
    if (!member(name).is_boolean()) return expected(name, "true or false");
    return member(name).get<bool>();
  }

  Result<std::string> settings() const {
    const nlohmann::json& all = member("settings");
    if (!all.is_null() && !all.is_object()) return expected("settings", "an object");
    std::string words;
    for (const auto& [key, value] : all.items()) {
      if (value.is_structured()) return expected("settings", "only strings, numbers and booleans");
      words += fmt::format("{}{}={}", words.empty() ? "" : ", ", printable(key),
                           value.is_string() ? quotable_text(value) : value.dump());
    }
    return words;
  }

 private:
  static Error expected(std::string_view name, std::string_view what) {
    return {Errc::malformed, fmt::format("expected {} in \"{}\"", what, name)};
  }

  const nlohmann::json& member(const char* name) const {
    static const nlohmann::json absent;
    const auto found = object_.find(name);
    return found == object_.end() ? absent : *found;
  }

  const nlohmann::json& object_;
};

Result<bool> LineReader::read(std::size_t process, Time at, std::string_view line) {
  ENSURE(process < history_.processes.size());
  if (!line.starts_with('{') || !line.contains("\"type\"")) return false;
  const auto object = nlohmann::json::parse(line, nullptr, /*allow_exceptions=*/false);
  if (!object.is_object()) return Error(Errc::malformed, "expected one JSON object");

  const Members members(object);
  if (!members.has("type")) return false;
  const std::string type = TRY(members.text("type"));
  const auto* const other =
      std::ranges::find_if(kinds_of_lines, [&](const auto& known) { return known.first == type; });
  if (type == "open") {
    TRY(read_open(process, at, members));
  } else if (type == "invoke") {
    TRY(read_invoke(process, at, members));
  } else if (type == "ok" || type == "fail") {
    TRY(read_end(process, at, members, type == "fail"));
  } else if (other != kinds_of_lines.end()) {
    TRY(read_event(process, at, members, other->second));
  } else {
    return Error(Errc::malformed,
                 "expected open, close, invoke, ok, fail, assigned, revoked, lost, records or "
                 "broken in \"type\"");
  }
  return true;
}

Result<std::size_t> LineReader::client_in(std::size_t process, const Members& line) const {
  const auto found = clients_.find({process, TRY(line.text("client"))});
  if (found == clients_.end()) return Error(Errc::malformed, "its client was not opened");
  return found->second;
}

Result<> LineReader::read_open(std::size_t process, Time at, const Members& line) {
  Client client{.process = process, .opened = at};
  client.name = TRY(line.text("client"));
  client.library = TRY(line.optional_text("library"));
  client.settings = TRY(line.settings());
  client.backoff = TRY(line.milliseconds("backoff_ms"));
  client.recovers = TRY(line.milliseconds("recovers_ms"));
  if (!clients_.try_emplace({process, client.name}, history_.clients.size()).second)
    return Error(Errc::malformed, "the process has had a client of this name before");
  history_.clients.push_back(std::move(client));
  return {};
}

Result<> LineReader::read_invoke(std::size_t process, Time at, const Members& line) {
  Call call{.began = at};
  call.client = TRY(client_in(process, line));
  call.function = TRY(line.text("f"));
  if (line.has("timeout_ms")) call.timeout = TRY(line.milliseconds("timeout_ms"));
  if (line.has("declares")) call.declared = TRY(line.texts("declares"));
  call.order = TRY(line.optional_text("order"));
  call.needs_cluster = TRY(line.flag("progress", false));
  const std::int64_t id = TRY(line.id());
  if (!calls_.try_emplace({process, id}, history_.calls.size()).second)
    return Error(Errc::malformed, "the process has had a call with this id before");
  history_.events.push_back({Event::Kind::invoke, at, call.client, history_.calls.size()});
  history_.calls.push_back(std::move(call));
  return {};
}

Result<> LineReader::read_end(std::size_t process, Time at, const Members& line, bool has_failed) {
  const auto found = calls_.find({process, TRY(line.id())});
  if (found == calls_.end()) return Error(Errc::malformed, "no call with its id was invoked");
  std::vector<std::string> error;
  if (has_failed) error = TRY(line.texts("error"));
  if (has_failed && error.empty()) return Error(Errc::malformed, "expected a type in \"error\"");
  std::string text = TRY(line.optional_text("text"));
  const bool may_have_progressed = TRY(line.flag("progress", true));

  Call& call = history_.calls[found->second];
  history_.events.push_back({Event::Kind::end, at, call.client, found->second});
  if (call.ended) return {};
  call.ended = at;
  call.error = std::move(error);
  call.error_text = std::move(text);
  call.has_progressed = call.needs_cluster && !has_failed && may_have_progressed;
  return {};
}

Result<> LineReader::read_event(std::size_t process, Time at, const Members& line,
                                Event::Kind kind) {
  Event event{.kind = kind, .at = at};
  event.client = TRY(client_in(process, line));
  if (kind == Event::Kind::broken) {
    event.promise = TRY(line.text("promise"));
    event.text = TRY(line.optional_text("text"));
  } else if (kind != Event::Kind::close) {
    event.partitions = TRY(line.texts("partitions"));
  }

  std::optional<Time>& closed = history_.clients[event.client].closed;
  if (kind == Event::Kind::close && !closed) closed = at;
  history_.events.push_back(std::move(event));
  return {};
}

}  // namespace faultline::checkers::library
