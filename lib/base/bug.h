// Known bugs are mistakes that other systems have shipped. A simulated run can enable ("arm") them
// in this code to test the harness: a clean run means little unless the harness can find known
// bugs. The design follows FoundationDB's SimBugInjector.
//
// Each bug is a separate statement next to the correct code: `if (bug(bugs::kafka_5600)) ...`. It
// is never mixed into the correct condition or passed as a parameter. The armed bugs are
// thread-local, because pure state machines have no `Env`. Only the harness and tests arm bugs, and
// the real runtime refuses to start while any is armed.
//
// Each system lists its bugs in a catalog of its own, such as broker/catalog/bugs.h.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace faultline {

/// Declared as `inline constexpr`, because a bug is identified by its address.
struct Bug {
  std::string_view name;     // The bug's name in scenarios and on the command line.
  std::string_view mistake;  // The code's behaviour while the bug is armed.
  std::string_view rule;     // The code's correct behaviour.
};

/// While this object lives, exactly these bugs are armed on its thread. The destructor restores the
/// previously armed bugs.
class ArmedBugs {
 public:
  explicit ArmedBugs(std::vector<const Bug*> bugs);
  ~ArmedBugs();
  ArmedBugs(const ArmedBugs&) = delete;
  ArmedBugs& operator=(const ArmedBugs&) = delete;

 private:
  friend bool any_bug_armed();
  friend bool bug(const Bug& known);

  bool contains(const Bug& known) const;

  /// This pointer is null while no bug is armed.
  static inline constinit thread_local const ArmedBugs* current_ = nullptr;

  const std::vector<const Bug*> bugs_;
  const ArmedBugs* const older_;
};

inline bool any_bug_armed() { return ArmedBugs::current_ != nullptr; }

/// Returns whether the bug is armed. While no bug is armed, this costs one load and one branch.
inline bool bug(const Bug& known) {
  return any_bug_armed() && ArmedBugs::current_->contains(known);
}

/// Returns: nullptr if no bug in `catalog` has that name.
const Bug* find_bug(std::span<const Bug* const> catalog, std::string_view name);

}  // namespace faultline
