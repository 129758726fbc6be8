// Treats arbitrary bytes as a history. A refusal must name a location in the file. An accepted
// history is checked, and must be unchanged after it is written and read back.
#include "checkers/formats/history_jsonl.h"

#include "base/check.h"
#include "checkers/log/check_log.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace faultline::checkers;
  using namespace faultline::formats;
  const auto history =
      read_history(std::string_view(reinterpret_cast<const char*>(data), size), "fuzz");
  if (!history) {
    ENSURE(history.error().detail.starts_with("fuzz:"));
    return 0;
  }
  check_run_log(*history, LogPromises::idempotent());
  const std::string text = write_history(*history);
  const auto again = read_history(text, "again");
  ENSURE(again.has_value());
  ENSURE(write_history(*again) == text);
  return 0;
}
