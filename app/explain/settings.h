// Finds the lines of a project that have the setting which has caused a failure. Pure.
//
// This is a search in text. So it is made only for a mistake that the run has shown, and only a
// file that can belong to the tested program is blamed.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "app/model/fix.h"
#include "harness/run/program_evidence.h"

namespace faultline::harness {

struct ProjectText {
  std::string path;
  std::string text;
  bool is_used = true;  // It is a part of the tested program, or of its configuration.
};

/// Returns whether a program has to open this kind of source file when it runs.
bool is_script(const std::string& path);

/// `path` is absolute. A file of TypeScript counts if a file of JavaScript with its name does.
bool has_opened(const std::set<std::string>& opened, const std::string& path);

/// Returns nullptr if no setting causes the mistake with this fix.
const ClientSetting* setting_behind(std::string_view fix);

/// Returns nothing if neither a line nor the default can be blamed.
std::optional<reports::StackTrace> find_setting(const ClientSetting& setting,
                                                const CodeLeads& leads,
                                                std::span<const ProjectText> files);

}  // namespace faultline::harness
