#include "checkers/clients/json_mapping.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/formats/write/write_value.h"

namespace faultline::checkers {

JsonMapping::Place JsonMapping::enter(std::string_view name) {
  Place place{value_, text_.size()};
  if (is_reading_) {
    names_.push_back(name);
    value_ = value_.find(name);
  } else {
    separate();
    text_.append("\"").append(name).append("\":");
  }
  place.value_at = text_.size();
  return place;
}

void JsonMapping::leave(const Place& place, bool is_optional) {
  value_ = place.object;
  const std::string_view text = std::string_view(text_).substr(place.value_at);
  const bool is_zero = text == "0" || text == "false" || text == "[]" || text == "\"\"";
  if (is_optional ? text.empty() : is_zero) text_.resize(place.name_at);
}

void JsonMapping::separate() {
  if (text_.back() != '{' && text_.back() != '[') text_ += ',';
}

// A missing value is always accepted.
void JsonMapping::expect(bool holds, std::string_view what) {
  if (!holds && !value_.is_nil() && problem_.empty())
    problem_ = fmt::format("\"{}\" must be {}", names_.empty() ? "value" : names_.back(), what);
}

std::size_t JsonMapping::open_object() {
  if (is_reading_) expect(value_.is_map(), "an object");
  if (!is_reading_) text_ += '{';
  return names_.size();
}

void JsonMapping::close_object(std::size_t first_name) {
  if (!is_reading_) return text_.push_back('}');
  const auto known = std::span(names_).subspan(first_name);
  for (std::size_t i = 0; i < value_.items().size() && problem_.empty(); i += 2) {
    const std::string_view name = value_.items()[i].text();
    if (std::ranges::count(known, name) == 0)
      problem_ = fmt::format("unknown key \"{}\"; there are {}", name, fmt::join(known, ", "));
  }
  names_.resize(first_name);
}

std::size_t JsonMapping::choose(std::string_view name, std::size_t index,
                                const std::vector<std::string_view>& names) {
  std::string text(is_reading_ ? "" : names.at(index));
  (*this)(name, text);
  const auto found = std::ranges::find(names, text);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  if (problem_.empty())
    problem_ = fmt::format(R"("{}" must be one of "{}")", name, fmt::join(names, R"(", ")"));
  return 0;
}

std::int64_t JsonMapping::carry_number(std::int64_t number, std::int64_t low, std::int64_t high) {
  if (!is_reading_) {
    text_ += std::to_string(number);
    return number;
  }
  if (value_.is_integer() && value_.integer() >= low && value_.integer() <= high)
    return value_.integer();
  if (!value_.is_nil()) expect(false, fmt::format("an integer from {} to {}", low, high));
  return 0;
}

JsonMapping& JsonMapping::operator()(std::string_view name, std::int64_t& member, std::int64_t low,
                                     std::int64_t high) {
  const Place place = enter(name);
  const std::int64_t number = carry_number(member, low, high);
  if (is_reading_) member = number;
  leave(place, false);
  return *this;
}

void JsonMapping::carry(bool& value) {
  if (!is_reading_) {
    text_ += value ? "true" : "false";
    return;
  }
  expect(value_.kind() == formats::Kind::boolean, "true or false");
  value = value_.is_true();
}

void JsonMapping::carry(std::string& value) {
  if (!is_reading_) return formats::append_json_text(value, text_);
  expect(value_.is_name(), "a string");
  value = value_.text();
}

// The checkers add a few times to each other, which must not overflow. The limit is 36 years.
void JsonMapping::carry(Duration& value) {
  constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max() / 8;
  const Duration read(carry_number(std::clamp(value.count(), -most, most), -most, most));
  if (is_reading_) value = read;
}

void JsonMapping::carry(Time& value) {
  Duration since_start = value.time_since_epoch();
  carry(since_start);
  if (is_reading_) value = Time(since_start);
}

void JsonMapping::carry(PartitionIndex& value) {
  if (!is_reading_) return formats::append_json_text(log_.partition_name(value), text_);
  const std::optional<PartitionIndex> found = log_.find_partition(value_.text());
  if (found) value = *found;
  if (!found && problem_.empty())
    problem_ = fmt::format("the history has no partition \"{}\"", value_.text());
}

}  // namespace faultline::checkers
