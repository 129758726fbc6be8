#include "app/explain/thread_dump.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

namespace faultline::harness {
namespace {

using Frames = std::vector<reports::StackFrame>;

constexpr std::size_t frames_per_thread_max = 200;

/// Returns the frame that ends with this line. Go has the function in the line before it.
std::optional<reports::StackFrame> frame_in(const std::string& line, const std::string& previous) {
  static const RE2 python(R"re(\s+File "(.*)", line (\d+) in (.*))re");
  static const RE2 jvm(R"(\s+at (?:\S*/)?((?:[\w$]+\.)*)([\w$]+\.[^.(]+)\(([\w$]+\.\w+):(\d+)\))");
  static const RE2 go(R"(\t(\S+\.\w+):(\d+)(?: .*)?)");

  reports::StackFrame frame;
  if (RE2::FullMatch(line, python, &frame.file, &frame.line, &frame.function)) return frame;
  if (std::string package;
      RE2::FullMatch(line, jvm, &package, &frame.function, &frame.file, &frame.line)) {
    std::ranges::replace(package, '.', '/');
    frame.file = package + frame.file;
    return frame;
  }
  if (!RE2::FullMatch(line, go, &frame.file, &frame.line) || previous.starts_with("created by "))
    return std::nullopt;
  frame.function = previous.substr(0, previous.rfind('('));
  return frame;
}

/// Returns the folder of Go's standard library, which the runtime's own frames show.
std::string go_root_in(const ThreadDump& dump) {
  for (const Frames& frames : dump.threads) {
    for (const reports::StackFrame& frame : frames) {
      const std::size_t at = frame.file.rfind("/runtime/");
      if (frame.function.starts_with("runtime.") && at != std::string::npos)
        return frame.file.substr(0, at + 1);
    }
  }
  return {};
}

/// Returns the place of a thread in the user's code, or an empty string if it has none.
std::string own_place_of(const Frames& frames) {
  std::string place;
  for (const reports::StackFrame& frame : frames) {
    if (frame.is_own) place += fmt::format("{}:{} ", frame.file, frame.line);
  }
  return place;
}

/// Returns whether the user's code has called its language's own means to wait for another thread.
bool waits_for_thread(const Frames& frames) {
  static const RE2 of_runtime(
      R"(/src/(sync|runtime)/|^java/(util/concurrent|lang)/|/python[\d.]+/(threading|queue|concurrent)\b)");
  const auto own = std::ranges::find_if(frames, &reports::StackFrame::is_own);
  return own != frames.begin() && RE2::PartialMatch(std::prev(own)->file, of_runtime);
}

}  // namespace

bool is_installed(const std::string& file) {
  static const RE2 folders(
      R"(/(site-packages|dist-packages|python\d\.\d+|node_modules|pkg/mod|vendor)/)");
  return RE2::PartialMatch(file, folders);
}

ThreadDump read_thread_dump(std::span<const std::string> lines, const FindSource& find_source) {
  static const RE2 heading(R"(Thread |Current thread |Handler of |goroutine \d|")");
  // CPython's faulthandler gives up after 100 frames. That of 3.15 also does so at the frame that
  // the interpreter puts below an __init__, once it has specialised the call.
  static const RE2 gives_up(R"(  (\.\.\.|<\w+ frame>))");
  ThreadDump dump;
  std::string previous;
  std::optional<std::size_t> handler;
  std::set<std::string> with_other_code;
  for (const std::string& line : lines) {
    constexpr std::string_view notice = "Other code runs as ";
    if (line.starts_with(notice)) with_other_code.insert(line.substr(notice.size()));
    re2::StringPiece rest(line);
    if (RE2::Consume(&rest, heading)) {
      dump.threads.emplace_back();
      dump.labels.emplace_back(rest.data(), rest.size());
    }
    if (line.starts_with("Handler of ")) handler = dump.threads.size() - 1;
    if (line.starts_with("Thread of a promise")) dump.has_promises = true;

    std::optional<reports::StackFrame> frame = frame_in(line, std::exchange(previous, line));
    if (dump.threads.empty()) continue;
    if (frame && dump.threads.back().size() < frames_per_thread_max) {
      dump.threads.back().push_back(*std::move(frame));
    } else if (frame || RE2::FullMatch(line, gives_up)) {
      dump.truncated.insert(dump.threads.size() - 1);
    }
  }

  dump.go_root = go_root_in(dump);
  for (Frames& frames : dump.threads) {
    for (reports::StackFrame& frame : frames) {
      const bool is_foreign = is_installed(frame.file) || with_other_code.contains(frame.file) ||
                              (!dump.go_root.empty() && frame.file.starts_with(dump.go_root));
      const auto source = is_foreign ? std::nullopt : find_source(frame.file, frame.line);
      frame.is_own = source.has_value();
      if (source) std::tie(frame.file, frame.source) = *source;
    }
  }
  if (handler) dump.handler = std::exchange(dump.threads[*handler], {});
  return dump;
}

std::vector<std::string> dump_of_interrupt(std::span<const std::string> lines) {
  static const RE2 frame(R"re((  File ".*", line \d+),( in .*))re");
  std::vector<std::string> dump;  // A traceback has its outermost frame first.
  for (const std::string& line : lines) {
    if (line.starts_with("Traceback (")) dump.clear();
    if (std::string place, function; RE2::FullMatch(line, frame, &place, &function))
      dump.push_back(place + function);
    if (line != "KeyboardInterrupt" || dump.empty()) continue;

    dump.emplace_back("Thread of the interrupt:");
    std::ranges::reverse(dump);
    return dump;
  }
  return {};
}

bool is_of_runtime(const reports::StackFrame& frame, const ThreadDump& dump) {
  static const RE2 wrapper(R"(\.(gowrap|deferwrap)\d+$)");
  static const RE2 standard(R"(^(javax?|jdk|sun|com/sun|kotlin|scala)/|^<frozen |/python\d\.\d+/)");
  // With -trimpath, only the paths of Go's own packages begin without a host name.
  static const RE2 trimmed(R"([^./]+/.*\.(go|s))");
  if (RE2::PartialMatch(frame.function, wrapper)) return true;
  if (frame.is_own || frame.file.find("-packages/") != std::string::npos) return false;
  if (!dump.go_root.empty()) return frame.file.starts_with(dump.go_root);
  return RE2::PartialMatch(frame.file, standard) ||
         (RE2::FullMatch(frame.file, trimmed) && !frame.function.starts_with("main."));
}

void disown_stale_frames(ThreadDump& dump,
                         const std::function<bool(const std::string& file)>& may_have_changed) {
  for (Frames& frames : dump.threads) {
    std::string called;
    for (reports::StackFrame& frame : frames) {
      const bool names_call = !called.empty() && frame.source.find(called) != std::string::npos;
      called = frame.function.substr(frame.function.rfind('.') + 1);
      if (!frame.is_own || names_call || !may_have_changed(frame.file)) continue;
      frame.is_own = false;
      frame.source.clear();
    }
  }
}

reports::StackTrace waiting_stack(const ThreadDump& held, const ThreadDump& released,
                                  const std::string& request) {
  if (held.threads.empty())
    return {
        "There is none, because the program printed no thread dump. Python, the JVM, Go and "
        "Node can print one."};
  const auto has_own_frame = [](const Frames& frames) { return !own_place_of(frames).empty(); };
  if (std::ranges::none_of(held.threads, has_own_frame))
    return {
        fmt::format("No line is blamed, because no thread was in a source file of the project at "
                    "{}. The client may send it in the background, or the code that ran differs "
                    "from its source.",
                    request)};
  if (released.threads.empty())
    return {"There is none, because the program exited before its threads could be dumped."};

  std::map<std::string, std::size_t> there_anyway;
  for (const Frames& frames : released.threads) ++there_anyway[own_place_of(frames)];
  const Frames* waiting = nullptr;
  for (const Frames& frames : held.threads) {
    if (!has_own_frame(frames)) continue;
    if (std::size_t& count = there_anyway[own_place_of(frames)]; count > 0) {
      --count;
      continue;
    }
    // A thread that waits for the sender is held up too, whichever of them is printed first.
    if (waiting == nullptr || (waits_for_thread(*waiting) && !waits_for_thread(frames)))
      waiting = &frames;
  }
  if (waiting != nullptr) return {fmt::format("The program waits here for {}.", request), *waiting};
  return {
      fmt::format("No line is blamed, because no thread of yours was seen to wait for {}. The "
                  "client may send it in the background.",
                  request)};
}

std::optional<reports::StackTrace> handling_stack(const ThreadDump& held,
                                                  const ThreadDump& released,
                                                  const TracedRequest& write) {
  const Frames waiting = write.is_one_way ? Frames() : waiting_stack(held, released, "").frames;
  const Frames& frames = waiting.empty() ? held.handler : waiting;
  if (own_place_of(frames).empty()) return std::nullopt;

  const std::string record = write.id.empty() ? "the record" : write.id;
  const char* action = waiting.empty() ? "passes the record to a library" : "waits for the write";
  if (write.role == TracedRequest::Role::usual_write)
    return {
        {fmt::format(
             "The program received {}, and sent no write of it. Without faults, your code {} here.",
             record, action),
         frames}};
  return {{fmt::format("Your code last handled {} with {}. At the first attempt it {} here, and "
                       "the mistake may be in what follows.",
                       record, write.text, action),
           frames}};
}

}  // namespace faultline::harness
