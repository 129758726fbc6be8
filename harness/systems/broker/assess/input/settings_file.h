// SettingsFile holds what one file says about a Kafka installation, whatever the file's format.
// Nothing in it has been checked yet, and its values may be secrets. setup_reader.h decides which
// settings are used.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/systems/broker/assess/settings.h"

namespace faultline::harness::assess {

/// One setting, as a file states it.
struct Statement {
  std::optional<Scope> scope;  // The scope is absent if the file does not state it.
  std::string name;
  std::string value;
  /// 1-based. 0 means that the value is not in the file, but is implied by its format.
  std::size_t line = 0;
  std::string topic{};  // The name of the topic, if the file states it.
  /// If a setting is stated twice, the higher precedence wins. Statements with equal precedence
  /// must agree.
  int precedence = 0;
  /// Why the value cannot be trusted, or empty if it can. The text completes a sentence that begins
  /// with the setting's name.
  std::string doubt{};
};

struct SettingsFile {
  std::string format;  // The display name of the format, such as "Compose".
  std::vector<Statement> statements{};
  // Each of the next three counts is 0 if the file does not specify it.
  std::int64_t brokers = 0;
  std::int64_t controllers = 0;
  std::int64_t racks = 0;
  bool is_before_kafka_4 = false;
  bool is_for_librdkafka = false;
  bool has_ephemeral_storage = false;
};

/// Detects the format from the text and the file extension. `role` comes from the option that names
/// the file.
/// Errors: invalid_argument, as "NAME:LINE: what is wrong". Messages never contain a value from the
/// file.
Result<SettingsFile> read_settings_file(std::string_view name, std::string_view text,
                                        std::optional<Scope> role);

/// Builds the error "NAME:LINE: what" for the format readers. Omits the line number if it is 0.
Error problem_at(std::string_view name, std::size_t line, std::string_view what);

}  // namespace faultline::harness::assess
