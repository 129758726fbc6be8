#include "app/records/input.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>
#include <sstream>
#include "app/model/applications.h"
#include "app/records/input_line.h"
#include "harness/campaign/files.h"

namespace faultline::harness {
namespace {

constexpr std::size_t generated_keys = 8;
constexpr std::int64_t default_records = 120;
constexpr std::int64_t default_records_with_checks = 40;  // Each passes several services.
constexpr std::int64_t default_commands = 30;  // Each command starts a process in every run.
constexpr std::size_t input_bytes_max = 16 << 20;
constexpr std::size_t template_ids_max = 10'000;
constexpr std::size_t first_numeric_id = 7'100'000;

bool has_placeholder(std::string_view text) {
  const auto is_there = [&](std::string_view word) {
    return text.find(word) != std::string_view::npos;
  };
  return is_there("{{id}}") || is_there("{{uuid}}") || is_there("{{number}}");
}

class InputMaker {
 public:
  explicit InputMaker(const Scenario& scenario) : scenario_(scenario) {}

  Result<ScenarioInput> make() && {
    for (const Program* program : applications_of(scenario_)) {
      channels_ = fed_channels(scenario_, *program);
      keys_ = static_cast<std::size_t>(program->keys);
      const bool states_input =
          !program->input.empty() || !program->input_template.empty() || program->records;
      if (channels_.empty() && states_input && !program->reads.empty())
        return Error(Errc::invalid_argument, program->name +
                                                 " gets its input from another application, or "
                                                 "shares it. State the input in the first one");

      input_.of_application.emplace_back();
      if (!channels_.empty())
        TRY(program->input.empty() ? generate(*program) : read_file(*program));
    }
    return std::move(input_);
  }

 private:
  Result<> generate(const Program& program) {
    const auto is_command = [this](const IoChannel& item) {
      return item.kind != IoChannel::Kind::http && !takes_messages(scenario_, item);
    };
    const bool has_only_commands = std::ranges::all_of(channels_, is_command);
    const std::int64_t usual =
        has_checks(scenario_) ? default_records_with_checks : default_records;
    const auto count = static_cast<std::size_t>(
        program.records.value_or(has_only_commands ? default_commands : usual));

    for (std::size_t index = 0; index < count; ++index) {
      for (const IoChannel& item : channels_) {
        // A command without a placeholder is a script, which runs once.
        if (is_command(item) && !has_placeholder(item.item) &&
            item.item.find("{{key}}") == std::string::npos && index > 0)
          continue;

        client::ProducerRecord record;
        record.topic = item.item;
        if (!program.input_template.empty()) record = TRY(read_template(program, item.item));
        if (program.input_template.empty() && !is_command(item))
          record.value = plain_value(item, index, count);
        if (!record.key && !record.partition)
          record.key = Slice::copy_of(fmt::format("key-{}", index % generated_keys));
        TRY(add(std::move(record)));
      }
    }
    return {};
  }

  // All numbers have the same width, so that no value is a substring of another value.
  Slice plain_value(const IoChannel& item, std::size_t index, std::size_t count) {
    if (!item.is_topic()) return Slice::copy_of(std::string(R"({"id": "{{id}}"})"));

    const bool is_only_topic = channels_.size() == 1 && index == next_number_;
    const std::string value = fmt::format("{}-{:0{}}", is_only_topic ? "record" : item.item, index,
                                          std::to_string(count - 1).size());
    input_.ids->add_generated(next_number_, value);
    return Slice::copy_of(value);
  }

  // Placeholders are filled in before parsing, because an unquoted {{number}} is not valid JSON.
  // Placeholders inside base64 appear only after decoding, so add() fills those in.
  Result<client::ProducerRecord> read_template(const Program& program, const std::string& item) {
    Result<client::ProducerRecord> record =
        parse_input_line(TRY(filled(program.input_template)), {item});
    if (!record) return Error(Errc::invalid_argument, "--input-template: " + record.error().detail);
    if (has_checks(scenario_)) return record;
    if (has_placeholder(item + program.input_template + content_of(*record))) return record;
    return Error(
        Errc::invalid_argument,
        "--input-template: put {{id}}, {{uuid}} or {{number}} into it, so that the records differ");
  }

