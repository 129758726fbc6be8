// Treats arbitrary bytes as the saved history of a run. A refusal must name a location in the file.
// An accepted history is checked against its own guarantees, and written again.
#include "base/check.h"
#include "checkers/clients/history_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  auto file = checkers::read_history_file({reinterpret_cast<const char*>(data), size}, "fuzz");
  if (!file) {
    ENSURE(file.error().detail.starts_with("fuzz:"));
    return 0;
  }
  // A bound takes samples over its whole period, which `check` limits by its memory.
  std::erase_if(file->guarantees.bounds,
                [](const auto& bound) { return bound.until - bound.from > 1h; });
  static_cast<void>(check_history(file->history(), {.steps = 10'000}));
  history_file_text(file->history());
  return 0;
}
