// Tests the data behind the report's look-up of records, and behind the texts of long messages.
#include "reports/html/details/record_trails.h"

#include <rapidcheck.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "catch2.h"
#include "reports/html/details/trails_json.h"
#include "reports/html/diagram_json.h"
#include "reports/html/report.h"

namespace faultline::reports {
namespace {

using StepKind = RecordStep::Kind;

// Three replicas of a log whose leader acknowledges at once, and whose elections are unclean.
struct TrailModel {
  void change(StepKind kind, std::size_t node, std::size_t from) {
    LogChange made{now += 1ms,
                   kind,
                   std::to_string(node),
                   "t-0",
                   static_cast<std::int64_t>(from),
                   std::ssize(logs[node])};
    for (std::int64_t offset = made.from; offset < made.until; ++offset)
      made.records.push_back(
          {offset, std::to_string(logs[node][static_cast<std::size_t>(offset)])});
    changes.push_back(made);
  }

  void send(bool is_answered) {
    const checkers::LogRecord record{partition, checkers::no_offset, std::ssize(answered)};
    const checkers::OperationId id = recorder.invoke_send(1, now += 1ms, std::span(&record, 1));
    const std::array offsets{is_answered ? std::ssize(logs[leader]) : checkers::no_offset};
    logs[leader].push_back(record.value);
    change(StepKind::appended, leader, logs[leader].size() - 1);
    recorder.complete_send(id, now += 1ms,
                           is_answered ? checkers::Outcome::ok : checkers::Outcome::indefinite,
                           offsets);
    answered.push_back(is_answered);
  }

  void follow(std::size_t node) {
    const auto common = static_cast<std::size_t>(
        std::ranges::mismatch(logs[node], logs[leader]).in1 - logs[node].begin());
    change(StepKind::truncated, node, common);
    logs[node] = logs[leader];
    change(StepKind::copied, node, common);
  }

  void read_finally() {
    std::vector<checkers::LogRecord> records;
    for (const std::int64_t value : logs[leader])
      records.push_back({partition, std::ssize(records), value});
    const checkers::OperationId id = recorder.invoke_poll(2, now += 1ms, true);
    recorder.set_exact_end(id, partition, std::ssize(records));
    recorder.complete_poll(id, now += 1ms, checkers::Outcome::ok, records);
  }

  RecordTrails trails(const TrailOptions& options = {}) const {
    return record_trails(recorder.history(), changes, options);
  }

