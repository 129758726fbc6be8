// Treats the bytes as the log of a server. What is kept of a mistake must be bounded, and each
// report must give at most one.
#include <cstdint>
#include <ranges>
#include <string_view>

#include "base/check.h"
#include "harness/programs/logged_mistakes.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  faultline::harness::MistakeReader reader;
  std::uint64_t last_report = 0;
  const auto check = [&](const faultline::harness::LoggedMistake& mistake) {
    ENSURE(mistake.report > last_report);
    ENSURE(mistake.report <= reader.reports());
    ENSURE(mistake.signature().size() < 1024);
    ENSURE(mistake.context.size() < 8192);
    last_report = mistake.report;
  };

  const std::string_view log(reinterpret_cast<const char*>(data), size);
  for (const auto line : std::views::split(log, '\n')) {
    for (const auto& mistake : reader.take(std::string_view(line))) check(mistake);
  }
  if (const auto last = reader.finish()) check(*last);
  ENSURE(!reader.finish().has_value());
  return 0;
}
