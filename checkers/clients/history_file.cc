#include "checkers/clients/history_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/sort.h"
#include "checkers/clients/session_lines.h"
#include "checkers/clients/share_lines.h"
#include "checkers/formats/convert/to_log.h"
#include "checkers/formats/history_jsonl.h"
#include "checkers/formats/write/write_value.h"

namespace faultline::checkers {

/// An entry of LogHistory::topic_partitions.
struct PartitionOfTopic {
  PartitionIndex partition{};
  std::string topic{};
  std::int32_t index = 0;
};

static void list_fields(const JsonFields& json, PartitionOfTopic& it) {
  json("partition", it.partition)("topic", it.topic)("index", it.index);
}

// Only the partitions of a topic that was made again need an entry: it ties them together.
static std::vector<PartitionOfTopic> recreated_partitions(const LogHistory& history) {
  std::map<TopicPartition, int> lives;
  for (const auto& [id, partition] : history.topic_partitions) ++lives[partition];
  std::vector<PartitionOfTopic> recreated;
  for (const auto& [id, partition] : history.topic_partitions) {
    if (lives[partition] > 1) recreated.push_back({id, partition.topic, partition.partition});
  }
  return recreated;
}

static void list_fields(const JsonFields& json, FaultClaim& it) {
  json("fault", it.fault)("targets_at_once", it.targets_at_once);
}

static void list_fields(const JsonFields& json, RetentionPolicy& it) {
  json("partition", it.partition)("log_start", it.log_start)("deleted_below", it.deleted_below);
  json("retention", it.retention)("retention_bytes", it.retention_bytes)("compact", it.compact);
  json("min_compaction_lag", it.min_compaction_lag)("delete_retention", it.delete_retention);
  json("resets_to_start", it.resets_to_start)("after_final_read", it.after_final_read);
}

static void list_fields(const JsonFields& json, LinearizabilityRules& it) {
  json("fill_holes", it.fill_holes)("duplicates_allowed", it.duplicates_allowed);
  json("atomic_batches", it.atomic_batches);
}

static void list_fields(const JsonFields& json, RealTimeRules& it) {
  json("appends_only", it.appends_only);
}

static void list_fields(const JsonFields& json, ResetToEnd& it) {
  json("group", it.group)("process", it.process)("partition", it.partition);
  json("from", it.from)("to", it.to)("at", it.at);
}

static void list_fields(const JsonFields& json, LogPromises& it) {
  json("idempotent_processes", it.idempotent_processes)("retention", it.retention);
  json("claims", it.claims)("require_final_reads", it.require_final_reads);
  json("final_polls_are_whole", it.final_polls_are_whole)("key_order", it.key_order);
  json("indefinite_in_order", it.indefinite_in_order)("rewinds_on_abort", it.rewinds_on_abort);
  json("recency", it.recency_bound)("writes", it.write_bound)("produce_p99", it.produce_p99);
  json("ownership", it.ownership_bound)("exactly_once", it.exactly_once_groups);
  json("at_least_once", it.at_least_once_groups)("at_most_once", it.at_most_once_groups);
  json("member_epochs", it.member_epoch_groups)("polls_take_turns", it.polls_take_turns);
  json.choice("dependencies", it.dependencies, {"", "reads", "writes"});
  json("linearizable", it.linearizable)("real_time", it.real_time);
  json("has_all_commits", it.has_all_commits)("generations_restart", it.generations_restart);
  json("read_uncommitted_processes", it.read_uncommitted_processes);
  json("offsets_retention", it.offsets_retention)("producer_expiration", it.producer_expiration);
  json("resets", it.resets)("unfenced_processes", it.unfenced_processes);
  json("forbids_exhaustion", it.forbids_exhaustion);
}

static void list_fields(const JsonFields& json, MeasureBound& it) {
  std::vector<std::string_view> measures;
  for (const auto& [measure, name] : names_of(Measure())) measures.push_back(name);
  json("label", it.label).choice("measure", it.measure, measures, 1);
  json("at_most", it.most, 0, MeasureSample::endless)("at_least", it.least, 0, INT64_MAX / 2);
  json("share", it.share.numerator)("share_of", it.share.denominator);
  json("from", it.from)("until", it.until)("workload_end", it.workload_end);
  json("partitions", it.partitions)("observers", it.observers);
}

static void list_fields(const JsonFields& json, PropertyCommand& it) {
  json("name", it.name)("command", it.words)("directory", it.directory)("timeout", it.timeout);
}

static void list_fields(const JsonFields& json, Guarantees& it) {
  json("tolerated", it.tolerated)("log", it.log)("bounds", it.bounds)("properties", it.commands);
  json("waived", it.waived)("incomplete", it.incomplete);
}

static void list_fields(const JsonFields& json, ObjectHistory& it) {
  json("model", it.model)("initial", it.initial);
}

void write_history_file(const RunHistory& history, const formats::TextSink& sink) {
  HistoryJson json(history.log);
  std::string objects;
  std::vector<EventLine> lines;
  for (std::size_t index = 0; index < history.objects.size(); ++index) {
    objects += (index == 0 ? "" : ",") + json.write(history.objects[index]);
    for (const EventLine& event : history.objects[index].events) {
      const std::string_view members(event.json.data(), event.json.size() - 1);
      lines.push_back({event.at, fmt::format(R"({},"object":{}}})", members, index)});
    }
  }

  std::string header = R"(,"guarantees":)" + json.write(history.guarantees);
  if (!objects.empty()) header += R"(,"objects":[)" + objects + "]";
  // `convert` and `check --model` know only one object, and look for its start here.
  if (history.objects.size() == 1 && !history.objects.front().initial.empty() &&
      history.objects.front().initial.find_first_not_of("0123456789") == std::string::npos)
    header += R"(,"initial":)" + history.objects.front().initial;
  if (const auto recreated = recreated_partitions(history.log); !recreated.empty())
    header += R"(,"recreated":)" + json.write(recreated);
  if (history.sessions != nullptr) {
    header += R"(,"zookeeper":)" + json.write(*history.sessions);
    std::ranges::move(session_lines(*history.sessions, json), std::back_inserter(lines));
  }
  if (!history.log.shares.groups.empty()) {
    header += R"(,"shares":)" + json.write(history.log.shares);
    std::ranges::move(share_lines(history.log.shares, json), std::back_inserter(lines));
  }

  formats::write_history(history.log, sink, header);
  stable_sort_by(lines, &EventLine::at);
  for (const EventLine& line : lines) sink(line.json + "\n");
}

std::string history_file_text(const RunHistory& history) {
  std::string text;
  write_history_file(history, [&](std::string_view piece) { text += piece; });
  return text;
}

bool states_guarantees(std::string_view beginning) {
  formats::TextInput input(beginning, "");
  const auto reader = formats::make_reader(formats::Format::jsonl, input);
  formats::Event event;
  static_cast<void>(reader->next(event));  // The header is read even if the first event is wrong.
  return reader->header().contains("guarantees");
}

class HistoryFileReader::Parts {
 public:
  Result<> add(const formats::Event& event, const formats::EventReader& reader) {
    if (++line_ == 2) TRY(read_header(reader));
    if (file_.guarantees.log) {
      TRY(log_->add(event, reader));
      if (!formats::is_share_line(event)) return {};
      return add_share_line(event, reader, json_, shares_);
    }

    constexpr std::int64_t time_max = INT64_MAX / 8;
    if (!event.time || *event.time < 0 || *event.time > time_max)
      return reader.error(R"("time" must be the nanoseconds since the start of the workload)");
    const Time now{Duration(*event.time)};
    if (event.fields.find("process").text() == "nemesis") return add_fault(event, reader, now);
    if (now < std::exchange(last_time_, now))
      return reader.error("this event is earlier than the one before it");
    if (sessions_ && !event.fields.contains("object")) return sessions_->add(event, reader);
    return add_to_object(event, reader, now);
  }

