// StartCache keeps the starts that this process has made, and decides which of them get an image.
#pragma once

#include <list>

#include "sim/process/copies.h"
#include "sim/process/copies/process_image.h"

namespace faultline::sim::process {

/// A line that a program has printed during its start.
struct EarlyLine {
  Time at;  // On the program's clock.
  Output output;
  std::string text;
};

/// All that a start leaves behind.
struct SavedStart {
  ProcessImage process;
  Vdso::Data clocks;
  std::vector<EarlyLine> lines;
  MachineNotes notes;
};

class StartCache {
 public:
  /// A hash of everything that a program can see before it first uses the network.
  using Key = std::uint64_t;

  static StartCache& get();

  /// Errors: unsupported, with the reason for a cold start.
  Result<std::shared_ptr<const SavedStart>> find(Key key);
  /// Returns whether a cold start that has cost so much real time should be saved. Below
  /// `processor_time_min` it never is. `is_likely_to_recur` says that even its first occurrence
  /// should.
  bool wants(Key key, Duration processor_time, Duration processor_time_min,
             bool is_likely_to_recur);
  /// Stores the image, or the reason why there is none.
  void put(Key key, Result<std::shared_ptr<const SavedStart>> start);

  bool is_on = true;
  bool has_any_copy_failed = false;
  StartCounts counts;

 private:
  struct Entry {
    Key key;
    Result<std::shared_ptr<const SavedStart>> start;
    bool is_final = true;  // Otherwise the start was only seen once.
  };

  std::list<Entry> entries_;  // The one that was used last comes first.
};

}  // namespace faultline::sim::process
