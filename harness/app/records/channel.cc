#include "harness/app/records/channel.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/text.h"
#include "harness/faults/words.h"

namespace faultline::harness {

IoChannel::IoChannel(const std::string& item) : text(item) {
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

std::vector<std::string> outputs_of(const Program& program) {
  std::vector<std::string> outputs = program.writes;
  for (const std::string& item : program.dead_letter) {
    if (std::ranges::count(outputs, item) == 0) outputs.push_back(item);
  }
  return outputs;
}

std::string channels_text(const std::vector<std::string>& items) {
  std::vector<std::string> names;
  for (const std::string& item : items) {
    const IoChannel channel(item);
    const std::string name =
        channel.kind == IoChannel::Kind::server ? channel.prefix + ":" + channel.text : item;
    names.push_back(channel.kind == IoChannel::Kind::printed ? "standard output"
                                                             : "'" + name + "'");
  }
  return listed(names);
}

}  // namespace faultline::harness
