#include "harness/programs/channel.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/text.h"
#include "harness/faults/words.h"

namespace faultline::harness {

IoChannel::IoChannel(std::string its_item) : item(std::move(its_item)), text(item) {
  if (item == standard_output || item.empty()) kind = Kind::printed;
  const std::size_t colon = item.find(':');
  if (colon == std::string::npos) return;

  static const RE2 request("(?:([A-Z]+) +)?(https?://.*)");
  if (RE2::FullMatch(item, request, &prefix, &text)) {
    kind = Kind::http;
    if (prefix.empty()) prefix = "POST";
    return;
  }

  prefix = item.substr(0, colon);
  text = without_blanks(std::string_view(item).substr(colon + 1));
  kind = prefix == "sh" ? Kind::command : Kind::server;
}

std::string IoChannel::in_words() const {
  if (is_printed()) return "standard output";
  return "'" + (kind == Kind::server ? prefix + ":" + text : item) + "'";
}

bool has_item(std::span<const IoChannel> channels, std::string_view item) {
  return std::ranges::count(channels, item, &IoChannel::item) > 0;
}

std::string channels_text(std::span<const IoChannel> channels) {
  std::vector<std::string> names;
  for (const IoChannel& channel : channels) names.push_back(channel.in_words());
  return listed(names);
}

void read_value(const Source& source, IoChannel& channel) {
  std::string item;
  read_value(source, item);
  channel = IoChannel(item);
}

}  // namespace faultline::harness
