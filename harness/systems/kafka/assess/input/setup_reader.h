// SetupReader: takes the user's files and options into a Setup, one after the other, and refuses what it cannot read.
//
// A setting that affects the result never falls back to its default when a file tries to state it. A near miss of its name, a
// placeholder for its value, two values, or the option of another role: each leaves the setting open. A later source can settle
// it, and finish() fails if none has.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/assess/input/settings_file.h"
#include "harness/systems/kafka/assess/setup.h"

namespace faultline::harness::assess {

/// What was taken from one file, one option or a running cluster.
struct Source {
  std::string name;
  std::string format{};              // empty for an option
  std::vector<std::string> facts{};  // besides settings: "3 brokers"
  std::map<Key, std::string> values{};
};

struct ReadSetup {
  Setup setup;
  std::vector<Source> sources;
  bool knows_brokers = false;  // their number
};

class SetupReader {
 public:
  /// `topic` chooses among the topics of a file; empty: it may have only one.
  /// `own_roles` have an option of their own, so the file of another role does not speak for them.
  explicit SetupReader(std::string topic = {}, std::set<Scope> own_roles = {})
      : topic_(std::move(topic)), own_roles_(std::move(own_roles)) {}

  /// `role` is that of the option which names the file; none: any. Errors: invalid_argument, with the place and a suggestion.
  Result<> add_file(const std::string& name, const SettingsFile& file, std::optional<Scope> role);

  /// KEY=VALUE of an option. Without a `role`, a prefix such as "producer." or the name itself decides, and the topic comes
  /// before the brokers. Errors: invalid_argument.
  Result<> add_option(const std::string& option, std::string_view assignment, std::optional<Scope> role);

  /// `racks` is what the user has said; 0: nothing. Errors: invalid_argument, with a line for each setting that is still open.
  Result<ReadSetup> finish(std::int64_t racks = 0) &&;

 private:
  Result<std::vector<Statement>> statements_of_topic(const std::string& name, const SettingsFile& file) const;
  void take_facts(const SettingsFile& file, const std::vector<Statement>& statements);
  void take(const Statement& statement, Scope scope);
  void take_value(const Statement& statement, const Setting& setting);
  void take_unknown(const Statement& statement, Scope scope);
  void leave_open(const Key& key, const Statement& statement, const std::string& why);

  const std::string topic_;
  const std::set<Scope> own_roles_;
  ReadSetup read_;
  std::map<Key, Statement> of_source_;    // the statements that count in the source that is being read
  std::map<Key, std::string> open_;       // with the message for the user
  std::map<Key, std::string> misplaced_;  // likewise; any source of the right role settles these, also an earlier one
  std::string rack_without_count_;        // the message for a broker.rack of one broker
};

}  // namespace faultline::harness::assess
