// Trace: one stream of structured events. The text log of a real broker, the timeline of a report
// and the determinism hash of a simulated run are views of it. An event names a static TracePoint
// and carries integers and short texts; never a pointer, never wall time.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <type_traits>

namespace faultline {

/// `notice` is for normal changes that an operator wants to find in the log, such as an election.
/// Unlike `info`, it has no event for each partition or connection.
enum class TraceLevel : std::uint8_t { debug, info, notice, warning, error };

/// A code location that emits events. Define each TracePoint as `static constexpr`, because its
/// address identifies it.
struct TracePoint {
  std::string_view name;  // "log.append"
  TraceLevel level = TraceLevel::debug;
};

struct TraceField {
  std::string_view key;
  std::int64_t number = 0;
  std::string_view text;  // A non-empty text is used instead of the number.

  TraceField(std::string_view field_key, std::string_view value) : key(field_key), text(value) {}
  TraceField(std::string_view field_key, const char* value) : key(field_key), text(value) {}
  template <class Integer>
    requires std::is_integral_v<Integer>
  TraceField(std::string_view field_key, Integer value)
      : key(field_key), number(static_cast<std::int64_t>(value)) {}
};

class Trace {
 public:
  virtual ~Trace() = default;

  /// Maps a component to its threshold. The component is the part of an event's name before the
  /// first dot.
  using Thresholds = std::map<std::string, TraceLevel, std::less<>>;

  void emit(const TracePoint& point, std::initializer_list<TraceField> fields = {}) {
    if (enabled(point.level) && (of_components_.empty() || point.level >= threshold_of(point)))
      record(point, fields);
  }
  /// Whether any events of that level are recorded.
  bool enabled(TraceLevel level) const { return level >= lowest_; }

  /// Events below `level` are not recorded, unless their component has a threshold of its own.
  void set_threshold(TraceLevel level, Thresholds of_components = {});
  TraceLevel threshold() const { return threshold_; }

 private:
  virtual void record(const TracePoint& point, std::initializer_list<TraceField> fields) = 0;
  TraceLevel threshold_of(const TracePoint& point) const;

  TraceLevel threshold_ = TraceLevel::debug;
  Thresholds of_components_;
  TraceLevel lowest_ = TraceLevel::debug;  // The minimum of all thresholds.
};

}  // namespace faultline
