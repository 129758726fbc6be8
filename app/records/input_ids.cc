#include "app/records/input_ids.h"

#include <algorithm>
#include <cctype>
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t id_bytes_min = 3;
constexpr std::size_t input_id_bytes_max = 63;
// A shorter number could also be an amount or an offset.
constexpr std::size_t numeric_id_bytes_min = 7;
constexpr std::size_t ids_per_input_max = 4;

bool is_decimal(unsigned char letter) { return std::isdigit(letter) != 0; }
bool is_alphanumeric(unsigned char letter) { return std::isalnum(letter) != 0; }
bool is_control(char byte) {
  return static_cast<unsigned char>(byte) < ' ' && byte != '\t' && byte != '\n' && byte != '\r';
}
bool is_id_character(unsigned char letter) {
  return is_alphanumeric(letter) || letter == '-' || letter == '_';
}

std::size_t first_two_bytes(std::string_view text) {
  return std::size_t{static_cast<std::uint8_t>(text[0])} << 8 | static_cast<std::uint8_t>(text[1]);
}

bool looks_like_id(std::string_view word) {
  if (word.size() < id_bytes_min || word.size() > input_id_bytes_max ||
      !std::ranges::all_of(word, is_id_character))
    return false;
  return std::ranges::all_of(word, is_decimal) ? word.size() >= numeric_id_bytes_min
                                               : std::ranges::any_of(word, is_decimal);
}

/// Returns whether the byte before `at` is a length prefix for `length` bytes. For a short string,
/// Protobuf writes the length and Avro writes twice the length.
bool has_length_before(std::string_view bytes, std::size_t at, std::size_t length) {
  const std::size_t before = at > 0 ? static_cast<std::uint8_t>(bytes[at - 1]) : 0;
  return before == length || before == 2 * length;
}

/// Returns whether the range is delimited by word boundaries or by a length prefix. For example,
/// "order-1" is not a whole word inside "order-12".
bool is_whole_word(std::string_view bytes, std::size_t at, std::size_t length) {
  const auto is_boundary = [&](std::size_t index) {
    return index >= bytes.size() || !is_alphanumeric(static_cast<unsigned char>(bytes[index]));
  };
  return ((at == 0 || is_boundary(at - 1)) && is_boundary(at + length)) ||
         has_length_before(bytes, at, length);
}

std::set<std::string_view> words_like_ids(std::string_view bytes) {
  const bool is_binary = std::ranges::any_of(bytes, is_control);
  std::set<std::string_view> words;
  std::size_t begin = 0;
  for (std::size_t at = 0; at <= bytes.size(); ++at) {
    const auto byte = static_cast<unsigned char>(at < bytes.size() ? bytes[at] : '\0');
    for (const std::size_t length : {std::size_t{byte}, std::size_t{byte} / 2}) {
      const bool fits =
          is_binary && at + length < bytes.size() && has_length_before(bytes, at + 1, length);
      if (fits && looks_like_id(bytes.substr(at + 1, length)))
        words.insert(bytes.substr(at + 1, length));
    }

    if (is_id_character(byte)) continue;
    if (looks_like_id(bytes.substr(begin, at - begin)))
      words.insert(bytes.substr(begin, at - begin));
    begin = at + 1;
  }
  return words;
}

}  // namespace

void InputIds::add(std::string_view text, Id id) {
  const std::string lower = in_lower_case(text);
  ids_.emplace(lower, id);
  names_.emplace(id.input, text);
  lengths_.insert(lower.size());
  beginnings_.set(first_two_bytes(lower));
}

void InputIds::add_generated(std::size_t input, std::string_view id) {
  add(id, {input, !std::ranges::all_of(id, is_decimal)});
}

void InputIds::add_unique_words(std::size_t first, std::span<const std::string> contents) {
  std::map<std::string_view, std::vector<std::size_t>> holders;
  for (std::size_t index = 0; index < contents.size(); ++index) {
    for (const std::string_view word : words_like_ids(contents[index]))
      holders[word].push_back(first + index);
  }

  std::map<std::size_t, std::size_t> counts;
  for (const auto& [word, inputs] : holders) {
    if (inputs.size() == 1 && ++counts[inputs.front()] <= ids_per_input_max)
      add(word, {inputs.front(), false});
  }
}

std::vector<std::size_t> InputIds::all_in(std::string_view bytes) const {
  if (ids_.empty()) return {};

  std::vector<std::size_t> inputs;
  const std::string lower = in_lower_case(bytes);
  for (std::size_t at = 0; at + id_bytes_min <= lower.size(); ++at) {
    const std::string_view rest = std::string_view(lower).substr(at);
    if (!beginnings_[first_two_bytes(rest)]) continue;

    // The longest matching id wins, unless a binary length prefix selects a shorter id.
    auto best = ids_.end();
    for (const std::size_t length : lengths_) {
      const auto found = length <= rest.size() ? ids_.find(rest.substr(0, length)) : ids_.end();
      if (found == ids_.end() ||
          !(found->second.has_fixed_width || is_whole_word(bytes, at, length)))
        continue;
      if (best == ids_.end() || (has_length_before(bytes, at, length) && is_control(bytes[at - 1])))
        best = found;
    }
    if (best == ids_.end()) continue;

    inputs.push_back(best->second.input);
    at += best->first.size() - 1;
  }
  return inputs;
}

std::vector<std::size_t> InputIds::distinct_in(std::string_view bytes) const {
  const std::vector<std::size_t> all = all_in(bytes);
  const std::set<std::size_t> distinct(all.begin(), all.end());
  return {distinct.begin(), distinct.end()};
}

}  // namespace faultline::harness
