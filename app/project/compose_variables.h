// Carries the variables of a Compose file into a draft. A value may be a secret, so the draft gets
// the reference ${NAME}, and the name of the env file that has its value.
#pragma once

#include "app/project/compose.h"
#include "app/project/dockerfile.h"
#include "app/project/draft.h"

namespace faultline::harness {

class VariableDrafter {
 public:
  /// `own` is the tested service, or nullptr. Requires: the others outlive this object.
  VariableDrafter(const ComposeProject& project, const ComposeService* own, Draft& draft);

  /// The paths in the values begin at `directory`.
  DraftVariables variables_of(const ComposeService& service,
                              const std::filesystem::path& directory);
  /// Adds the variables to which the command refers.
  void add_references(const BuiltCommand& built, DraftVariables& variables);
  /// Returns the first of these variables that the service has, as the draft may state it.
  std::string reference_to(const ComposeService& service, std::string_view names);
  std::string text_for_draft(std::string text);

  /// Names the files that the references need. Call this last.
  void add_dotenv_files();

 private:
  bool add_dotenv(const ComposeService& service, const std::string& file);

  const ComposeProject& project_;
  Draft& draft_;

  std::set<std::string> more_dotenv_;
  Variables known_ = project_.variables;  // With those of `more_dotenv_`.
  std::string own_texts_;                 // The application's variables, before interpolation.
  bool uses_variables_ = false;
};

}  // namespace faultline::harness
