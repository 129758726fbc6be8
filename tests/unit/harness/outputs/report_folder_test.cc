#include "harness/report/report_folder.h"

#include <cstdlib>
#include <fstream>

#include "catch2.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"

namespace faultline::harness {
namespace {

namespace fs = std::filesystem;

struct Workspace {
  Workspace() {
    std::string name = fs::temp_directory_path() / "faultline-XXXXXX";
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    root = name;
    out = root / "app-report";
  }
  Workspace(const Workspace&) = delete;
  Workspace& operator=(const Workspace&) = delete;
  ~Workspace() {
    std::error_code ignored;
    fs::remove_all(root, ignored);
  }

  std::unique_ptr<ReportFolder> reserve(const std::string& key) const {
    Result<std::unique_ptr<ReportFolder>> folder = ReportFolder::reserve(out, key);
    REQUIRE(folder.has_value());
    return *std::move(folder);
  }

  /// Returns the folder of the report, whose files have the text `failure`.
  fs::path fail(const std::string& key, const std::string& failure) const {
    const std::unique_ptr<ReportFolder> folder = reserve(key);
    REQUIRE(save_output(folder->path() / "report.html", failure).has_value());
    REQUIRE(save_output(folder->path() / "logs" / (failure + ".log"), failure).has_value());
    REQUIRE(folder->keep_new_report().has_value());
    return folder->path();
  }

  fs::path root;
  fs::path out;
};

std::string report_in(const fs::path& folder) {
  const Result<std::string> text = load_text(folder / "report.html");
  return text ? *text : "none";
}

}  // namespace

TEST_CASE("report folder: it exists during a test, and a test that passes leaves nothing") {
  const Workspace work;
  {
    const std::unique_ptr<ReportFolder> folder = work.reserve("a");
    CHECK(folder->path() == work.out);
    CHECK(fs::is_directory(work.out));
  }
  CHECK(fs::is_empty(work.root));
}

TEST_CASE("report folder: another test gets its own, and adds no name to the working directory") {
  const Workspace work;
  CHECK(work.fail("a", "first") == work.out);
  CHECK(work.fail("b", "second") == work.out / "test-b");
  CHECK(work.reserve("c")->has_met_other_report());

  CHECK(report_in(work.out) == "first");
  CHECK(report_in(work.out / "test-b") == "second");
  CHECK(std::distance(fs::directory_iterator(work.root), {}) == 1);
}

TEST_CASE("report folder: tests that run at the same time share none, even with one key") {
  const Workspace work;
  const auto first = work.reserve("a");
  const auto second = work.reserve("a");
  const auto third = work.reserve("a");

  CHECK(first->path() == work.out);
  CHECK(second->path() == work.out / "test-a");
  CHECK(third->path() == work.out / "test-a-2");
}

TEST_CASE("report folder: a report is stale from the start of the next run until a new failure") {
  const Workspace work;
  work.fail("a", "first");
  {
    const std::unique_ptr<ReportFolder> folder = work.reserve("a");
    CHECK(folder->stale() == std::vector{work.out / "stale"});
    CHECK(report_in(work.out) == "none");
    CHECK_FALSE(fs::exists(work.out / "logs"));
  }
  CHECK(report_in(work.out / "stale") == "first");
  CHECK(fs::exists(work.out / "stale/logs/first.log"));

  CHECK(work.fail("a", "second") == work.out);
  CHECK_FALSE(fs::exists(work.out / "stale"));
}

TEST_CASE("report folder: a test that moves to the free folder leaves no report in its old one") {
  const Workspace work;
  work.fail("a", "first");
  const fs::path old = work.fail("b", "second");
  work.reserve("a");

  CHECK(work.fail("b", "third") == work.out);
  CHECK(report_in(old) == "none");
}

TEST_CASE("report folder: the files of the user are neither moved nor deleted") {
  const Workspace work;
  work.fail("a", "first");
  std::ofstream(work.out / "notes.txt") << "mine";
  std::ofstream(work.out / "logs/.gitkeep") << "";
  work.reserve("a");
  std::ofstream(work.out / "stale/notes.txt") << "mine";
  work.fail("a", "second");
  for (const char* file : {"notes.txt", "logs/.gitkeep", "stale/notes.txt"})
    CHECK(fs::exists(work.out / file));

  std::ofstream(work.out / "report.html") << "edited";
  CHECK_FALSE(ReportFolder::reserve(work.out, "a").has_value());
  CHECK(report_in(work.out) == "edited");
}

}  // namespace faultline::harness
