// Gives a draft what a run has lacked: an address, a topic, a stream, a database or a table.
#pragma once

#include <filesystem>
#include <optional>

#include "app/init/observation.h"
#include "app/project/draft.h"

namespace faultline::harness {

class NeedSupplier {
 public:
  /// Requires: both outlive this object.
  NeedSupplier(Draft& draft, const std::vector<std::filesystem::path>& files)
      : draft_(draft), files_(files) {}

  /// Returns a draft with additions that let a run show more, and that the file does not get.
  Draft for_watching(Draft draft) const;
  /// Returns whether the next run has something that this one lacked.
  bool supply(const Observation& seen, bool has_input);
  /// Comments out the servers that were only a guess, and that no run has used.
  void drop_unused();
  /// Adds a note for each output and check whose server no run has shown.
  void note_unknown_servers();
  /// Says which server the program has tried that is not installed, or is empty.
  const std::string& missing_server() const { return missing_server_; }

 private:
  bool supply_variable(const std::vector<std::string>& lines);
  bool supply_env_file(const Observation& seen);
  bool supply_address(const std::string& address);
  bool supply_published(const std::string& address);
  bool supply_in_server(const std::string& error);
  bool supply_table(const std::string& server, const std::string& table);
  bool supply_step(const std::string& step);
  bool change_url(const std::string& server, const char* part, const std::string& replacement);

  Draft& draft_;
  const std::vector<std::filesystem::path>& files_;

  std::set<std::string> unknown_hosts_;
  std::set<std::string> tried_;                              // Addresses and steps.
  std::map<std::string, std::string> guessed_mock_servers_;  // The name for each URL.
  std::set<std::string> used_servers_;
  std::string missing_server_;
  std::optional<std::vector<std::string>> words_without_env_file_;
};

}  // namespace faultline::harness
