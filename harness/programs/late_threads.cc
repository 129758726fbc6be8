#include "harness/programs/late_threads.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/scenario/sampling.h"

namespace faultline::harness {
namespace {

using sim::process::ThreadName;

// A thread that has not run for this long is not at work.
constexpr Duration at_work_within = 5s;
// A thread that follows every probe is this much more likely than one that follows none.
constexpr std::uint64_t follower_weight = 64;

// A shared name has no digits, so it cannot be mistaken for a number.
std::string key_of(const ThreadName& thread) {
  return thread.shared.empty() ? std::to_string(thread.number) : thread.shared;
}

// `stated` is a name, or numbers as a report prints them: "#3, #5".
bool is_called(const ThreadName& thread, const std::string& stated) {
  if (!thread.shared.empty()) return thread.shared == sim::process::shared_thread_name(stated);
  return std::ranges::count(names_in_list(stated), fmt::format("#{}", thread.number)) > 0;
}

}  // namespace

LateThreads::LateThreads(Run& run, const ProgramNode& node) : run_(run), node_(node) {
  for (const FaultSpec& fault : run.scenario.faults) {
    if (fault.kind == FaultKind::late_thread && !fault.when.empty()) followers_[fault.when];
  }
  run.thread_faults[node.name()] = {
      .begin = [this](const FaultSpec& fault,
                      std::function<void()> on_delay) { return begin(fault, std::move(on_delay)); },
      .end =
          [this](const FaultSpec& fault) {
            node_.machine()->set_lateness(fault.id, std::nullopt);
          }};
}

void LateThreads::on_probe(std::string_view probe) {
  const auto found = followers_.find(probe);
  if (found == followers_.end() || run_.world.now() < found->second.next_sample) return;
  // The request has to arrive, and may wait for a round trip to another server.
  const Duration window = 10ms + 4 * run_.scenario.network.latency.high;
  Followers& followers = found->second;
  followers.next_sample = after(run_.world.now(), 10 * window);
  run_.world.schedule(after(run_.world.now(), window), [this, &followers, window] {
    std::set<std::string> keys;
    for (const ThreadName& thread : node_.machine()->threads_at_work(window))
      keys.insert(key_of(thread));
    ++followers.samples;
    for (const std::string& key : keys) ++followers.times[key];
  });
}

// The share is squared, because a thread with a timer of its own follows a probe now and then.
std::uint64_t LateThreads::weight_of(const std::string& key, const std::string& probe) const {
  const auto followers = followers_.find(probe);
  if (followers == followers_.end() || !followers->second.times.contains(key)) return 1;
  const std::uint64_t times = followers->second.times.at(key);
  const std::uint64_t samples = followers->second.samples;
  return 1 + follower_weight * times * times / (samples * samples);
}

std::string LateThreads::begin(const FaultSpec& fault, std::function<void()> on_delay) {
  if (node_.machine() == nullptr) return "";
  const RandomSource source = fault_source(run_.seed, fault.id);
  sim::process::Lateness lateness{.longest = fault.latency->low,
                                  .delays = source.stream("delays"),
                                  .on_delay = std::move(on_delay)};
  const bool is_stated = !fault.thread.empty();
  const std::vector<ThreadName> threads =
      node_.machine()->threads_at_work(is_stated ? Duration::max() : at_work_within);

  // Each key has as many lots as its weight, and the highest lot wins. So the draw mostly stays the
  // same when the shrinker removes other faults, and the weights change a little.
  std::map<std::uint64_t, const ThreadName*, std::greater<>> by_lot;
  const std::uint64_t salt = source.stream("thread").next();
  for (const ThreadName& thread : threads) {
    if (is_stated && !is_called(thread, fault.thread)) continue;
    const std::string key = key_of(thread);
    std::uint64_t lot = 0;
    for (std::uint64_t left = weight_of(key, fault.when); left > 0; --left)
      lot = std::max(lot, mix64(hash_text(key, salt), left));
    by_lot[lot] = &thread;
  }
  if (by_lot.empty()) return "";

  lateness.shared_name = by_lot.begin()->second->shared;
  for (const auto& [lot, thread] : by_lot) {
    const bool has_room = lateness.shared_name.empty() &&
                          (is_stated || std::ssize(lateness.numbers) < fault.count->low);
    if (has_room && thread->shared.empty()) lateness.numbers.insert(thread->number);
  }
  node_.machine()->set_lateness(fault.id, lateness);
  return lateness.numbers.empty() ? lateness.shared_name
                                  : fmt::format("#{}", fmt::join(lateness.numbers, ", #"));
}

}  // namespace faultline::harness
