#include "harness/programs/history/printed_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <ranges>

namespace faultline::harness::programs {
namespace {

constexpr std::size_t history_bytes_max = 256 << 20;
constexpr std::size_t value_bytes_shown = 200;
constexpr std::array reading_functions{"read",  "get",  "contains", "fetch",  "dequeue",
                                       "drain", "poll", "pop",      "assign", "subscribe"};
constexpr std::array log_functions{"send", "poll", "txn", "assign", "subscribe"};

std::string shortened_text(std::string_view text) {
  return std::string(text.substr(0, value_bytes_shown)) +
         (text.size() > value_bytes_shown ? " ..." : "");
}

std::string shown(const nlohmann::json& value) { return shortened_text(value.dump(-1, ' ', true)); }

}  // namespace

bool PrintedHistory::take(const ProgramNode& node, sim::process::Output output,
                          std::string_view line, bool is_final) {
  const auto has = [&](std::string_view word) { return line.find(word) != std::string_view::npos; };
  if (!has("\"type\"") || !has("\"f\"")) return false;

  const auto refuse = [&](std::string_view why) {
    if (mistake_.empty())
      mistake_ = fmt::format("{} printed {}: {}", node.name(), shortened_text(line), why);
    return true;
  };
  if (output != sim::process::Output::standard)
    return refuse("an event belongs on the standard output");

  // A line can be nested so deeply that copying or printing it would overflow the stack.
  const auto is_shallow = [](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    return depth < 32;
  };
  nlohmann::json event = nlohmann::json::parse(line, is_shallow, false);
  if (!event.is_object()) return refuse("expected one JSON object on the line, of less than 1 MiB");
  const nlohmann::json type = event["type"];
  if (type != "invoke" && type != "ok" && type != "fail" && type != "info")
    return refuse("the type must be invoke, ok, fail or info");
  if (!event["f"].is_string()) return refuse("expected the name of the operation in \"f\"");
  if (history_bytes_ > history_bytes_max) return refuse("the history is larger than 256 MiB");

  const Process fresh{std::ssize(processes_), &node.last_start()};
  Process& process =
      processes_.try_emplace({node.name(), node.starts(), event["process"].dump()}, fresh)
          .first->second;
  // Each process must alternate between invocations and completions.
  if ((type == "invoke") == process.operation.has_value())
    return refuse(type == "invoke" ? "its process has another operation under way"
                                   : "its process has invoked nothing");

  const Time now = run_.since_begin(run_.world.now());
  const std::string function = event["f"];
  const std::string value = event["value"].is_null() ? "" : " " + shown(event["value"]);
  std::vector<reports::Operation>& operations = run_.result.operations;
  checkers::ObjectHistory& history =
      has_log_ && std::ranges::count(log_functions, function) > 0 ? log_history_ : history_;
  event["op"] = process.operation.value_or(operations.size());
  if (type == "invoke") {
    process.operation = operations.size();
    history.operations.push_back(static_cast<std::uint32_t>(operations.size()));
    operations.push_back({.lane = node.name(),
                          .begin = now,
                          .end = now,
                          .text = function + value,
                          .outcome = checkers::Outcome::indefinite,
                          .writes = std::ranges::count(reading_functions, function) == 0,
                          .final_read = is_final});
  } else {
    reports::Operation& operation = operations[*std::exchange(process.operation, std::nullopt)];
    if (type == "ok") successful_.insert(node.name());
    operation.end = now;
    operation.gist = operation.text;
    if (type != "info")
      operation.outcome = type == "ok" ? checkers::Outcome::ok : checkers::Outcome::fail;
    if (!value.empty() && operation.text != function + value) operation.text += " ->" + value;
    if (event.contains("error")) operation.text += ": " + shown(event["error"]);
  }

  event["process"] = process.number;
  event["time"] = (now - Time{}).count();
  if (is_final) event["final?"] = true;
  for (const char* own : {"index", "object"}) event.erase(own);
  history.events.push_back({now, event.dump(-1, ' ', true)});
  history_bytes_ += history.events.back().json.size();
  return true;
}

std::vector<const reports::Operation*> PrintedHistory::writes_since(Time time) const {
  std::vector<const reports::Operation*> writes;
  for (const reports::Operation& operation : run_.result.operations | std::views::reverse) {
    if (operation.begin < run_.since_begin(time)) break;
    if (operation.writes) writes.push_back(&operation);
  }
  std::ranges::reverse(writes);
  return writes;
}

bool PrintedHistory::is_waiting(const ProgramNode& node) const {
  return std::ranges::any_of(processes_ | std::views::values, [&](const Process& process) {
    return process.operation && process.start->node == node.name() && !process.start->ended;
  });
}

void PrintedHistory::end_unfinished() {
  for (const Process& process : processes_ | std::views::values) {
    if (!process.operation) continue;
    run_.result.operations[*process.operation].end =
        run_.since_begin(process.start->ended.value_or(run_.world.now()));
  }
}

void PrintedHistory::run_checkers(const NodeNames& names) {
  const auto report_vacuous = [this](const std::string& why) {
    run_.report({.anomaly = std::string(checkers::anomaly::vacuous), .sentence = why});
  };
  if (!mistake_.empty()) return report_vacuous(mistake_);
  if (run_.result.operations.empty()) return report_vacuous("no client has printed an operation");
  if (names.size() == 1 && has_log_ && !history_.events.empty())
    return report_vacuous("the checker of logs does not know " + history_.events.front().json);

  for (const std::string& name : names) {
    const checkers::ObjectHistory& history =
        name == checkers::printed_log_checker ? log_history_ : history_;
    if (history.events.empty())
      return report_vacuous("no client has printed an operation for the checker " + name);
    run_.result.objects.emplace_back(history).model = name;
  }
  run_.check_history();
  const checkers::Verdict& verdict = run_.result.log;
  run_.result.metrics.push_back({"operations", "operations", run_.result.operations.size()});
  const auto acknowledged_in = [&](const checkers::ObjectHistory& history) {
    return static_cast<std::uint64_t>(std::ranges::count_if(history.operations, [&](auto index) {
      const reports::Operation& one = run_.result.operations[index];
      return one.writes && one.outcome == checkers::Outcome::ok;
    }));
  };
  // A client prints each write a second time for the checker of logs.
  run_.result.metrics.push_back(
      {"acknowledged", "acknowledged writes",
       names.size() == 1 ? verdict.vacuity.acknowledged
                         : std::max(acknowledged_in(history_), acknowledged_in(log_history_))});

  if (verdict.outcome == checkers::Verdict::Outcome::unknown) return report_vacuous(verdict.reason);

  if (verdict.vacuity.acknowledged == 0) report_vacuous("no write of a client has succeeded");
}

}  // namespace faultline::harness::programs
