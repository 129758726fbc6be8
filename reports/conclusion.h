// Conclusion: the one result of a command with a verdict. The exit status, the headline, the JSON
// member "conclusion" and the JUnit cases (reports/html/ci.h) are functions of it, so they agree.
//
// Success cannot be stated. A command says how many parts it was asked for, and adds a Part for
// each. The conclusion is `passed` only if every part has come with evidence, every requested
// output was written, and the command was not interrupted.
//
//   Conclusion conclusion(files.size(), "histories");
//   conclusion.add(Part::done(file, operations_checked));
//   conclusion.add(Part::not_passed(other_file, Outcome::failed, "a read is stale"));
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "reports/exit_code.h"

namespace faultline::reports {

/// The worst outcome comes first, so a zero is an error.
enum class Outcome : std::uint8_t {
  error,      // Faultline has failed, or a requested output was not written.
  bad_input,  // One of several inputs cannot be read. The user has to fix it first.
  not_deterministic,
  failed,  // A guarantee is broken, an expected finding is missing, or a server has a problem.
  liveness_violated,
  no_verdict,      // A part could not be checked, or was never done.
  tested_nothing,  // A part was done, but nothing happened in it that could have failed.
  interrupted,
  passed,
};

ExitCode exit_code_of(Outcome outcome);
/// Returns whether something has gone wrong. An interruption is neither that nor a success.
constexpr bool is_failure(Outcome outcome) { return outcome < Outcome::interrupted; }
/// Returns the name in JSON, such as "tested-nothing".
std::string_view id_of(Outcome outcome);
/// Returns the first words of a headline, such as "tested nothing".
std::string_view words_of(Outcome outcome);

/// One thing that a command was asked to do, such as a seed or a history. It is one JUnit case.
class Part {
 public:
  /// Nothing was found. `evidence` counts what could have failed, such as checked operations or
  /// faults that took effect. If it is 0, the part has tested nothing.
  static Part done(std::string name, std::uint64_t evidence);
  /// Requires: `outcome` is not `passed`.
  static Part not_passed(std::string name, Outcome outcome, std::string reason);
  /// The part does not apply. It is no evidence, and it fails nothing if another part has passed.
  static Part skipped(std::string name, std::string reason);

  Outcome outcome() const { return outcome_; }
  bool is_skipped() const { return is_skipped_; }

  std::string name;
  /// One line. For a part that has passed it is empty, or a warning such as a tolerated loss.
  std::string reason;
  std::string rule;  // The id of what is broken.
  std::string file;  // The input that the part is about.
  std::string details;

 private:
  Part(std::string part_name, Outcome outcome, std::string part_reason);

  Outcome outcome_;
  bool is_skipped_ = false;
};

class Conclusion {
 public:
  /// The command was asked for `asked` parts. `noun` is their plural, such as "seeds".
  Conclusion(std::uint64_t asked, std::string noun);

  /// Adds one of the parts that were asked for. Requires: one is still missing.
  void add(Part part);
  /// Adds the parts of `inner` as one of the parts that were asked for, with `name` before their
  /// names. Requires: one is still missing.
  void add_all(const std::string& name, const Conclusion& inner);
  /// Adds a part that was not counted in advance, such as a finding or a condition on all parts.
  /// It can make the outcome worse, but it replaces no missing part.
  void add_further(Part part);
  /// Records that a signal has stopped the command.
  void interrupt();

  /// Records that the user has asked for an output, such as "--history". It is an error until
  /// record_output() has its result.
  void require_output(std::string name);
  /// Records the result of writing an output, or one of its files. The first error stays.
  void record_output(const std::string& name, const Result<>& written);

  /// Gives the headline the command's own words for the present verdict(). If the verdict changes
  /// afterwards, the words are dropped.
  void set_headline(std::string text);

  /// The outcome of the work, without regard to the outputs.
  Outcome verdict() const;
  Outcome outcome() const;
  ExitCode exit_code() const { return exit_code_of(outcome()); }
  /// Says in one line why the outcome is not `passed`. It is empty otherwise.
  std::string reason() const;
  /// The first line for a terminal, without a line feed.
  std::string headline() const;
  /// Returns the added parts, and then one for each thing that is missing. The worst one that is
  /// not skipped has the outcome().
  std::vector<Part> parts() const;

 private:
  struct Output {
    std::string name;
    std::optional<Result<>> written;
  };

  std::optional<Part> missing_work() const;
  std::vector<Part> missing_outputs() const;
  std::optional<Part> worst_work() const;

  std::uint64_t asked_;
  std::string noun_;
  std::vector<Part> parts_;
  std::uint64_t answered_ = 0;
  std::uint64_t skipped_ = 0;  // Of the parts that were asked for.
  bool is_interrupted_ = false;
  std::vector<Output> outputs_;
  std::string own_headline_;
  Outcome own_headline_is_for_ = Outcome::error;
};

/// Returns {"outcome", "exit_code", "headline", "reason"}. Each command with a verdict prints it as
/// the member "conclusion" of its JSON.
nlohmann::ordered_json conclusion_json(const Conclusion& conclusion);

}  // namespace faultline::reports