  Result<HistoryFile> take(const formats::EventReader& reader) {
    if (line_ == 1) TRY(read_header(reader));
    if (line_ > 1 && file_.guarantees.log) file_.log = std::move(*log_).take();
    file_.log.shares = std::move(shares_);
    for (const PartitionOfTopic& one : recreated_)
      file_.log.topic_partitions[one.partition] = {one.topic, one.index};
    if (sessions_) sessions_->finish();
    return std::move(file_);
  }

 private:
  Result<> read_header(const formats::EventReader& reader) {
    const formats::Value header = reader.header();
    // The log's converter numbers the partitions in the same way.
    for (const formats::Value& name : header.find("partitions").items()) {
      if (!file_.log.find_partition(name.text())) file_.log.partitions.emplace_back(name.text());
    }
    for (const formats::Value& pair : header.find("clients").items()) {
      if (const auto parts = pair.items(); parts.size() == 2 && parts[0].is_integer())
        file_.log.names.processes[static_cast<std::int32_t>(parts[0].integer())] = parts[1].text();
    }

    const auto read = [&](std::string_view key, auto& value) -> Result<> {
      const std::string problem = json_.read(header.find(key), value);
      if (problem.empty()) return {};
      return reader.error(fmt::format("in \"{}\" of the first line: {}", key, problem));
    };
    TRY(read("guarantees", file_.guarantees));
    TRY(read("objects", file_.objects));
    TRY(read("zookeeper", file_.sessions));
    TRY(read("shares", shares_));
    TRY(read("recreated", recreated_));
    if (file_.sessions) sessions_.emplace(*file_.sessions, json_);

    for (const MeasureBound& bound : file_.guarantees.bounds) {
      if (bound.share.numerator == 0 || bound.share.numerator > bound.share.denominator)
        return reader.error(
            R"(a bound of the first line needs a "share" from 1 to its "share_of")");
    }
    const auto is_empty = [](const PropertyCommand& command) { return command.words.empty(); };
    if (std::ranges::any_of(file_.guarantees.commands, is_empty))
      return reader.error(R"(a property of the first line has no "command")");
    if (file_.guarantees.log && (file_.sessions || !file_.objects.empty()))
      return reader.error("the first line has a log beside objects or sessions");
    if (std::ranges::any_of(shares_.groups, [](const auto& one) { return one.delivery_limit < 1; }))
      return reader.error(
          R"(a share group of the first line needs a "delivery_limit" of 1 or more)");
    if (!file_.guarantees.log && !shares_.groups.empty())
      return reader.error(R"(the first line has "shares", so its "guarantees" need a "log")");
    return {};
  }

