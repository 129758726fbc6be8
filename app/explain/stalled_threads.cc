#include "app/explain/stalled_threads.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/check.h"
#include "base/sort.h"

namespace faultline::harness {
namespace {

using ThreadState = StalledThread::State;
using ThreadFrames = std::vector<reports::StackFrame>;

struct PlacedThread {
  ThreadFrames place;  // It is never empty.
  std::optional<reports::StackFrame> called;
  std::size_t dump = 0;
  bool is_promise = false;
  bool is_truncated = false;
  std::string label{};

  bool is_in(const reports::StackFrame& function) const {
    return std::ranges::any_of(place, [&](const reports::StackFrame& frame) {
      return frame.function == function.function && frame.file == function.file;
    });
  }
  bool is_own() const { return std::ranges::any_of(place, &reports::StackFrame::is_own); }
};

/// Go and the JVM number the anonymous functions, so an edit elsewhere may rename them.
bool has_name(const reports::StackFrame& frame) {
  static const RE2 anonymous(R"(^<|\.func\d+(\.\d+)*$|\.lambda\$)");
  return !RE2::PartialMatch(frame.function, anonymous);
}

/// A promise also has the frames that have started its function. So its entry is the outermost
/// function with a name, and the frames beyond that are cut off.
PlacedThread up_to_entry(PlacedThread thread) {
  if (thread.is_promise && std::ranges::any_of(thread.place, has_name)) {
    while (!has_name(thread.place.back())) thread.place.pop_back();
  }
  return thread;
}

std::string lines_of_place(const ThreadFrames& frames) {
  std::string lines;
  for (const reports::StackFrame& frame : frames)
    lines += fmt::format("{}:{} ", frame.file, frame.line);
  return lines;
}

// A runtime starts and ends its own threads as it likes, so those are left out.
std::vector<PlacedThread> placed_threads(std::span<const ThreadDump> dumps) {
  std::vector<PlacedThread> threads;
  for (std::size_t index = 0; index < dumps.size(); ++index) {
    const ThreadDump& dump = dumps[index];
    for (std::size_t number = 0; number < dump.threads.size(); ++number) {
      PlacedThread thread{{},
                          {},
                          index,
                          dump.has_promises,
                          dump.truncated.contains(number),
                          dump.labels.at(number)};
      for (const reports::StackFrame& frame : dump.threads[number]) {
        if (!is_of_runtime(frame, dump)) thread.place.push_back(frame);
        if (thread.place.empty()) thread.called = frame;
      }
      if (!thread.place.empty()) threads.push_back(std::move(thread));
    }
  }
  stable_sort_by(threads, [](const PlacedThread& thread) { return -std::ssize(thread.place); });
  return threads;
}

// A name such as "run" or "<module>" says little without its file.
std::string short_name_of(const reports::StackFrame& frame) {
  const auto last_part = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
  const std::string function = last_part(frame.function);
  const bool is_clear =
      function.find('.') != std::string::npos || (frame.is_own && !function.starts_with('<'));
  return is_clear ? function : last_part(frame.file) + ":" + function;
}

std::string name_of_ended(const PlacedThread& thread) {
  const ThreadFrames& frames = thread.place;
  const auto own =
      std::ranges::find(frames.rbegin(), frames.rend(), true, &reports::StackFrame::is_own);
  return short_name_of(own != frames.rend() ? *own : frames.back());
}

/// Two bugs may wait in one helper. So the name also has those of the user's callers
/// in which no thread of `baseline` is.
std::string name_of_waiting(const PlacedThread& thread, std::span<const PlacedThread> baseline) {
  const ThreadFrames& frames = thread.place;
  const auto own = std::ranges::find_if(frames, &reports::StackFrame::is_own);
  std::vector<std::string> names{short_name_of(frames.front())};
  for (auto frame = own; frame != frames.end(); ++frame) {
    const auto is_in_it = [&](const PlacedThread& one) { return one.is_in(*frame); };
    const bool is_usual = baseline.empty() || std::ranges::any_of(baseline, is_in_it);
    if (frame != own && (is_usual || !frame->is_own || !has_name(*frame))) continue;
    // The depth of a recursion depends on the faults.
    const std::string name = short_name_of(*frame);
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return fmt::format("{}", fmt::join(names.rbegin(), names.rend(), " > "));
}

StalledThread in_state(ThreadState state, const PlacedThread& thread, const std::string& name) {
  ThreadFrames frames = thread.place;
  if (thread.called) frames.insert(frames.begin(), *thread.called);
  return {state, frames, name, thread.is_own(), thread.is_promise};
}

/// Returns StalledThread::part for the names of the threads that are at unusual places. Chance
/// decides at which of its places a dump finds a loop, so those count together, by their entry.
std::map<std::string, std::string> parts_by_name(std::span<const PlacedThread> unusual,
                                                 std::span<const PlacedThread> baseline,
                                                 std::size_t dumps) {
  std::map<std::string, std::set<std::size_t>> dumps_with_name;
  for (const PlacedThread& thread : unusual)
    dumps_with_name[name_of_waiting(thread, baseline)].insert(thread.dump);

  std::map<std::string, std::string> parts;
  std::map<std::string, std::set<std::size_t>> dumps_with_part;
  for (const PlacedThread& thread : unusual) {
    const std::string name = name_of_waiting(thread, baseline);
    const bool is_constant = dumps_with_name.at(name).size() == dumps;
    const std::string loop = "a loop of " + short_name_of(up_to_entry(thread).place.back());
    const auto part = parts.try_emplace(name, is_constant ? name : loop).first;
    dumps_with_part[part->second].insert(thread.dump);
  }
  std::erase_if(
      parts, [&](const auto& one) { return 2 * dumps_with_part.at(one.second).size() <= dumps; });
  return parts;
}

/// Returns for each dump how many of its threads are in that function.
std::vector<std::size_t> counts_in(const reports::StackFrame& function,
                                   std::span<const PlacedThread> threads, std::size_t dumps) {
  ENSURE(dumps > 0);
  std::vector<std::size_t> counts(dumps);
  for (const PlacedThread& thread : threads) counts[thread.dump] += thread.is_in(function) ? 1U : 0;
  return counts;
}

/// Returns the most threads that may be in that function in one of the dumps. A truncated stack
/// does not show its entry, so it counts unless the baseline has that thread in another one.
std::size_t most_in(const reports::StackFrame& entry, std::span<const ThreadDump> dumps,
                    std::span<const PlacedThread> threads, std::span<const PlacedThread> baseline) {
  std::vector<std::size_t> counts(dumps.size());
  for (const PlacedThread& thread : threads)
    counts[thread.dump] += !thread.is_truncated && thread.is_in(entry) ? 1U : 0;
  for (std::size_t index = 0; index < dumps.size(); ++index) {
    for (const std::size_t number : dumps[index].truncated) {
      const auto is_it_elsewhere = [&](const PlacedThread& one) {
        return one.label == dumps[index].labels.at(number) && !one.is_truncated &&
               !one.is_in(entry);
      };
      counts[index] += std::ranges::none_of(baseline, is_it_elsewhere) ? 1U : 0;
    }
  }
  return std::ranges::max(counts);
}

/// A truncated stack is compared as far as it goes.
bool may_be_at_one_place(const PlacedThread& one, const PlacedThread& other) {
  const auto is_same = [](const reports::StackFrame& left, const reports::StackFrame& right) {
    return left.line == right.line && left.file == right.file;
  };
  const auto [mine, theirs] = std::ranges::mismatch(one.place, other.place, is_same);
  const bool is_at_my_end = mine == one.place.end();
  const bool is_at_their_end = theirs == other.place.end();
  return (is_at_my_end && (is_at_their_end || one.is_truncated)) ||
         (is_at_their_end && other.is_truncated);
}

std::string heading_of_thread(const StalledThread& thread) {
  const std::string subject =
      fmt::format("A {}{}{}", thread.is_promise ? "promise" : "thread",
                  thread.application.empty() ? "" : " of ", thread.application);
  if (thread.state == ThreadState::has_ended)
    return fmt::format("{} in {} has ended, or has not started. In the baseline it waits here.",
                       subject, thread.name);
  if (thread.state == ThreadState::waits_as_usual)
    return subject + " waits here, as in the baseline.";
  return fmt::format(
      "{} waits here{}{}.", subject, thread.state == ThreadState::passes ? " at times" : "",
      thread.has_baseline ? ", and none does in the baseline" : ". The baseline gave no dump");
}

bool differs_steadily(const StalledThread& thread) {
  return thread.state <= ThreadState::has_ended;
}

/// Keeps only the preferred threads, if there is any.
void prefer_threads(std::vector<StalledThread>& threads, const auto& is_preferred) {
  if (std::ranges::any_of(threads, is_preferred)) std::erase_if(threads, std::not_fn(is_preferred));
}

}  // namespace

std::vector<StalledThread> compare_threads(std::span<const ThreadDump> stalled,
                                           std::span<const ThreadDump> usual) {
  if (stalled.empty()) return {};
  const std::vector<PlacedThread> now = placed_threads(stalled);
  const std::vector<PlacedThread> before = placed_threads(usual);
  std::set<std::string> usual_places;
  for (const PlacedThread& thread : now) {
    const auto is_there = [&](const PlacedThread& one) { return may_be_at_one_place(thread, one); };
    if (std::ranges::any_of(before, is_there)) usual_places.insert(lines_of_place(thread.place));
  }
  std::map<std::string, std::set<std::size_t>> dumps_with;
  for (const PlacedThread& one : now) dumps_with[lines_of_place(one.place)].insert(one.dump);
  std::vector<PlacedThread> unusual = now;
  std::erase_if(unusual, [&](const PlacedThread& one) {
    return usual_places.contains(lines_of_place(one.place));
  });
  const std::map<std::string, std::string> parts = parts_by_name(unusual, before, stalled.size());

  std::vector<StalledThread> found;
  std::map<ThreadState, std::vector<PlacedThread>> added;
  const auto add = [&](ThreadState state, const PlacedThread& thread) {
    // Each function in a chain of awaits has promises of its own. The longest stack has them all.
    const auto covers = [&](const PlacedThread& other) {
      return other.is_in(thread.place.front()) && (other.is_own() || !thread.is_own());
    };
    if (thread.is_promise && std::ranges::any_of(added[state], covers)) return;
    added[state].push_back(thread);

    const bool has_ended = state == ThreadState::has_ended;
    StalledThread& one = found.emplace_back(in_state(
        state, thread, has_ended ? name_of_ended(thread) : name_of_waiting(thread, before)));
    one.has_baseline = !usual.empty();
    if (has_ended) {
      one.part = "the end of " + one.name;
    } else if (state != ThreadState::waits_as_usual && parts.contains(one.name)) {
      one.part = parts.at(one.name);
    }
  };

  for (const PlacedThread& thread : now) {
    const auto place = dumps_with.extract(lines_of_place(thread.place));
    if (place.empty()) continue;
    const bool is_steady = 2 * place.mapped().size() > stalled.size();
    const ThreadState differing = is_steady ? ThreadState::waits_elsewhere : ThreadState::passes;
    add(usual_places.contains(place.key()) ? ThreadState::waits_as_usual : differing, thread);
  }

  std::set<std::pair<std::string, std::string>> entries;
  for (const PlacedThread& whole : before) {
    if (whole.is_truncated) continue;
    const PlacedThread thread = up_to_entry(whole);
    const reports::StackFrame& entry = thread.place.back();
    if (!entries.emplace(entry.file, entry.function).second) continue;
    const std::size_t expected = std::ranges::min(counts_in(entry, before, usual.size()));
    const std::size_t left = most_in(entry, stalled, now, before);
    // A library may have a thread for each connection, so only the end of its last one counts.
    const bool is_counted = thread.is_own() && !thread.is_promise;
    if (left < expected && (is_counted || left == 0)) add(ThreadState::has_ended, thread);
  }
  return found;
}

std::vector<reports::StackTrace> stacks_of_stall(std::vector<StalledThread> threads) {
  const auto differs = [](const StalledThread& one) { return one.state <= ThreadState::passes; };
  if (std::ranges::none_of(threads, differs)) prefer_threads(threads, &StalledThread::is_own);
  prefer_threads(threads, differs);
  stable_sort_by(threads, [](const StalledThread& one) {
    return std::tuple(!differs_steadily(one), !one.is_own, one.state);
  });

  std::vector<reports::StackTrace> stacks;
  std::set<std::string> known;
  for (const StalledThread& thread : threads) {
    const std::string heading = heading_of_thread(thread);
    if (known.insert(heading + lines_of_place(thread.frames)).second)
      stacks.push_back({heading, thread.frames});
  }
  return stacks;
}

std::string signature_of_stall(std::vector<StalledThread> threads) {
  std::erase_if(threads, [](const StalledThread& one) { return one.part.empty(); });
  // Once the user's code is stuck, the state of its libraries depends on the faults that followed.
  prefer_threads(threads, &StalledThread::is_own);

  std::map<std::pair<std::string, std::string>, std::set<std::string>> names;
  for (const StalledThread& thread : threads) {
    const std::string verb = thread.state == ThreadState::has_ended ? "ended:" : "waits in";
    const std::string subject = thread.application.empty() ? "" : thread.application + " ";
    names[{subject + verb, thread.part}].insert(thread.name);
  }
  std::set<std::string> parts;
  for (const auto& [key, of_part] : names)
    parts.insert(fmt::format("{} {}", key.first, fmt::join(of_part, " | ")));
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace faultline::harness
