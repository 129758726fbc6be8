// Tests the importer on files that Apache ZooKeeper has written. tests/testdata/zookeeper/README.md
// describes the files.
#include "zookeeper/tree/import.h"

#include <fstream>
#include <iterator>

#include "rig.h"

namespace faultline::zookeeper {
namespace {

constexpr Zxid zxid_of_snapshot = 0xd;

Slice apache_file(const std::string& name) {
  std::ifstream file(FAULTLINE_TESTDATA "/zookeeper/version-2/" + name, std::ios::binary);
  REQUIRE(file.is_open());
  return Slice::copy_of(std::string(std::istreambuf_iterator<char>(file), {}));
}

Importer after_snapshot() {
  Importer importer;
  REQUIRE(importer.load_snapshot(apache_file("snapshot.d"), zxid_of_snapshot).has_value());
  return importer;
}

Rig after_both_logs(Importer importer) {
  for (const char* name : {"log.1", "log.e"})
    REQUIRE(importer.replay_log(apache_file(name)).has_value());
  return {.state = std::move(importer).finish("secret").value()};
}

TEST_CASE("an import from a snapshot equals one from the logs alone") {
  Rig imported = after_both_logs(after_snapshot());
  CHECK(imported.snapshot() == after_both_logs(Importer()).snapshot());
  CHECK_FALSE(imported.has("/closed"));
  for (const char* path : {"/box", "/lasting", "/open"}) REQUIRE(imported.has(path));
  CHECK(imported.state.tree.find("/box")->is_container);
  CHECK(imported.state.tree.find("/lasting")->ttl_ms > 0);
  CHECK(imported.state.sessions.at(imported.state.tree.find("/open")->owner).timeout_ms == 4000);
}

TEST_CASE("an import refuses a log whose predecessor is missing") {
  CHECK(Importer().replay_log(apache_file("log.e")).error().code == Errc::corrupt);
}

TEST_CASE("an import keeps all complete records of a log that is truncated at any byte") {
  const Slice log = apache_file("log.e");
  Zxid reached = zxid_of_snapshot;
  for (std::size_t size = 0; size <= log.size(); ++size) {
    CAPTURE(size);
    Importer importer = after_snapshot();
    REQUIRE(importer.replay_log(log.part(0, size)).has_value());
    REQUIRE(importer.zxid() >= reached);
    reached = importer.zxid();
  }
  CHECK(reached > zxid_of_snapshot);
}

}  // namespace
}  // namespace faultline::zookeeper
