#include "sim/process/tracing/processor_claim.h"

#include <cstdlib>
#include <filesystem>
#include <string>

#include "catch2.h"

using faultline::sim::process::claim_processor;

TEST_CASE("supervisor: tracers that begin on one processor take the free ones") {
  std::string folders = std::filesystem::temp_directory_path() / "processors-XXXXXX";
  REQUIRE(::mkdtemp(folders.data()) != nullptr);
  for (const char* name : {"/cpu0", "/cpu1", "/cpu2"})
    std::filesystem::create_directory(folders + name);
  cpu_set_t allowed{};
  CPU_SET(0, &allowed);
  CPU_SET(1, &allowed);

  const auto first = claim_processor(allowed, 1, folders);
  CHECK(first.processor == 1);
  {
    const auto second = claim_processor(allowed, 1, folders);
    CHECK(second.processor == 0);
    CHECK(claim_processor(allowed, 1, folders).processor == 1);
  }
  CHECK(claim_processor(allowed, 1, folders).processor == 0);
  std::filesystem::remove_all(folders);
}
