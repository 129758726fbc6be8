// Loggers exposes a broker's trace levels to Kafka's tools (KIP-412). An event's logger is the
// first word of its name, such as "log" for "log.rolled". A logger without its own level inherits
// the level of "root". Levels last until the process ends.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "broker/protocol/outcome.h"
#include "runtime/trace.h"

namespace faultline {

class Loggers {
 public:
  /// `trace` must outlive this object.
  explicit Loggers(Trace& trace);

  /// Returns every logger with its effective level.
  std::map<std::string, std::string> levels() const;

  /// Checks a level change. If `level` is absent, the logger inherits the root's level again.
  /// Errors: INVALID_CONFIG (no such logger or level), INVALID_REQUEST (the root would have no
  /// level).
  static Outcome<> check(std::string_view logger, const std::optional<std::string>& level);
  /// Sets or clears a logger's level. Requires: check() has accepted the same arguments.
  void set(const std::string& logger, const std::optional<std::string>& level);

 private:
  Trace& trace_;
  std::map<std::string, std::string> own_levels_;  // The map always includes the root's level.
};

}  // namespace faultline