  checkers::HistoryRecorder recorder;
  checkers::PartitionIndex partition = recorder.partition(std::string("t-0"));
  std::array<std::vector<std::int64_t>, 3> logs;
  std::size_t leader = 0;
  std::vector<LogChange> changes;
  std::vector<bool> answered;  // By value.
  Time now{};
};

TEST_CASE("trails: a record is lost exactly if it was acknowledged and the last leader lacks it") {
  CHECK(rc::check([](const std::vector<std::uint8_t>& moves, bool sees_replicas) {
    TrailModel model;
    for (const std::size_t move : moves) {
      if (move % 4 < 2) model.send(move % 3 != 0);
      if (move % 4 == 2) model.follow(move % 3);
      if (move % 4 == 3) model.leader = move % 3;
    }
    model.read_finally();
    if (!sees_replicas) model.changes.clear();

    const RecordTrails records = model.trails();
    RC_ASSERT(records.trails.size() == model.answered.size());
    for (const RecordTrail& trail : records.trails) {
      const std::int64_t value = std::stoll(trail.value);
      const bool survives = std::ranges::contains(model.logs[model.leader], value);
      const bool was_answered = model.answered[static_cast<std::size_t>(value)];
      RC_ASSERT((fate_of(trail.steps) == RecordFate::kept) == survives);
      RC_ASSERT((fate_of(trail.steps) == RecordFate::lost) == (was_answered && !survives));

      std::set<std::string> holders;
      for (const RecordStep& step : trail.steps) {
        if (step.kind == StepKind::appended || step.kind == StepKind::copied)
          holders.insert(records.texts[step.who]);
        if (step.kind == StepKind::truncated) holders.erase(records.texts[step.who]);
      }
      for (std::size_t node = 0; sees_replicas && node < model.logs.size(); ++node)
        RC_ASSERT(holders.contains(std::to_string(node)) ==
                  std::ranges::contains(model.logs[node], value));
    }
  }));
}

TEST_CASE("trails: neither retention nor a copy that was not seen counts as a loss") {
  TrailModel model;
  model.send(true);
  SECTION("retention") {
    model.change(StepKind::deleted, 0, 0);
    CHECK(fate_of(model.trails().trails.at(0).steps) == RecordFate::deleted);
  }
  SECTION("a power loss") {
    model.change(StepKind::forgotten, 0, 0);
    CHECK(fate_of(model.trails().trails.at(0).steps) == RecordFate::lost);
  }
  SECTION("a power loss, after a copy that was not seen") {
    model.logs[1] = model.logs[0];
    model.change(StepKind::unseen, 1, 0);
    model.change(StepKind::forgotten, 0, 0);
    CHECK(fate_of(model.trails().trails.at(0).steps) == RecordFate::unread);
    CHECK(model.trails().unseen == 1);
  }
}

TEST_CASE("trails: of too many records, the page has those near the finding, and counts all") {
  TrailModel model;
  for (int i = 0; i < 100; ++i) model.send(true);
  model.read_finally();
  const std::array witness{70U};
  const Diagram diagram{.end = model.now,
                        .subject = "t-0",
                        .log = {.offsets = {70}},
                        .records = model.trails({.witness = witness, .most = 20})};
  CHECK(diagram.records.trails.size() == 20);

  const std::string text = trails_json(diagram, {}, 500);
  const auto json = nlohmann::json::parse(text);
  CHECK(text.size() < 600);
  CHECK(json["total"] == 100);
  CHECK(json["kept"] == json["rows"].size());
  CHECK(json["rows"][0][1][0] == "70");
}

TEST_CASE("trails: they get only the room that the rest of the report leaves") {
  Diagram diagram;
  diagram.records.trails.assign(30, {.value = std::string(100'000, 'v')});
  for (std::size_t i = 0; i < diagram.records.trails.size(); ++i)
    diagram.records.trails[i].steps.resize(i);
  const std::size_t size = render_report({.details = std::string(3'500'000, 'd')}, diagram).size();
  CHECK(size > 4'600'000);
  CHECK(size < 5'000'000);
}

TEST_CASE("long texts: each is whole or counts its missing bytes, and a rare kind is whole") {
  Diagram diagram;
  for (int i = 0; i < 60; ++i) {
    std::string text;
    while (text.size() < 10'000) text += "größe=" + std::to_string(i) + (i % 2 == 0 ? ", " : "");
    diagram.messages.push_back(
        {"a", "b", Time(1ms * i), {}, {.kind = i == 59 ? "Metadata" : "Fetch", .text = text}});
  }
  const auto list = nlohmann::json::parse(diagram_json(diagram, {}))["messages"];
  REQUIRE(list["items"].size() == 60);
  for (const auto& item : list["items"]) {
    const std::string& text = diagram.messages.at(item["id"].get<std::size_t>()).content.text;
    std::string head = item["text"].get<std::string>();
    head.resize(head.size() - std::string_view("…").size());
    if (item.contains("rest")) {
      CHECK(head + list["rests"][item["rest"].get<std::size_t>()].get<std::string>() == text);
    } else {
      CHECK(head.size() + item["missing"].get<std::size_t>() == text.size());
    }
  }
  CHECK(list["items"][58].contains("missing"));
  CHECK(list["items"][59].contains("rest"));
}

}  // namespace
}  // namespace faultline::reports
