#include "sim/process/command.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "catch2.h"

namespace faultline::sim::process {

TEST_CASE("command: the directory of a linked executable is that of its package") {
  namespace fs = std::filesystem;
  const fs::path root = fs::temp_directory_path() / ("linked-" + std::to_string(::getpid()));
  fs::create_directories(root / "package");
  fs::create_directories(root / "links");
  std::ofstream(root / "package/make-cluster") << "#!/bin/sh\n";
  fs::permissions(root / "package/make-cluster", fs::perms::owner_all);
  fs::create_symlink(root / "package/make-cluster", root / "links/make-cluster");
  fs::create_symlink(root / "package/make-cluster", root / "links/other-name");

  CHECK(directory_with("make-cluster", {root / "links"}) == root / "package");
  CHECK(directory_with("other-name", {root / "links"}) == root / "links");
  fs::remove_all(root);
}

}  // namespace faultline::sim::process
