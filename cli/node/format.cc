#include "cli/node/format.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <random>

#include "base/names/printable.h"
#include "base/text.h"
#include "broker/config/broker_config.h"
#include "broker/node/first_users.h"
#include "cli/node/key_file.h"
#include "harness/campaign/files.h"
#include "runtime/asio/real_world.h"

namespace faultline::cli {
namespace {

Result<StorageFormat> parse(const FormatOptions& options) {
  raft::VoterSet voters;
  if (!options.initial_voters.empty()) voters = TRY(parse_voters(options.initial_voters));
  const bool has_id = !options.directory_id.empty();
  const Result<Uuid> id = has_id ? parse_uuid(options.directory_id) : Result<Uuid>(sample_uuid());
  if (!id) return Error(Errc::invalid_argument, "--directory-id: " + id.error().detail);

  StorageFormat storage = format_among(voters, options.node_id, options.cluster_id, *id);
  if (has_id && storage.directory_id != *id)
    return Error(Errc::invalid_argument,
                 "--directory-id: the list of voters has a different id for this node");
  if (options.standalone)
    storage.voters = raft::VoterSet(
        {{.key = replica_key(options.node_id, storage.directory_id), .endpoint = {}}});
  return storage;
}

Result<std::vector<Secret>> first_users_of(const FormatOptions& options) {
  std::vector<Secret> users = options.first_users;
  if (options.first_users_file.empty()) return users;

  if (options.first_users_file.contains("password="))
    return Error(Errc::invalid_argument,
                 "--add-scram-file: expected the name of a file, or - for stdin. Write the user "
                 "into that file, or pass it with --add-scram");

  // Another user, as after `runuser`, cannot open the pipe again as /dev/stdin.
  const Result<std::string> text =
      options.first_users_file == "-"
          ? Result<std::string>(std::string(std::istreambuf_iterator<char>(std::cin), {}))
          : harness::read_whole_input(options.first_users_file);
  if (!text) return Error(Errc::invalid_argument, "--add-scram-file: " + text.error().detail);
  for (const std::string_view line : list_items(*text, "\r\n")) {
    if (!line.empty()) users.emplace_back(std::string(line));
  }
  if (users.size() > options.first_users.size()) return users;
  return Error(
      Errc::invalid_argument,
      "--add-scram-file: expected a line such as SCRAM-SHA-256=[name=NAME,password=PASSWORD]");
}

bool is_formatted(std::string_view path) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::path(path) / meta_file, ignored);
}

/// Formats every unformatted directory after the first path. Returns how many directories it
/// formatted.
Result<int> format_further(const std::vector<std::string_view>& paths, StorageFormat storage) {
  storage.holds_metadata = false;
  int count = 0;
  for (std::size_t i = 1; i < paths.size(); ++i) {
    storage.directory_id = sample_uuid();
    const Result<> done = format_directory(std::string(paths[i]), storage);
    if (!done && done.error() == Errc::already_exists) continue;
    if (!done)
      return Error(done.error().code, fmt::format("{}: {}", paths[i], to_string(done.error())));
    fmt::print("{} is for logs of node {}: directory {}\n", paths[i], storage.node_id,
               to_string(storage.directory_id));
    ++count;
  }
  return count;
}

}  // namespace

Uuid sample_uuid() {
  std::random_device device;
  const auto word = [&] {
    const std::uint64_t high = device();
    const std::uint64_t low = device();
    return high << 32 | low;
  };
  const std::uint64_t high = word();
  const std::uint64_t low = word();
  return Uuid::of(high, low);
}

Result<> format_directory(const std::string& path, StorageFormat format,
                          const std::vector<Secret>& first_users) {
  const std::unique_ptr<RealWorld> world = TRY(RealWorld::open(
      {.data_directory = path, .trace_level = TraceLevel::error, .trace_file = {}}));
  const auto write = [&](Env& env) -> Result<> {
    for (const Secret& user : first_users)
      format.first_users.push_back(TRY(parse_first_user(user.reveal(), env.secrets)));
    // The lock prevents changes to a directory that a running broker uses.
    const std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
    return format_storage(env, format, std::chrono::milliseconds(BrokerConfig{}.disk_timeout_ms));
  };
  Result<> formatted;
  world->run([&](Env& env) { formatted = write(env); });
  return formatted;
}

ExitCode format(const FormatOptions& options) {
  const auto fail = [](const Error& error, ExitCode code) {
    fmt::print(stderr, "faultline format: {}\n",
               error.detail.empty() ? to_string(error) : error.detail);
    return code;
  };

  const Result<StorageFormat> storage = parse(options);
  if (!storage) return fail(storage.error(), ExitCode::usage);
  const std::vector<std::string_view> paths = list_items(options.data);
  if (paths.empty())
    return fail(Error(Errc::invalid_argument, "--data: expected a directory"), ExitCode::usage);
  const std::string first(paths.front());
  const Result<std::vector<Secret>> users = first_users_of(options);
  if (!users) return fail(users.error(), ExitCode::usage);

  // Refuse to make an initial voter of a node whose metadata directory is missing. It would start
  // without its topics and votes. If it were alone, the logs in the other directories would
  // become strays.
  if (!storage->voters.empty() && !is_formatted(first) &&
      std::ranges::any_of(paths, is_formatted)) {
    return fail(Error(Errc::invalid_argument,
                      "the first data directory is empty, but another one is formatted: mount or "
                      "restore the first. If it is lost, leave out --initial-voters and "
                      "--standalone to join the other nodes"),
                ExitCode::usage);
  }

  const std::string own_key_file = key_file_in(first);
  Result<ClusterKey> key =
      read_key_file(options.key_file.empty() ? own_key_file : options.key_file);
  const bool makes_key = options.key_file.empty() && !key && key.error() == Errc::not_found;
  if (makes_key) key = sample_key();
  if (!key) return fail(key.error(), ExitCode::usage);

  const Result<> formatted = format_directory(first, *storage, *users);
  // If the first directory is already formatted, a disk is being added or replaced.
  if (!formatted && formatted.error() == Errc::already_exists) {
    const Result<int> added = format_further(paths, *storage);
    if (!added) return fail(added.error(), ExitCode::failed);
    return *added > 0 ? ExitCode::ok : fail(formatted.error(), ExitCode::failed);
  }
  if (!formatted)
    return fail(formatted.error(),
                formatted.error() == Errc::invalid_argument ? ExitCode::usage : ExitCode::failed);
  if (const Result<> written = write_key_file(own_key_file, *key); !written)
    return fail(written.error(), ExitCode::failed);

  fmt::print("{} is node {} of cluster {}: directory {}, {}\n", first, storage->node_id,
             storage->cluster_id, to_string(storage->directory_id),
             storage->voters.empty() ? "an observer" : "a voter");
  if (!users->empty() && storage->voters.empty())
    fmt::print("--add-scram has no effect on an observer: a cluster of one needs --standalone.\n");
  if (makes_key && !options.standalone) {
    fmt::print(
        "{} is a new cluster key: give it to every other node with `format --key FILE`.\n"
        "If another node of this cluster was formatted before, this one needs its key: `key "
        "install FILE --data {}`.\n",
        own_key_file, shell_word(first));
  }

  const Result<int> further = format_further(paths, *storage);
  return further ? ExitCode::ok : fail(further.error(), ExitCode::failed);
}

}  // namespace faultline::cli
