#include "harness/programs/log_line.h"

#include <re2/re2.h>

namespace faultline::harness {

// A program may print thousands of lines in each run, so they are searched and not parsed.
std::string with_message_first(std::string_view line) {
  constexpr std::size_t whole_line_bytes_max = 100;
  constexpr int parts_max = 3;
  if (line.size() <= whole_line_bytes_max || !line.starts_with('{')) return std::string(line);

  static const std::string value = R"re("\s*:\s*"((?:[^"\\]|\\.)+)")re";
  static const RE2 message(R"re((?i)"(?:[\w@]*message|msg|@mt?))re" + value, RE2::Latin1);
  static const RE2 error(R"re((?i)"(?:err|error|error\.message|exception|@x))re" + value,
                         RE2::Latin1);
  // Under any other name, a message is a text of several words.
  static const RE2 prose(R"re("\s*:\s*"([^"\\]*[A-Za-z:] [a-z]{2}(?:[^"\\]|\\.)*)")re",
                         RE2::Latin1);

  const re2::StringPiece whole(line.data(), line.size());
  std::string front;
  for (const RE2* member : {RE2::PartialMatch(whole, message) ? &message : &prose, &error}) {
    re2::StringPiece rest = whole;
    std::string text;
    for (int left = parts_max; left > 0 && RE2::FindAndConsume(&rest, *member, &text); --left) {
      if (front.find(text) == std::string::npos) front += (front.empty() ? "" : ": ") + text;
    }
  }
  return front + (front.empty() ? "" : " ") + std::string(line);
}

}  // namespace faultline::harness
