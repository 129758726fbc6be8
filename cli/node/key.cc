#include "cli/node/key.h"

#include <fmt/core.h>

#include <cstdio>
#include <filesystem>
#include <utility>

#include "cli/node/key_file.h"
#include "quorum/store/directory_owner.h"
#include "runtime/asio/real_world.h"

namespace faultline::cli {
namespace {

ExitCode key_failure(const std::string& why, ExitCode code) {
  fmt::print(stderr, "faultline key: {}\n", why);
  return code;
}

Result<> check_may_take_key(const std::string& data) {
  if (std::error_code ignored; !std::filesystem::is_directory(data, ignored)) return {};
  const std::unique_ptr<RealWorld> world = TRY(RealWorld::open(
      {.data_directory = data, .trace_level = TraceLevel::error, .trace_file = {}}));
  Result<> checked;
  world->run([&](Env& env) { checked = quorum::check_is_not_of_kafka(env.disk, env.clock, 1min); });
  return checked;
}

/// Writes the key file and refreshes its copy, which must not keep a replaced key. On success,
/// prints `effect` and returns `ok`.
ExitCode write_node_key(const std::string& data, const ClusterKey& key, std::string_view effect) {
  const Result<> written = write_key_file(key_file_in(data), key);
  if (!written) return key_failure(written.error().detail, ExitCode::failed);
  static_cast<void>(read_node_key(data));
  fmt::print("the node of {} {}\n", data, effect);
  return ExitCode::ok;
}

/// Makes the node accept the key in `options.file`. With `uses_it`, makes that already accepted key
/// the node's own.
ExitCode change_key(const KeyOptions& options, bool uses_it) {
  const Result<ClusterKey> next = read_key_file(options.file);
  Result<ClusterKey> key = read_node_key(options.data);
  if (!next || !key) return key_failure((next ? key : next).error().detail, ExitCode::usage);

  if (!key->accepts(next->secret)) {
    if (uses_it)
      return key_failure(
          "the node does not accept this key yet; run `key accept` on all nodes first",
          ExitCode::failed);
    if (key->also_accepted)
      return key_failure(
          "the node accepts two other keys; end that change with `key install` first",
          ExitCode::failed);
    key->also_accepted = next->secret;
  }

  if (uses_it && key->secret != next->secret) std::swap(key->secret, *key->also_accepted);
  return write_node_key(
      options.data, *key,
      uses_it ? "uses the key; when all nodes do, `key install` makes them forget the old one"
              : "accepts the key; when all nodes do, go on with `key use`");
}

}  // namespace

ExitCode create_key(const KeyOptions& options) {
  if (std::filesystem::exists(options.file))
    return key_failure(options.file + " exists already", ExitCode::failed);
  const Result<> written = write_key_file(options.file, sample_key());
  if (!written) return key_failure(written.error().detail, ExitCode::failed);
  fmt::print("{} is a new cluster key\n", options.file);
  return ExitCode::ok;
}

ExitCode install_key(const KeyOptions& options) {
  Result<ClusterKey> key = read_key_file(options.file);
  if (!key) return key_failure(key.error().detail, ExitCode::usage);
  key->required = !options.optional;
  if (const Result<> ours = check_may_take_key(options.data); !ours)
    return key_failure(ours.error().detail, ExitCode::usage);
  return write_node_key(options.data, *key,
                        fmt::format("has the key; from its next start on, it {}",
                                    key->required ? "requires it of other nodes"
                                                  : "still accepts nodes without one"));
}

ExitCode accept_key(const KeyOptions& options) { return change_key(options, false); }

ExitCode use_key(const KeyOptions& options) { return change_key(options, true); }

}  // namespace faultline::cli
