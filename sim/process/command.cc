#include "sim/process/command.h"

#include <fcntl.h>
#include <glob.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <span>
#include <sstream>

#include "base/sort.h"
#include "base/text.h"

namespace faultline::sim::process {
namespace {

bool may_exist(const std::string& name) {
  const char* path = inherited_value("PATH");
  if (path == nullptr || name.find('/') != std::string::npos) return true;
  return std::ranges::any_of(list_items(path, ":"), [&](std::string_view directory) {
    return ::access((std::filesystem::path(directory) / name).c_str(), F_OK) == 0;
  });
}

}  // namespace

Exit wait_for_exit(pid_t child) {
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(child, &status, 0));
  return WIFEXITED(status) ? Exit{.status = WEXITSTATUS(status)} : Exit{.signal = WTERMSIG(status)};
}

void execute(const Command& command, int output, int errors, void (*last_step)(), int input) {
  ::setsid();  // Ctrl-C should reach only Faultline.
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);

  if (!command.inherits_environment) ::clearenv();
  // The program writes to a terminal, so that its output is not buffered. The output should still
  // be plain text.
  ::setenv("TERM", "dumb", 1);
  ::setenv("NO_COLOR", "1", 1);
  ::_exit(replace_process(command, input, output, errors, last_step));
}

int replace_process(const Command& command, int input, int output, int errors,
                    void (*last_step)()) {
  for (int signal = 1; signal < NSIG; ++signal) std::signal(signal, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);

  ::dup2(output, STDOUT_FILENO);
  ::dup2(errors, STDERR_FILENO);
  ::dup2(input >= 0 ? input : ::open("/dev/null", O_RDONLY), STDIN_FILENO);
  ::close_range(3, ~0u, 0);

  for (const std::string& variable : command.environment) {
    if (variable.find('=') == std::string::npos) {
      ::unsetenv(variable.c_str());
    } else {
      ::putenv(const_cast<char*>(variable.c_str()));
    }
  }
  if (!command.directory.empty() && ::chdir(command.directory.c_str()) != 0) return errno;

  std::vector<char*> arguments;
  arguments.reserve(command.arguments.size() + 1);
  for (const std::string& argument : command.arguments)
    arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);

  last_step();
  ::execvp(arguments[0], arguments.data());
  // execvp() also reports EACCES if it merely could not search one of the directories in PATH.
  const int error = errno;
  return error == EACCES && !may_exist(command.arguments.front()) ? ENOENT : error;
}

void normalize_environment() {
  // `./dev run` sets CCACHE_* and NINJA_* for the build that it makes first.
  constexpr auto prefixes =
      std::to_array<std::string_view>({"_=",           "OLDPWD=",        "SHLVL=",
                                       "COLUMNS=",     "LINES=",         "LS_COLORS=",
                                       "COLORTERM=",   "TERM=",          "TERM_",
                                       "SSH_",         "GPG_TTY=",       "TMUX",
                                       "STY=",         "WINDOW=",        "WINDOWID=",
                                       "XDG_SESSION_", "DBUS_SESSION_",  "GNOME_TERMINAL_",
                                       "VSCODE_",      "INVOCATION_ID=", "JOURNAL_STREAM=",
                                       "CCACHE_",      "NINJA_"});

  std::size_t count = 0;
  while (environ[count] != nullptr) ++count;
  const auto removed =
      std::ranges::remove_if(std::span(environ, count), [&](std::string_view variable) {
        return std::ranges::any_of(
            prefixes, [&](std::string_view prefix) { return variable.starts_with(prefix); });
      });
  count -= removed.size();
  environ[count] = nullptr;

  sort_range(std::span(environ, count), {}, [](std::string_view variable) { return variable; });
}

const char* inherited_value(const std::string& name) { return std::getenv(name.c_str()); }

std::optional<std::string> value_in(const std::vector<std::string>& environment,
                                    const std::string& name) {
  std::optional<std::string> value;
  if (const char* inherited = inherited_value(name)) value = inherited;
  for (const std::string& variable : environment) {
    if (variable == name) value.reset();
    if (variable.starts_with(name + "=")) value = variable.substr(name.size() + 1);
  }
  return value;
}

std::string own_executable() {
  std::error_code ignored;
  const std::string path = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return path.substr(0, path.rfind(" (deleted)"));
}

Result<> find_executable(const Command& command) {
  const std::string& name = command.arguments.front();
  const std::string path = value_in(command.environment, "PATH").value_or(".");
  std::istringstream directories(name.find('/') != std::string::npos ? "." : path);
  for (std::string directory; std::getline(directories, directory, ':');) {
    if (::access((std::filesystem::path(command.directory) / directory / name).c_str(), X_OK) == 0)
      return {};
  }
  return cannot_start(command, errno);
}

std::string absolute_path(const std::string& path) {
  std::error_code ignored;
  return path.empty() ? std::filesystem::current_path(ignored)
                      : std::filesystem::absolute(path, ignored);
}

bool is_directory(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

std::optional<std::string> directory_with(const std::string& executable,
                                          const std::vector<std::string>& patterns) {
  std::vector<std::string> directories;
  if (const char* path = inherited_value("PATH")) {
    for (const std::string_view directory : list_items(path, ":"))
      directories.emplace_back(directory);
  }
  if (const char* prefix = inherited_value("CONDA_PREFIX"))
    directories.push_back(std::string(prefix) + "/bin");

  for (const std::string& pattern : patterns) {
    glob_t found{};
    ::glob(pattern.c_str(), 0, nullptr, &found);
    const std::span paths(found.gl_pathv, found.gl_pathc);
    sort_range(paths,
               [](const char* one, const char* other) { return ::strverscmp(one, other) > 0; });
    directories.insert(directories.end(), paths.begin(), paths.end());
    ::globfree(&found);
  }

  for (const std::string& directory : directories) {
    const std::filesystem::path path = std::filesystem::path(directory) / executable;
    if (::access(path.c_str(), X_OK) != 0) continue;

    // The other programs of its package are beside the target of a link, and not beside the link.
    std::error_code ignored;
    const std::filesystem::path target = std::filesystem::read_symlink(path, ignored);
    return target.is_absolute() && target.filename() == executable ? target.parent_path().string()
                                                                   : directory;
  }
  return std::nullopt;
}

Error cannot_start(const Command& command, int status) {
  const std::string& name = command.arguments.front();
  std::string fix = "check the name, and that it is in PATH";
  if (name.find('/') != std::string::npos)
    fix = "check the path, and the interpreter that a script names in its first line";
  if (name.find(' ') != std::string::npos)
    fix = "give each argument as a separate word, or use sh -c '...'";
  if (status == EACCES) fix = "make it executable, or name its interpreter first";
  return {Errc::not_found,
          "'" + name + "' cannot be started: " + std::strerror(status) + "; " + fix};
}

}  // namespace faultline::sim::process
