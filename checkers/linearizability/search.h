// Searches for a valid order of operations. The algorithm follows Wing and Gong (1993) and Lowe
// ("Testing for linearizability", 2017).
//
// The search goes through the completions in order. It can pass a completion only after placing
// that operation in the order, either alone or after other operations in progress. Operations are
// placed *just in time*, when a completion requires it. Only operations that change nothing are
// placed as soon as they fit. A *configuration* consists of the number of completions passed, the
// placed operations that have not completed yet, and the state. No configuration is explored twice.
//
// Indefinite operations never complete, so nothing forces them into the order. These rules keep
// each of them from doubling the work:
// - Among equal indefinite operations, only the earliest is tried. None is tried if an operation
//   that must happen has the same effect.
// - An indefinite operation that would change nothing is not tried.
// - A configuration is *dominated*, and is not explored, if it differs from another configuration
//   only in having used more indefinite operations.
// - Those that let the next completion pass are tried first, so that few are wasted.
// - A search that takes long alternates with a second one, which may use each idempotent indefinite
//   operation any number of times. That search has far fewer configurations. If it finds no order,
//   there is none.
//
// If a state only grows (a log, or a text that is appended to), a later observing operation shows
// early that an order is wrong. The search abandons such a configuration at once.
//
// The core is independent of models, so it is compiled only once. States and step kinds are
// numbers, and a Stepper provides the transition function.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "checkers/linearizability/result.h"

namespace faultline::linearizability {

inline constexpr std::uint32_t no_state = std::numeric_limits<std::uint32_t>::max();

/// The transition function on numbered states. State 0 is the initial state.
class Stepper {
 public:
  virtual ~Stepper() = default;
  /// Returns the state after a step of this kind, or no_state if the step is impossible in `state`.
  virtual std::uint32_t step(std::uint32_t state, std::uint32_t kind) = 0;
  virtual std::size_t bytes() const = 0;
  /// Returns true if the observing step `kind` is impossible in `state`, and stays impossible until
  /// a reset. Calling it is useful only if foresees() is true.
  virtual bool out_of_reach(std::uint32_t state, std::uint32_t kind) = 0;
  virtual bool foresees() const = 0;
};

struct SearchOperation {
  std::uint32_t invoke = 0;
  /// With no_event, the operation may happen at any time, or never.
  std::uint32_t completion = no_event;
  std::uint32_t kind = 0;   // Operations with the same input and output have the same kind.
  std::uint32_t input = 0;  // Operations with the same input have the same number here.
  bool observes = false;    // Whether the operation leaves every state unchanged.
  bool resets = false;      // Whether the resulting state is independent of the previous state.
  bool bounded = false;     // Whether `completion` belongs to another operation.
  bool idempotent = false;  // See model.h.
  std::uint32_t only_in = no_state;  // The only state that an optional operation changes, if any.
  std::uint32_t distinct_until = no_event;  // See Item.

  bool optional() const { return completion == no_event; }
};

/// The resource limits for the searches of one check. All searches share the limits on steps and
/// time. The memory limit applies to each search separately, since a search frees its tables when
/// it ends.
class Budget {
 public:
  static constexpr std::uint64_t no_share = std::numeric_limits<std::uint64_t>::max();

  explicit Budget(const Options& options) : Budget(options, options.steps) {}
  Budget(const Options& options, std::uint64_t steps) : options_(options), steps_(steps) {}

  /// Starts another search, which may use up to `share` of the remaining steps.
  void begin(std::uint64_t share);
  /// Counts `steps` more steps. Returns false if the search has to end, and `reason` then says why.
  bool spend(std::uint64_t steps, std::size_t bytes_in_use);
  const std::string& reason() const { return reason_; }
  /// Returns whether the search ended only because it used up its share.
  bool share_is_up() const { return share_is_up_; }
  std::size_t peak_bytes() const { return peak_bytes_; }

 private:
  static constexpr std::uint64_t steps_between_questions = 4096;

  const Options& options_;
  std::uint64_t steps_;
  std::uint64_t spent_ = 0;
  std::uint64_t share_end_ = no_share;
  std::uint64_t asked_at_ = 0;
  std::size_t peak_bytes_ = 0;
  bool over_ = false;  // Whether the steps or the time have run out, which ends all searches.
  bool share_is_up_ = false;
  std::string reason_;
};

struct SearchOutcome {
  checkers::Verdict::Outcome outcome = checkers::Verdict::Outcome::valid;
  /// An order, as indices into the given operations. If the outcome is valid, it has all operations
  /// that must happen. Otherwise it is the longest order found, meaning the one that passes the
  /// most completions.
  std::vector<std::uint32_t> order{};
  /// The operation whose completion could not be passed, if the history is invalid.
  std::uint32_t stuck = no_event;
  std::uint64_t configurations = 0;
};

/// Requires: `operations` are sorted by invocation, and no observing operation is optional.
SearchOutcome search(std::span<const SearchOperation> operations, Stepper& stepper, Budget& budget);

/// Runs only the second search. Its order may repeat indefinite operations, so `valid` proves
/// nothing.
SearchOutcome search_with_repeats(std::span<const SearchOperation> operations, Stepper& stepper,
                                  Budget& budget);

}  // namespace faultline::linearizability
