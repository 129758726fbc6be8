// SetupReader reads the user's files and options into a Setup, one after the other, and rejects
// what it cannot read.
//
// A setting that affects the result never falls back to its default when a file tries to state it.
// The setting stays open (unresolved) if its name is misspelt, its value is a placeholder, it has
// two values, or it comes from the option of another role. A later source can resolve it, and
// finish() fails if none does.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/input/settings_file.h"
#include "harness/systems/broker/assess/setup.h"

namespace faultline::harness::assess {

/// The information that was read from one file, one option or a running cluster.
struct Source {
  std::string name;
  std::string format{};              // The format is empty if the source is an option.
  std::vector<std::string> facts{};  // Facts other than settings, such as "3 brokers".
  std::map<Key, std::string> values{};
};

struct ReadSetup {
  Setup setup;
  std::vector<Source> sources;
  bool knows_brokers = false;  // Whether the number of brokers is known.
  /// Why Faultline's broker would not start with these settings. Apache Kafka may.
  std::vector<std::string> refusals{};
};

class SetupReader {
 public:
  /// `topic` selects one topic in files that describe several. If it is empty, a file may have only
  /// one topic. `own_roles` lists the roles that have their own file. Their settings are ignored in
  /// files given for other roles.
  explicit SetupReader(std::string topic = {}, std::set<Scope> own_roles = {})
      : topic_(std::move(topic)), own_roles_(std::move(own_roles)) {}

  /// `role` comes from the option that names the file, and nullopt means any role. Errors:
  /// invalid_argument, with the position and a suggestion.
  Result<> add_file(const std::string& name, const SettingsFile& file, std::optional<Scope> role);

  /// Adds the KEY=VALUE of an option. Without a `role`, a prefix such as "producer." or the name
  /// itself decides the role, and the topic is preferred to the brokers. Errors: invalid_argument.
  Result<> add_option(const std::string& option, std::string_view assignment,
                      std::optional<Scope> role);

  /// `racks` is the number of racks that the user gave, or 0. Errors: invalid_argument, with a line
  /// for each setting that is still open.
  Result<ReadSetup> finish(std::int64_t racks = 0) &&;

 private:
  Result<std::vector<Statement>> statements_of_topic(const std::string& name,
                                                     const SettingsFile& file) const;
  void take_facts(const SettingsFile& file, const std::vector<Statement>& statements);
  void take(const Statement& statement, Scope scope);
  void take_value(const Statement& statement, const Setting& setting);
  void take_unknown(const Statement& statement, Scope scope);
  void leave_open(const Key& key, const Statement& statement, const std::string& why);

  const std::string topic_;
  const std::set<Scope> own_roles_;
  ReadSetup read_;
  /// The effective statements of the source that is being read.
  std::map<Key, Statement> of_source_;
  std::map<Key, std::string> open_;  // The open settings, each with its message for the user.
  /// The settings found in a file for the wrong role. Unlike those in `open_`, they can also be
  /// resolved by an earlier source.
  std::map<Key, std::string> misplaced_;
  /// The error to report if broker.rack is set but the number of racks is unknown.
  std::string rack_without_count_;
};

}  // namespace faultline::harness::assess