  Result<> read_file(const Program& program) {
    const std::string text =
        TRY(load_text_in(program.test_folder(), program.input, input_bytes_max + 1));
    if (text.size() > input_bytes_max)
      return Error(Errc::invalid_argument, program.input + ": the input may have 16 MiB at most");

    const std::size_t first = next_number_;
    std::vector<std::string> items;
    for (const IoChannel& channel : channels_) items.push_back(channel.item);
    std::vector<std::string> contents;
    std::istringstream lines(text);
    std::size_t line_number = 0;
    for (std::string line; std::getline(lines, line);) {
      ++line_number;
      if (line.ends_with('\r')) line.pop_back();
      if (line.empty()) continue;

      const Result<client::ProducerRecord> record = parse_input_line(line, items);
      const Result<> added = record ? add(*record, false) : record.error();
      if (!added)
        return Error(Errc::invalid_argument,
                     fmt::format("{}:{}: {}", program.input, line_number, added.error().detail));
      contents.push_back(content_of(*record));
    }

    if (contents.empty())
      return Error(Errc::invalid_argument, program.input + ": the file has no record");
    input_.ids->add_unique_words(first, contents);
    return {};
  }

  static std::string content_of(const client::ProducerRecord& record) {
    std::string content =
        fmt::format("{} {}", client::text_of(record.value), client::text_of(record.key));
    for (const auto& [name, value] : record.headers)
      content += fmt::format(" {}", client::text_of(value));
    return content;
  }

  Result<> add(client::ProducerRecord record, bool is_template = true) {
    std::vector<std::optional<Slice>*> parts{&record.value, &record.key};
    for (auto& [name, value] : record.headers) parts.push_back(&value);
    for (std::optional<Slice>* part : parts) {
      if (is_template && *part)
        *part = Slice::copy_of(TRY(filled(std::string(client::text_of(*part)))));
    }

    std::vector<InputRecord>& records = input_.of_application.back();
    const IoChannel& channel = *std::ranges::find(channels_, record.topic, &IoChannel::item);
    if (channel.is_topic()) {
      const std::int64_t partitions = topics_.at(record.topic);
      if (record.partition >= partitions)
        return Error(Errc::invalid_argument,
                     fmt::format(R"("partition": the topic has {}; see --partitions)", partitions));
      if (!record.partition && !record.key)
        record.partition = static_cast<std::int32_t>(std::ssize(records) % partitions);
    }

    std::string text = TRY(filled(channel.text));
    if (text.empty()) text = client::text_of(record.value);
    input_.ids->keys[next_number_] = record.key ? std::string(client::text_of(record.key))
                                                : std::to_string(record.partition.value_or(0));
    if (!record.key) input_.ids->keyless.insert(next_number_);
    records.push_back({next_number_++, channel, std::move(record), std::move(text)});
    return {};
  }

  // Replaces the placeholders with the next input's ids. The replacement for "{{id}}" has the same
  // length as the placeholder, so length prefixes in binary records stay valid.
  Result<std::string> filled(std::string text) {
    if (text.find("{{") == std::string::npos) return text;
    if (next_number_ >= template_ids_max && has_placeholder(text))
      return Error(Errc::invalid_argument, "--records: a template gives 10,000 at most");

    // Two records in a row share their key, so that their requests overlap.
    const std::size_t key = next_number_ / 2 % keys_;
    const std::size_t other =
        (key + 1 + next_number_ % std::max<std::size_t>(keys_ - 1, 1)) % keys_;
    RE2::GlobalReplace(&text, RE2::QuoteMeta("{{key}}"), std::to_string(key + 1));
    RE2::GlobalReplace(&text, RE2::QuoteMeta("{{other_key}}"), std::to_string(other + 1));

    const std::pair<std::string_view, std::string> ids[] = {
        {"{{id}}", fmt::format("id{:04}", next_number_)},
        {"{{uuid}}", fmt::format("fa171e00-0000-4000-8000-{:012}", next_number_)},
        {"{{number}}", std::to_string(first_numeric_id + next_number_)}};
    for (const auto& [placeholder, id] : ids) {
      for (std::size_t at = text.find(placeholder); at != std::string::npos;
           at = text.find(placeholder, at)) {
        text.replace(at, placeholder.size(), id);
        input_.ids->add_generated(next_number_, id);
      }
    }
    return text;
  }

  const Scenario& scenario_;
  const std::map<std::string, std::int64_t> topics_ = cluster().topics_in(scenario_);
  // The entries in the current application's `reads` that get their input from the harness.
  Channels channels_;
  std::size_t keys_ = 1;
  std::size_t next_number_ = 0;
  ScenarioInput input_;
};

}  // namespace

Result<ScenarioInput> input_of(const Scenario& scenario) { return InputMaker(scenario).make(); }

}  // namespace faultline::harness
