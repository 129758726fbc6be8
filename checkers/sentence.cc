#include "checkers/sentence.h"

#include <fmt/format.h>

#include <iterator>

#include "base/check.h"

namespace faultline::checkers {

Sentence::Sentence(std::string text) { add(std::move(text)); }
Sentence::Sentence(std::string_view text) : Sentence(std::string(text)) {}
Sentence::Sentence(const char* text) : Sentence(std::string(text)) {}
Sentence::Sentence(const Sentence& other) = default;
Sentence::Sentence(Sentence&& other) noexcept = default;
Sentence& Sentence::operator=(const Sentence& other) = default;
Sentence& Sentence::operator=(Sentence&& other) noexcept = default;
Sentence::~Sentence() = default;

void Sentence::add_named(Part part) { parts_.push_back(std::move(part)); }

void Sentence::add(std::string text) {
  if (text.empty()) return;
  auto* last = parts_.empty() ? nullptr : std::get_if<std::string>(&parts_.back());
  if (last == nullptr) {
    parts_.emplace_back(std::move(text));
  } else {
    *last += text;
  }
}

Sentence& Sentence::operator+=(const Sentence& more) {
  for (const Part& part : more.parts_) {
    if (const auto* text = std::get_if<std::string>(&part)) {
      add(*text);
    } else {
      parts_.push_back(part);
    }
  }
  return *this;
}

Sentence assemble(std::string_view pattern, std::span<const Sentence> arguments) {
  Sentence sentence;
  for (const Sentence& argument : arguments) {
    const std::size_t index = pattern.find("{}");
    ENSURE(index != std::string_view::npos);
    sentence += Sentence(pattern.substr(0, index));
    sentence += argument;
    pattern.remove_prefix(index + 2);
  }
  return sentence += Sentence(pattern);
}

namespace {

using Senders = std::map<std::int64_t, std::string>;

// Returns the sender whose block of values contains `value`, or nullptr if there is none.
const Senders::value_type* block_of(const Senders& senders, std::int64_t value) {
  const auto next = senders.upper_bound(value);
  if (next == senders.begin() || value - std::prev(next)->first >= values_per_sender)
    return nullptr;
  return &*std::prev(next);
}

}  // namespace

std::string Names::value(std::int64_t value) const {
  // The subtraction is unsigned, so a value below `first_text_value` wraps around and is out of
  // range.
  const std::uint64_t text =
      static_cast<std::uint64_t>(value) - static_cast<std::uint64_t>(first_text_value);
  if (text < texts.size()) return texts[text];
  if (const auto* known = block_of(senders, value))
    return fmt::format("{}#{}", known->second, value - known->first);
  return std::to_string(value);
}

std::string Names::sender(std::int64_t value) const {
  const auto* known = block_of(senders, value);
  return known == nullptr ? std::string() : known->second;
}

std::string Names::process(std::int32_t process) const {
  const auto name = processes.find(process);
  return name == processes.end() ? fmt::format("process {}", process) : name->second;
}

std::string Names::node(std::int32_t node) const {
  const auto name = nodes.find(node);
  return name == nodes.end() ? fmt::format("node {}", node) : name->second;
}

std::string Names::key(std::uint32_t key) const {
  if (key >= keys.size()) return fmt::format("key {}", key);
  if (keys[key].empty()) return "the object";
  // A number alone would look like a value.
  return keys[key].find_first_not_of("-0123456789") == std::string::npos ? "key " + keys[key]
                                                                         : keys[key];
}

std::string seconds_text(Time time) {
  const std::int64_t us = time.time_since_epoch().count() / 1000;
  const std::int64_t whole = us / 1000000;
  const std::int64_t rest = us % 1000000;
  return fmt::format("{}{}.{:06} s", us < 0 ? "-" : "", whole < 0 ? -whole : whole,
                     rest < 0 ? -rest : rest);
}

namespace {

struct PartText {
  const Names& names;

  std::string operator()(const std::string& text) const { return text; }
  std::string operator()(part::Value value) const { return names.value(value.value); }
  std::string operator()(part::Offset offset) const { return std::to_string(offset.offset); }
  std::string operator()(part::Operation operation) const {
    return fmt::format("op {}", operation.index);
  }
  std::string operator()(part::Process process) const { return names.process(process.process); }
  std::string operator()(part::Node node) const { return names.node(node.node); }
  std::string operator()(part::Key key) const { return names.key(key.key); }
  std::string operator()(part::Instant instant) const { return seconds_text(instant.at); }
  std::string operator()(part::Number number) const { return std::to_string(number.number); }
};

}  // namespace

std::string to_text(const Part& part, const Names& names) {
  return std::visit(PartText{names}, part);
}

std::string to_text(const Sentence& sentence, const Names& names) {
  std::string text;
  for (const Part& part : sentence.parts()) text += to_text(part, names);
  return text;
}

}  // namespace faultline::checkers
