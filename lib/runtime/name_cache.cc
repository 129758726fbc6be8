#include "runtime/name_cache.h"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

constexpr TracePoint lookup_slow{"dns.slow", TraceLevel::warning};
constexpr TracePoint lookup_failed{"dns.failed", TraceLevel::warning};
constexpr TracePoint lookup_recovered{"dns.recovered", TraceLevel::notice};

// A caller that has the last good addresses waits this long for fresh ones.
constexpr Duration fresh_answer_wait = 100ms;
// A lookup that takes this long is logged. The C library waits 5 s for a silent name server.
constexpr Duration slow_lookup = 1s;
// The cache needs a limit, because a client gets its names from the brokers' responses.
constexpr std::size_t names_max = 4096;

}  // namespace

Result<NameCache::Addresses> NameCache::resolve(const std::string& name, Time deadline) {
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  const Time now = clock_.now();
  // Known bug: each attempt begins with no knowledge of the earlier lookups.
  if (bug(bugs::late_lookup_discarded)) entries_.erase(name);

  const std::shared_ptr<Entry> entry = begin_lookup(name);

  // Leave at least half of the caller's time for the connection.
  const Time asked_at = *entry->asked_at;
  const Time give_up = entry->last_good.empty() ? deadline
                                                : std::min(after(asked_at, fresh_answer_wait),
                                                           after(now, (deadline - now) / 2));
  const Result<> answered = entry->answered.wait(give_up);
  if (!answered && answered.error() == Errc::cancelled) return answered.error();
  if (!answered) report_slow(name, *entry, clock_.now() - asked_at);

  if (!entry->last_good.empty()) return entry->last_good;
  if (answered) return entry->last_lookup.error();
  return Error(Errc::timed_out, "no answer from DNS for " + name);
}

Result<> NameCache::check(const std::string& name) {
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  const std::shared_ptr<Entry> entry = begin_lookup(name);
  TRY(entry->answered.wait());
  return entry->last_lookup;
}

/// Starts a lookup of the name, unless one is running.
std::shared_ptr<NameCache::Entry> NameCache::begin_lookup(const std::string& name) {
  std::shared_ptr<Entry> entry = entry_of(name);
  if (!entry->asked_at) {
    entry->asked_at = clock_.now();
    tasks_.spawn_root("name lookup", [this, name, entry] { look_up(name, *entry); });
  }
  return entry;
}

std::shared_ptr<NameCache::Entry> NameCache::entry_of(const std::string& name) {
  if (entries_.size() >= names_max && !entries_.contains(name)) entries_.erase(entries_.begin());
  std::shared_ptr<Entry>& entry = entries_[name];
  if (entry == nullptr) entry = std::make_shared<Entry>();
  return entry;
}

void NameCache::look_up(const std::string& name, Entry& entry) {
  Result<Addresses> answer = lookup_(name);
  const Duration took = clock_.now() - *std::exchange(entry.asked_at, std::nullopt);
  entry.last_lookup = answer ? Result<>() : answer.error();
  entry.answered.notify_all();

  if (!answer) {
    if (answer.error() == Errc::cancelled) return;
    if (std::exchange(entry.reported, Reported::failed) == Reported::failed) return;
    trace_.emit(lookup_failed,
                {{"name", name},
                 {"error", answer.error().detail},
                 {"last_good_address", entry.last_good.empty() ? "none" : entry.last_good[0]}});
    return;
  }

  entry.last_good = *std::move(answer);
  if (took >= slow_lookup) return report_slow(name, entry, took);
  if (std::exchange(entry.reported, Reported::nothing) != Reported::nothing)
    trace_.emit(lookup_recovered, {{"name", name}, {"address", entry.last_good[0]}});
}

void NameCache::report_slow(const std::string& name, Entry& entry, Duration waited) {
  if (waited < slow_lookup || entry.reported != Reported::nothing) return;
  entry.reported = Reported::slow;
  trace_.emit(lookup_slow, {{"name", name},
                            {"waited_ms", waited / 1ms},
                            {"effect", "the first connection to this host waits for the lookup"}});
}

}  // namespace faultline
