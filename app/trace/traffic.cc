#include "app/trace/traffic.h"

#include <re2/re2.h>

#include <algorithm>

#include "app/trace/statement.h"

namespace faultline::harness {

bool Traffic::has_written() const {
  return std::ranges::any_of(writes, [](const auto& one) { return one.second.accepted > 0; });
}

std::size_t Traffic::sum_of(std::size_t ChannelTraffic::* count) const {
  std::size_t sum = 0;
  for (const auto& [name, channel] : channels) sum += channel.*count;
  return sum;
}

std::set<std::string> id_like_words(std::string_view text) {
  constexpr std::size_t word_bytes_min = 3;
  std::set<std::string> found;
  for (std::string& word : words_in(text)) {
    const bool has_digit = word.find_first_of("0123456789") != std::string::npos;
    const bool is_number_or_date = word.find_first_not_of("0123456789-t") == std::string::npos;
    if (word.size() >= word_bytes_min && has_digit && !is_number_or_date)
      found.insert(std::move(word));
  }
  return found;
}

std::string masked_key(std::string key) {
  static const RE2 after_prefix(R"((?s)([:/]).+)", RE2::Latin1);
  static const RE2 value(R"([^:/]*\d[^:/]*)", RE2::Latin1);
  RE2::Replace(&key, after_prefix, R"(\1*)");
  RE2::Replace(&key, value, "*");
  return key;
}

ChannelName family_of(ChannelName channel) {
  static const RE2 value(R"([[:xdigit:]]{8}-[[:xdigit:]-]{27}|[[:alnum:]]*\d[[:alnum:]]*)");
  RE2::GlobalReplace(&channel.name, value, "*");
  return channel;
}

}  // namespace faultline::harness