  Result<> add_fault(const formats::Event& event, const formats::EventReader& reader, Time now) {
    FaultInterval fault{std::string(event.f), std::string(event.value.find("target").text()), now};
    const formats::Value end = event.value.find("end");
    if (!end.is_integer() || end.integer() < event.time)
      return reader.error(event.value, R"("value" of a fault must be {"target":...,"end":...})");
    fault.end = Time(Duration(end.integer()));
    file_.log.faults.push_back(std::move(fault));
    return {};
  }

  Result<> add_to_object(const formats::Event& event, const formats::EventReader& reader,
                         Time now) {
    const formats::Value index = event.fields.find("object");
    if (!index.is_integer() || index.integer() < 0 || index.integer() >= std::ssize(file_.objects))
      return reader.error(index, R"("object" must be an index into "objects" of the first line)");
    ObjectHistory& object = file_.objects[static_cast<std::size_t>(index.integer())];

    std::vector<formats::Value> members;
    for (std::size_t i = 0; i < event.fields.items().size(); i += 2) {
      const auto member = event.fields.items().subspan(i, 2);
      if (member[0].text() != "object") members.insert(members.end(), member.begin(), member.end());
    }
    object.events.push_back({now, "", line_});
    append_json(formats::Value::items(members, formats::Kind::map), object.events.back().json);

    if (event.type != formats::EventType::invoke) return {};
    const formats::Value number = event.fields.find("op");
    object.operations.push_back(static_cast<std::uint32_t>(
        number.is_integer() ? number.integer() : std::ssize(object.operations)));
    return {};
  }

  HistoryFile file_;
  HistoryJson json_{file_.log};
  std::unique_ptr<formats::LogConverter> log_ = formats::make_log_converter();
  std::optional<coordination::SessionReader> sessions_;
  ShareHistory shares_;
  std::vector<PartitionOfTopic> recreated_;
  std::uint64_t line_ = 1;
  Time last_time_{};
};

HistoryFileReader::HistoryFileReader() : parts_(std::make_unique<Parts>()) {}
HistoryFileReader::~HistoryFileReader() = default;

Result<> HistoryFileReader::add(const formats::Event& event, const formats::EventReader& reader) {
  return parts_->add(event, reader);
}

Result<HistoryFile> HistoryFileReader::take(const formats::EventReader& reader) && {
  return parts_->take(reader);
}

Result<HistoryFile> read_history_file(std::string_view text, std::string_view file_name) {
  formats::TextInput input(text, std::string(file_name));
  const auto reader = formats::make_reader(formats::Format::jsonl, input);
  HistoryFileReader file;
  formats::Event event;
  while (TRY(reader->next(event))) TRY(file.add(event, *reader));
  return std::move(file).take(*reader);
}

}  // namespace faultline::checkers
