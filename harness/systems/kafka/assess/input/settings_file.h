// SettingsFile: what one file says about a Kafka, whatever its format. Nothing in it has been checked yet, and its values may be
// secrets. setup_reader.h decides what is taken.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/systems/kafka/assess/settings.h"

namespace faultline::harness::assess {

/// One setting, as a file states it.
struct Statement {
  std::optional<Scope> scope;  // none: the file does not say whose setting it is
  std::string name;
  std::string value;
  std::size_t line = 0;  // from 1; 0: the file has no such line, and its format implies the value
  std::string topic{};   // the name of the topic, if the file has it
  /// Of two statements of one setting, the one with the higher precedence counts. Equal ones have to agree.
  int precedence = 0;
  /// Why the value cannot be trusted, as the end of a sentence that begins with the name; empty if it can.
  std::string doubt{};
};

struct SettingsFile {
  std::string format;  // for people: "Compose"
  std::vector<Statement> statements{};
  // Each of the next three is 0 if the file does not say it.
  std::int64_t brokers = 0;
  std::int64_t controllers = 0;
  std::int64_t racks = 0;
  bool is_before_kafka_4 = false;
  bool is_for_librdkafka = false;
  bool has_ephemeral_storage = false;
};

/// Tells the format from the text and from the ending of the name. `role` is that of the option which names the file.
/// Errors: invalid_argument, as "NAME:LINE: what is wrong". No message has a value of the file.
Result<SettingsFile> read_settings_file(std::string_view name, std::string_view text, std::optional<Scope> role);

/// "NAME:LINE: what", for the readers of the formats. Line 0 is left out.
Error problem_at(std::string_view name, std::size_t line, std::string_view what);

}  // namespace faultline::harness::assess
