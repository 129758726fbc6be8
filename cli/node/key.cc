#include "cli/node/key.h"

#include <fmt/core.h>

#include <cstdio>
#include <filesystem>

#include "cli/node/key_file.h"

namespace faultline::cli {
namespace {

ExitCode key_failure(const std::string& why, ExitCode code) {
  fmt::print(stderr, "faultline key: {}\n", why);
  return code;
}

}  // namespace

ExitCode create_key(const KeyOptions& options) {
  if (std::filesystem::exists(options.file)) return key_failure(options.file + " exists already", ExitCode::failed);
  const Result<> written = write_key_file(options.file, draw_key());
  if (!written) return key_failure(written.error().detail, ExitCode::failed);
  fmt::print("{} is a new cluster key\n", options.file);
  return ExitCode::ok;
}

ExitCode install_key(const KeyOptions& options) {
  Result<ClusterKey> key = read_key_file(options.file);
  if (!key) return key_failure(key.error().detail, ExitCode::usage);
  key->required = !options.optional;
  const Result<> written = write_key_file(key_file_in(options.data), *key);
  if (!written) return key_failure(written.error().detail, ExitCode::failed);
  fmt::print("from its next start on, the node of {} proves the key and {}\n", options.data,
             key->required ? "requires it of other nodes" : "still accepts nodes without one");
  return ExitCode::ok;
}

}  // namespace faultline::cli
