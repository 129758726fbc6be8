#include "app/project/compose_variables.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"

namespace faultline::harness {

VariableDrafter::VariableDrafter(const ComposeProject& project, const ComposeService* own,
                                 Draft& draft)
    : project_(project), draft_(draft) {
  if (own == nullptr) return;
  for (const ComposeVariable& variable : own->environment)
    own_texts_ += variable.text.value_or("") + " ";
}

DraftVariables VariableDrafter::variables_of(const ComposeService& service,
                                             const std::filesystem::path& directory) {
  DraftVariables variables;
  uses_variables_ = uses_variables_ || !service.env_files.empty();
  for (const ComposeVariable& variable : service.environment) {
    DraftLine line{variable.text.value_or("${" + variable.name + "}")};
    line.is_active = variable.text || project_.variables.contains(variable.name);
    if (line.is_active) line.value = text_for_draft(line.value);
    // The program runs outside of its container, so a mounted file has its path in the project.
    for (const auto& [target, source] : service.mounts) {
      if (line.value == target || line.value.starts_with(target + "/"))
        line.value =
            source.lexically_proximate(directory).string() + line.value.substr(target.size());
    }
    variables.emplace_back(variable.name, line);
  }
  return variables;
}

void VariableDrafter::add_references(const BuiltCommand& built, DraftVariables& variables) {
  for (const std::string& name : built.variables) {
    if (std::ranges::count(variables, name, &DraftVariables::value_type::first) == 0)
      variables.push_back({name, {text_for_draft("${" + name + "}")}});
  }
}

std::string VariableDrafter::reference_to(const ComposeService& service, std::string_view names) {
  for (const std::string_view word : list_items(names)) {
    const std::string name(word);
    if (!service.values.contains(name) || service.values.at(name).empty()) continue;
    const auto own = std::ranges::find(service.environment, name, &ComposeVariable::name);
    if (own != service.environment.end() && own->text) return text_for_draft(*own->text);

    if (service.origins.contains(name) && !add_dotenv(service, service.origins.at(name))) return {};
    uses_variables_ = true;
    return "${" + name + "}";
  }
  return {};
}

/// Makes the variables of a server's env file known to the draft, unless that changes another
/// one.
bool VariableDrafter::add_dotenv(const ComposeService& service, const std::string& file) {
  Variables own;
  for (const auto& [name, origin] : service.origins) {
    if (origin == file) own[name] = service.values.at(name);
  }
  const auto clashes = [&](const auto& one) {
    return known_.contains(one.first)
               ? known_.at(one.first) != one.second
               : RE2::PartialMatch(own_texts_, R"(\$\{?)" + RE2::QuoteMeta(one.first) + R"(\b)");
  };
  if (std::ranges::none_of(own, clashes)) {
    known_.merge(own);
    more_dotenv_.insert(file);
    return true;
  }

  const std::string note = fmt::format(
      "{}: the variables of {} clash with others of the same names. Put the user and the "
      "database of '{}' into its URL.",
      service.place, file, service.name);
  if (std::ranges::count(draft_.notes, note) == 0) draft_.notes.push_back(note);
  return false;
}

/// Compose takes a variable that is not set for an empty one, and our file has to say so.
std::string VariableDrafter::text_for_draft(std::string text) {
  uses_variables_ = uses_variables_ || has_variable(text);
  std::set<std::string> unset;
  static_cast<void>(interpolate(text, project_.variables, &unset));
  for (const std::string& name : unset)
    RE2::GlobalReplace(&text, fmt::format(R"(\$(\{{{0}\}}|{0}\b))", name), "${" + name + ":-}");
  return text;
}

void VariableDrafter::add_dotenv_files() {
  std::vector<std::string> dotenv = project_.dotenv;
  dotenv.insert(dotenv.end(), more_dotenv_.begin(), more_dotenv_.end());
  if (uses_variables_ && dotenv != std::vector<std::string>{".env"}) {
    for (const std::string& file : dotenv) draft_.add("dotenv", {file});
  }
}

}  // namespace faultline::harness
