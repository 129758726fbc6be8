#include "harness/systems/kafka/programs/input/input.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/campaign/files.h"

namespace faultline::harness {
namespace {

constexpr std::int64_t generated_keys = 8;
constexpr std::size_t input_bytes_max = 16 << 20;
constexpr std::size_t line_bytes_max = 900'000;  // a broker takes batches of a mebibyte

std::optional<Slice> bytes_of(const nlohmann::ordered_json& value) {
  if (value.is_null()) return std::nullopt;
  return Slice::copy_of(value.is_string() ? value.get<std::string>() : value.dump());
}

// The numbers have one width, so that no value is a part of another one.
std::vector<client::ProducerRecord> generated_input(const Program& program) {
  std::vector<client::ProducerRecord> records;
  const std::size_t width = std::to_string(program.records - 1).size();
  for (std::int64_t i = 0; i < program.records; ++i) {
    for (const std::string& topic : program.reads) {
      client::ProducerRecord& record = records.emplace_back();
      record.topic = topic;
      record.key = Slice::copy_of(fmt::format("key-{}", i % generated_keys));
      record.value = Slice::copy_of(fmt::format("{}-{:0{}}", program.reads.size() == 1 ? "record" : topic, i, width));
    }
  }
  return records;
}

}  // namespace

Result<client::ProducerRecord> parse_input_line(std::string_view line, const std::vector<std::string>& topics) {
  using Json = nlohmann::ordered_json;
  if (line.size() > line_bytes_max) return Error(Errc::invalid_argument, "the line is too long for a record");
  client::ProducerRecord record;
  record.topic = topics.front();
  record.value = Slice::copy_of(std::string(line));
  constexpr int depth_max = 100;  // the library writes values by recursion
  const Json json = Json::parse(line, [](int depth, auto, Json&) { return depth < depth_max; }, false);
  const auto is_of_record = [](const std::string& name) {
    return name == "value" || name == "key" || name == "headers" || name == "topic" || name == "partition" || name == "timestamp";
  };
  if (!json.is_object() || !json.contains("value")) return record;
  for (const auto& member : json.items()) {
    if (!is_of_record(member.key())) return record;  // the user's own data, which happens to have a "value"
  }
  record.value = bytes_of(json["value"]);
  if (json.contains("key")) record.key = bytes_of(json["key"]);
  if (json.contains("headers")) {
    if (!json["headers"].is_object()) return Error(Errc::invalid_argument, R"("headers": expected an object such as {"a": "b"})");
    for (const auto& header : json["headers"].items()) record.headers.push_back({header.key(), bytes_of(header.value())});
  }
  if (json.contains("topic")) record.topic = json["topic"].is_string() ? json["topic"].get<std::string>() : "";
  if (std::ranges::count(topics, record.topic) == 0)
    return Error(Errc::invalid_argument, fmt::format(R"("topic": the program reads only {})", fmt::join(topics, ", ")));
  for (const char* name : {"partition", "timestamp"}) {
    if (json.contains(name) && !(json[name].is_number_unsigned() && json[name].get<std::uint64_t>() <= INT64_MAX))
      return Error(Errc::invalid_argument, fmt::format(R"("{}": expected a whole number that is not negative)", name));
  }
  if (json.contains("partition")) record.partition = std::min<std::int64_t>(json["partition"].get<std::int64_t>(), INT32_MAX);
  if (json.contains("timestamp")) record.timestamp_ms = json["timestamp"].get<std::int64_t>();
  return record;
}

Result<std::vector<client::ProducerRecord>> input_of(const Scenario& scenario, const Program& program) {
  if (program.input.empty()) return generated_input(program);
  const std::string text = TRY(load_text_in(program.directory, program.input, input_bytes_max + 1));
  if (text.size() > input_bytes_max) return Error(Errc::invalid_argument, program.input + ": the input may have 16 MiB at most");
  std::vector<client::ProducerRecord> records;
  std::istringstream lines(text);
  std::int32_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    const auto wrong = [&](const std::string& what) {
      return Error(Errc::invalid_argument, fmt::format("{}:{}: {}", program.input, number, what));
    };
    ++number;
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty()) continue;
    Result<client::ProducerRecord> record = parse_input_line(line, program.reads);
    if (!record) return wrong(record.error().detail);
    const std::int64_t partitions = std::ranges::find(spec_of(scenario).topics, record->topic, &Topic::name)->partitions.low;
    if (record->partition >= partitions) return wrong(fmt::format(R"("partition": the topic has {})", partitions));
    if (!record->partition && !record->key) record->partition = static_cast<std::int32_t>(std::ssize(records) % partitions);
    records.push_back(*std::move(record));
  }
  if (records.empty()) return Error(Errc::invalid_argument, program.input + ": the file has no record");
  return records;
}

}  // namespace faultline::harness
