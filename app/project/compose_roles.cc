#include "app/project/compose_roles.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/compose_jobs.h"
#include "app/project/dockerfile.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"
#include "harness/scenario/problems.h"

namespace faultline::harness {
namespace {

/// Returns the service whose arguments have most in common with the program's. Services with the
/// same command from this folder are replicas.
const ComposeService* with_nearest_command(const std::vector<const ComposeService*>& built,
                                           bool is_here, const Draft& draft) {
  std::multimap<std::ptrdiff_t, const ComposeService*, std::greater<>> by_shared;
  std::set<std::vector<std::string>> commands;
  for (const ComposeService* service : built) {
    const BuiltCommand own =
        built_command(*service, read_if_there(service->dockerfile).value_or(""));
    const auto is_shared = [&](const std::string& word) {
      return std::ranges::count(own.words, word) > 0 && word != draft.command.front() &&
             !word.starts_with('-');
    };
    if (commands.insert(own.words).second || !is_here)
      by_shared.emplace(std::ranges::count_if(draft.command, is_shared), service);
  }
  return !by_shared.empty() && by_shared.count(by_shared.begin()->first) == 1
             ? by_shared.begin()->second
             : nullptr;
}

}  // namespace

Image image_of(const ComposeService& service) {
  Image own = image_named(service.image);
  if (service.dockerfile.empty())
    return own.role == Image::Role::unknown ? image_by_its_use(service) : own;
  // The user chooses the name of an image that is built, so only its base says what it is.
  const std::string base = base_image_in(read_if_there(service.dockerfile).value_or(""));
  return base.find('$') != std::string::npos ? own : image_named(base);
}

bool has_profile(const ComposeService& service, const ComposeChoices& choices) {
  return service.profiles.empty() || service.profiles.contains("") ||
         choices.profiles.contains("*") ||
         std::ranges::find_first_of(service.profiles, choices.profiles) != service.profiles.end();
}

Result<const ComposeService*> tested_service(const ComposeProject& project,
                                             const ComposeChoices& choices, const Draft& draft) {
  if (draft.command.empty()) return nullptr;
  std::vector<std::string_view> names;
  std::vector<const ComposeService*> named;
  std::vector<const ComposeService*> built;
  std::vector<const ComposeService*> built_here;
  const std::string command = fmt::format("{} {}", fmt::join(draft.command, " "), draft.name);
  for (const ComposeService& service : project.services) {
    if (service.name == choices.service) return &service;
    names.push_back(service.name);
    if (image_of(service).role != Image::Role::unknown || is_migration_job(service, project))
      continue;

    const std::string_view own_command = without_blanks(service.command);
    if (RE2::PartialMatch(
            command, R"((?:^|[^\w-]))" + RE2::QuoteMeta(service.name) + R"((?:$|[^\w-]|-\d))") ||
        (!own_command.empty() && command.find(own_command) != std::string::npos))
      named.push_back(&service);
    if (service.dockerfile.empty() || !has_profile(service, choices)) continue;
    built.push_back(&service);
    if (std::error_code ignored; std::filesystem::equivalent(service.context, ".", ignored) ||
                                 service.dockerfile == "Dockerfile")
      built_here.push_back(&service);
  }

  if (!choices.service.empty())
    return Error(Errc::invalid_argument,
                 "--service: " + unknown_word("service", choices.service, names));
  if (named.size() == 1) return named.front();
  return with_nearest_command(built_here.empty() ? built : built_here, !built_here.empty(), draft);
}

}  // namespace faultline::harness
