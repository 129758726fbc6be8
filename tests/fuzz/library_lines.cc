// Treats the bytes as the lines of a library's workload. A refused line must leave no trace, and
// the rules must cope with whatever is accepted.
#include <cstdint>
#include <ranges>
#include <string_view>

#include "base/check.h"
#include "checkers/library/check.h"
#include "checkers/library/lines.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  namespace library = checkers::library;
  library::History history{.library = "fuzzed", .processes = {{"app-0"}}, .healed = Time(3s)};
  library::LineReader reader(history);

  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto line : std::views::split(text, '\n')) {
    const std::size_t before = history.events.size() + history.clients.size();
    const Result<bool> is_history = reader.read(0, history.end, std::string_view(line));
    const std::size_t added = history.events.size() + history.clients.size() - before;
    ENSURE(added == (is_history && *is_history ? 1u : 0u));
    history.requests.insert(history.requests.end(), 20, {0, "c1", "Metadata", history.end});
    history.end += 10ms * static_cast<std::int64_t>(line.size());
  }

  for (const checkers::Finding& finding : library::check(history).findings) {
    for (const std::uint32_t call : finding.witness) ENSURE(call < history.calls.size());
  }
  static_cast<void>(library::awaits_more(history));
  return 0;
}
