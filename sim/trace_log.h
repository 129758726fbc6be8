// TraceLog: the events of a run. They record what the simulator does and what nodes emit through
// Env::trace.
//
// Every event goes into the rolling hash, and the options say which events also stay in memory.
// They are kept as small binary records, and formatted as text only on request. The window of
// recent events consists of two generations of records: when the newer one is full, the older one
// is discarded. A listener receives the few events that matter to an operator immediately, so that
// they are not lost if the next event ends the process.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "runtime/trace.h"
#include "sim/hash.h"
#include "sim/options.h"

namespace faultline::sim {

enum class TraceKind : std::uint8_t {
  node_start,
  node_stop,
  crash,
  kill,
  pause,
  resume,
  timers,
  listen,
  connect,
  established,
  connect_failed,
  accept,
  write,
  read,
  deliver,
  end_of_stream,
  reset,
  disk_open,
  disk_read,
  disk_write,
  disk_sync,
  disk_truncate,
  disk_names,
  disk_failed,
  power_loss,
  fault,
  point,
  job_begin,
  job_end,
};

/// Returns the lower-case name of `kind`, as in the enum.
std::string_view to_string(TraceKind kind);

struct TraceRecord {
  Time at;
  TraceKind kind;
  NodeId node;
  std::uint64_t a;  // The meaning of `a` and `b` depends on the kind: see RunLog::format().
  std::uint64_t b;
  std::uint64_t hash;  // The run's hash up to and including this event.
};

/// An event that matters to an operator: a process starts or ends, a fault is injected, or the code
/// under test emits something above debug level. It is valid only during the listener's call.
struct TraceEvent {
  Time at;
  NodeId node;
  TraceKind kind;                     // The kind is node_start, node_stop, fault or point.
  std::uint64_t number = 0;           // The incarnation for node_start, or the FaultKind for fault.
  const TracePoint* point = nullptr;  // This pointer is set if `kind` is point.
  std::span<const TraceField> fields{};
};

/// Formats the fields as "key=value key=value".
std::string format_fields(std::span<const TraceField> fields);

/// The information that is needed to format an event, besides its record.
struct TraceLegend {
  Time begin{};                    // Printed times count from this time.
  std::vector<std::string> nodes;  // The node names, indexed by NodeId.
};

/// The events of a run that were kept in memory. A RunLog outlives its world.
class RunLog {
 public:
  const std::vector<TraceRecord>& records() const { return records_; }
  /// Returns the number of events that happened before the first record.
  std::uint64_t skipped() const { return skipped_; }
  /// Formats an event as one line, such as "0.001250000 broker-1 read connection 7 bytes 100".
  std::string format(std::size_t index) const { return format(index, legend_); }

 private:
  friend class TraceLog;
  struct Point {
    const TracePoint* point;
    std::uint32_t first_field;
    std::uint32_t field_count;
  };
  struct Field {
    std::string_view key;  // The key is a string literal, as TraceField requires.
    std::int64_t number;
    std::uint32_t text_offset;
    std::uint32_t text_bytes;
  };

  void clear();
  std::string format(std::size_t index, const TraceLegend& legend) const;

  std::uint64_t skipped_ = 0;
  std::vector<TraceRecord> records_;
  std::vector<Point> points_;  // Field `a` of a `point` record is an index into this vector.
  std::vector<Field> fields_;
  std::string texts_;
  TraceLegend legend_;  // TraceLog::take() sets the legend.
};

class TraceLog {
 public:
  TraceLog(TraceKeep keep, std::size_t window) : keep_(keep), window_(window) {}

  void add(Time at, NodeId node, TraceKind kind, std::uint64_t a = 0, std::uint64_t b = 0) {
    hash_.add(static_cast<std::uint64_t>(at.time_since_epoch().count()) ^
                  (static_cast<std::uint64_t>(kind) << 56),
              a);
    hash_.add(b, node.value());
    ++count_;
    if (keep_ != TraceKeep::none) store(TraceRecord{at, kind, node, a, b, hash_.value()});
    if (listener_ && is_notified(kind)) [[unlikely]]
      listener_({.at = at, .node = node, .kind = kind, .number = a});
  }
  void add_point(Time at, NodeId node, const TracePoint& point,
                 std::initializer_list<TraceField> fields);

  /// Adds a listener that gets every later TraceEvent. Listeners run in the order in which they
  /// were added, and must not call the world.
  void on_event(std::function<void(const TraceEvent&)> listener);

  /// Passes every event of `points` to `listener`, regardless of its level. A nullptr entry selects
  /// all points. The listener must not call the world, except for schedule().
  void on_points(const std::vector<const TracePoint*>& points,
                 const std::function<void(const TraceEvent&)>& listener) {
    for (const TracePoint* point : points) watchers_.emplace_back(point, listener);
  }

  /// Registers the name of a new node, which has the next number.
  void name_node(std::string name) { legend_.nodes.push_back(std::move(name)); }
  /// Times in texts count from `begin`.
  void count_times_from(Time begin) { legend_.begin = begin; }

  std::uint64_t hash() const { return hash_.value(); }
  std::uint64_t count() const { return count_; }
  /// Returns up to `limit` of the newest kept events as text, oldest first.
  std::vector<std::string> last(std::size_t limit) const;
  /// Moves the kept events out. They are complete only with TraceKeep::all.
  RunLog take();

 private:
  static bool is_notified(TraceKind kind) {
    return kind == TraceKind::node_start || kind == TraceKind::node_stop ||
           kind == TraceKind::fault;
  }
  void store(const TraceRecord& record) {
    if (keep_ == TraceKeep::last && young_.records_.size() >= window_) [[unlikely]]
      turn_over();
    young_.records_.push_back(record);
  }
  void turn_over();

  // These members never change.
  const TraceKeep keep_;
  const std::size_t window_;
  // These members never change once the run has begun.
  std::function<void(const TraceEvent&)> listener_;
  std::vector<std::pair<const TracePoint*, std::function<void(const TraceEvent&)>>> watchers_;
  // These members change, and exist only in memory.
  RunningHash hash_;
  std::uint64_t count_ = 0;
  RunLog young_;
  RunLog old_;
  TraceLegend legend_;
};

/// The first difference between two runs of the same seed.
struct Divergence {
  std::uint64_t index;  // The zero-based index of the event.
  /// `first` and `second` hold each run's event, or "(the run ended)" for the shorter run.
  std::string first;
  std::string second;
};

/// Returns the first event that differs, or nothing if the runs are equal. Requires: both logs were
/// kept with TraceKeep::all.
std::optional<Divergence> first_divergence(const RunLog& first, const RunLog& second);

}  // namespace faultline::sim
