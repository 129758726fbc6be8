#include "runtime/asio/trace_line.h"

#include <array>
#include <chrono>
#include <cstdio>

#include "base/names/printable.h"

namespace faultline {
namespace {

constexpr std::size_t text_bytes_max = 800;

std::string_view name_of(TraceLevel level) {
  switch (level) {
    case TraceLevel::debug: return "debug";
    case TraceLevel::info: return "info";
    case TraceLevel::notice: return "notice";
    case TraceLevel::warning: return "warning";
    case TraceLevel::error: return "error";
  }
  return "unknown";
}

// Appends `text`, in quotes unless it is a single word. An event stays on one line, and stays
// text, whatever a client has put into a name.
void append_text(std::string& line, std::string_view text) {
  const auto plain = [](char c) {
    return c > ' ' && c < '\x7f' && c != '"' && c != '\\' && c != '=';
  };
  bool word = true;
  for (const char c : text) word = word && plain(c);
  if (word) {
    line += text;
    return;
  }

  line.append("\"").append(printable_in_quotes(text)).append("\"");
}

void append_json_text(std::string& line, std::string_view text) {
  std::string quoted = "\"";
  for (const char c : well_formed(text)) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (c == '\n') {
      quoted += "\\u000a";
    } else {
      quoted += c;
    }
  }
  line.append(printable_json(quoted)).append("\"");
}

std::string time_stamp(WallTime time) {
  using namespace std::chrono;
  const auto since_epoch = time.time_since_epoch();
  const auto day = floor<days>(since_epoch);
  const year_month_day date{sys_days(day)};
  const hh_mm_ss clock(floor<microseconds>(since_epoch - day));
  std::array<char, sizeof("-9223372036854775808-12-31T23:59:59.999999Z")> stamp{};
  std::snprintf(stamp.data(), stamp.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%06dZ",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(clock.hours().count()),
                static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()),
                static_cast<int>(clock.subseconds().count()));
  return stamp.data();
}

std::string json_head(WallTime time, const TracePoint& point) {
  const std::size_t dot = point.name.find('.');
  std::string head = R"({"time":")" + time_stamp(time) + R"(","level":")";
  head.append(name_of(point.level)).append(R"(","component":")").append(point.name.substr(0, dot));
  return head.append(R"(","event":")").append(point.name.substr(dot + 1)).append("\"");
}

}  // namespace

std::string trace_line(TraceFormat format, WallTime time, const TracePoint& point,
                       std::span<const TraceField> fields) {
  const bool is_json = format == TraceFormat::json;
  std::string line = is_json ? json_head(time, point)
                             : time_stamp(time)
                                   .append(" ")
                                   .append(name_of(point.level))
                                   .append(" ")
                                   .append(point.name);
  for (const TraceField& field : fields) {
    line.append(is_json ? ",\"" : " ").append(field.key).append(is_json ? "\":" : "=");
    if (field.text.empty()) {
      line += std::to_string(field.number);
    } else {
      (is_json ? append_json_text : append_text)(line, truncated_name(field.text, text_bytes_max));
    }
  }
  return line.append(is_json ? "}\n" : "\n");
}

}  // namespace faultline
