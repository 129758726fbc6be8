// NameCache resolves host names for a Network, so that a slow or failed name server makes
// connections slower but does not prevent them.
//
// A lookup runs in its own fiber, and outlives the caller's deadline: a late answer serves the next
// attempt. Each connection still asks for a fresh answer, because addresses change. If that answer
// does not come quickly, or is an error, the caller gets the last good addresses (RFC 8767). The
// real and the simulated network both use this class.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bug.h"
#include "runtime/clock.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"
#include "runtime/trace.h"

namespace faultline {

namespace bugs {
inline constexpr Bug late_lookup_discarded{
    "late-lookup-discarded", "a name lookup that outlasts one connection attempt is discarded",
    "a late answer and the last good address serve the next attempt"};
}  // namespace bugs

class NameCache {
 public:
  /// Numeric addresses, in the order in which to try them. The list is never empty.
  using Addresses = std::vector<std::string>;
  /// Asks the name servers. Suspends for as long as they take.
  using Lookup = std::function<Result<Addresses>(const std::string& name)>;

  /// Requires: this object and the arguments outlive all fibers of `tasks`.
  NameCache(Tasks& tasks, const Clock& clock, Trace& trace, Lookup lookup)
      : tasks_(tasks), clock_(clock), trace_(trace), lookup_(std::move(lookup)) {}

  /// Suspends. Errors, only if the name has never been resolved: timed_out, or the lookup's error.
  /// Also: cancelled.
  Result<Addresses> resolve(const std::string& name, Time deadline);
  /// Waits for a fresh answer, however long it takes. Errors: the lookup's, cancelled.
  Result<> check(const std::string& name);

 private:
  enum class Reported : std::uint8_t { nothing, slow, failed };
  struct Entry {
    Addresses last_good;
    Result<> last_lookup;
    std::optional<Time> asked_at;  // The start of the lookup that is running, if there is one.
    Condition answered;
    Reported reported = Reported::nothing;
  };

  std::shared_ptr<Entry> entry_of(const std::string& name);
  std::shared_ptr<Entry> begin_lookup(const std::string& name);
  void look_up(const std::string& name, Entry& entry);
  void report_slow(const std::string& name, Entry& entry, Duration waited);

  // These members never change.
  Tasks& tasks_;
  const Clock& clock_;
  Trace& trace_;
  const Lookup lookup_;

  /// An entry is shared with its lookup and its callers, because it may be evicted while they wait.
  std::map<std::string, std::shared_ptr<Entry>> entries_;
};

}  // namespace faultline
