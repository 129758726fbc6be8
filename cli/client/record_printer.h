// The option --format of the commands that print records. Its letters are those of kcat.
#pragma once

#include <fmt/core.h>

#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/client/record.h"

namespace faultline::cli {

/// Prints records according to a format string. The backslash escapes in the format are replaced
/// first.
class RecordPrinter {
 public:
  static Result<RecordPrinter> of(std::string_view format) {
    constexpr std::string_view escaped_letters = "nt\\";
    constexpr std::string_view escape_meanings = "\n\t\\";
    RecordPrinter printer;
    for (std::size_t i = 0; i < format.size(); ++i) {
      const char next = i + 1 < format.size() ? format[i + 1] : '\0';
      if (format[i] == '%') {
        if (std::string_view("vkopTtehd%").find(next) == std::string_view::npos || next == '\0') {
          return Error(Errc::invalid_argument,
                       "--format: expected one of v k o p t T e h d % after '%'");
        }
        printer.parts_.push_back({true, next});
        ++i;
      } else if (format[i] == '\\' && escaped_letters.find(next) != std::string_view::npos) {
        printer.parts_.push_back({false, escape_meanings[escaped_letters.find(next)]});
        ++i;
      } else {
        printer.parts_.push_back({false, format[i]});
      }
    }
    return printer;
  }

  /// Only a share group counts deliveries.
  void print(const client::ConsumerRecord& record, int delivery_count = 1) const {
    std::string line;
    for (const Part& part : parts_) {
      if (part.is_field && part.character == 'd') {
        line += std::to_string(delivery_count);
      } else if (part.is_field) {
        append(line, part.character, record);
      } else {
        line += part.character;
      }
    }
    std::fwrite(line.data(), 1, line.size(), stdout);
  }

 private:
  struct Part {
    bool is_field;
    char character;
  };

  static void append(std::string& line, char field, const client::ConsumerRecord& record) {
    switch (field) {
      case 'v': line += client::text_of(record.value); return;
      case 'k': line += client::text_of(record.key); return;
      case 'o': line += std::to_string(record.offset); return;
      case 'p': line += std::to_string(record.partition.partition); return;
      case 't': line += record.partition.topic; return;
      case 'T': line += std::to_string(record.timestamp_ms); return;
      case 'e': line += std::to_string(record.leader_epoch); return;
      case 'h':
        for (std::size_t i = 0; i < record.headers.size(); ++i) {
          line += fmt::format("{}{}={}", i == 0 ? "" : ",", record.headers[i].key,
                              client::text_of(record.headers[i].value));
        }
        return;
      default: line += field;
    }
  }

  std::vector<Part> parts_;
};

}  // namespace faultline::cli
