#include "app/cli/app/project_search.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <set>
#include <vector>

#include "app/project/project_file.h"
#include "base/shell_quote.h"
#include "base/text.h"

namespace faultline::cli {
namespace {

std::set<uid_t> trusted_owners(bool trusts_checkout) {
  std::set<uid_t> owners{0, ::geteuid()};
  // Under sudo, the files belong to the user who has called it.
  const char* caller = std::getenv("SUDO_UID");
  if (::geteuid() == 0 && caller != nullptr)
    owners.insert(integer_value<uid_t>(caller).value_or(0));

  struct stat checkout{};
  if (trusts_checkout && ::stat(".", &checkout) == 0) owners.insert(checkout.st_uid);
  return owners;
}

}  // namespace

// The search ends at the root of a repository, because a file above it belongs to something else.
std::optional<std::filesystem::path> find_project_file() {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (fs::path folder = fs::current_path(ignored);; folder = folder.parent_path()) {
    if (fs::exists(folder / harness::project_file_name, ignored))
      return fs::proximate(folder, ignored).append(harness::project_file_name).lexically_normal();
    if (fs::exists(folder / ".git", ignored) || folder == folder.parent_path()) return std::nullopt;
  }
}

Result<> check_owner(const std::filesystem::path& file, bool trusts_checkout) {
  struct Part {
    const char* what;
    std::filesystem::path path;
    int (*read_status)(const char*, struct stat*);
  };
  // The owner of the folder could replace the file, and the files that it names.
  std::vector<Part> parts{{"it", file, ::lstat},
                          {"the file that it links to", file, ::stat},
                          {"its folder", file.parent_path() / ".", ::stat}};

  // In a folder that all users may write to, another user could supply the file's variables.
  const std::filesystem::path dotenv = file.parent_path() / ".env";
  if (std::error_code ignored; std::filesystem::is_regular_file(dotenv, ignored)) {
    parts.push_back({"the .env beside it", dotenv, ::lstat});
    parts.push_back({"the file that its .env links to", dotenv, ::stat});
  }

  const std::set<uid_t> owners = trusted_owners(trusts_checkout);
  for (const Part& part : parts) {
    struct stat status{};
    if (part.read_status(part.path.c_str(), &status) != 0)
      return Error(Errc::invalid_argument, file.string() + ": " + std::strerror(errno));
    if (!owners.contains(status.st_uid))
      return Error(Errc::invalid_argument,
                   fmt::format("{} is not used, because {} belongs to another user (uid {}), and "
                               "such a file can run any command. If you trust it, add --file {}",
                               std::filesystem::absolute(file).lexically_normal().string(),
                               part.what, status.st_uid, shell_quote(file.string())));
  }
  return {};
}

}  // namespace faultline::cli
