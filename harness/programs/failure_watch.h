// FailureWatch checks the failures of one server under test: its exits, and the mistakes in its log
// (logged_mistakes.h). A fault of the disk excuses either only if it explains it (disk_excuse.h).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/programs/logged_mistakes.h"
#include "harness/run/run.h"
#include "sim/process/machine.h"

namespace faultline::harness {

class FailureWatch {
 public:
  using MetFaults = std::vector<sim::process::MetDiskFault>;

  /// The state of the running or the last process.
  struct Moment {
    Time at{};  // On the node's monotonic clock.
    bool was_ready = false;
    bool is_stopping = false;  // It has received SIGTERM.
  };

  /// `met_faults` returns what the running or the last process has met. `damages` counts the faults
  /// that have damaged the node's files.
  FailureWatch(Run& run, std::string node, std::function<MetFaults()> met_faults,
               std::function<std::uint64_t()> damages)
      : run_(run),
        node_(std::move(node)),
        met_faults_(std::move(met_faults)),
        damages_(std::move(damages)) {}

  /// `has_last_worked` says that the last start became ready, and had no excused exit.
  void begin_start(bool has_last_worked);
  void take_line(std::string_view line, const Moment& moment);
  /// Checks an exit of the process by itself, and returns whether it is excused. `words` are its
  /// last ones, and `finding` is what the caller reports otherwise. A mistake that has ended the
  /// process is part of the exit, and no finding besides.
  bool excuses_exit(const sim::process::Exit& exit, const Moment& moment, std::string words,
                    checkers::Finding finding);
  /// Reports each mistake that no fault explains, once.
  void conclude();

 private:
  struct Sighted {
    Moment moment;
    Time at{};  // On the world's clock.
    MetFaults met;
    std::uint64_t start = 0;
    LoggedMistake mistake{};
  };

  /// Leaves out the damage with which an earlier start has worked, unless `words` name damage.
  MetFaults without_survived(MetFaults met, std::string_view words) const;
  void note_announcement(std::string_view line, Time at);
  /// Returns the first node of this one's program. Two programs never have the same failure.
  const std::string& program() const;
  void end_report();
  void take_mistake(LoggedMistake mistake, Sighted sighted);
  checkers::Finding finding_of(const Sighted& sighted, std::string_view preface = "") const;

  Run& run_;
  const std::string node_;
  const std::function<MetFaults()> met_faults_;
  const std::function<std::uint64_t()> damages_;

  std::uint64_t start_ = 0;
  MistakeReader reader_;
  Sighted report_began_;
  std::optional<Sighted> last_mistake_;  // Of this start, whether it is excused or not.
  std::vector<Sighted> unexplained_;     // The first of each signature.
  /// The constant words of an exit for damage, and the start that it has ended.
  std::string words_of_damage_;
  std::uint64_t start_of_damage_ = 0;

  std::set<std::string> survived_paths_;  // New damage makes them void.
  std::uint64_t damages_at_start_ = 0;

  /// The last line of this start that has named a fault of the disk, and when it was printed.
  std::optional<std::pair<std::string, Time>> complaint_;
  /// A complaint for which the process has said that it would end.
  std::optional<std::pair<std::string, Time>> announcement_;
};

}  // namespace faultline::harness
