// Finds the signs of a programming error in a server's log, whatever the faults were: an exception
// that only such an error throws, a panic, a failed assertion, or a thread that has died. Pure.
//
// The level of a line is no such sign, because a sound server logs many errors under faults. So the
// reader knows what the runtimes print: the JVM, Node.js, Python, Go, Rust, Erlang, C and C++.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::harness {

struct LoggedMistake {
  std::string text;        // The line that names it, such as "KeyError: 'a'".
  std::string place{};     // The function that has thrown, if the stack names one.
  std::string context{};   // The lines of the report without the frames of its stack.
  bool is_thrown = false;  // Otherwise only the death of a thread makes it a mistake.
  std::uint64_t report{};  // Its number among MistakeReader::reports().

  /// Returns what is the same each time that this mistake is made.
  std::string signature() const;
};

/// Leaves out the words that differ between two crashes of one kind: times, ids, offsets and paths.
std::string constant_words(std::string line);

/// Returns whether the line is a frame of a stack, as Java, Node.js and .NET print it.
bool is_stack_frame(std::string_view line);

/// Reads the lines of one process. A report has several lines, and the later ones may show that it
/// is harmless. So a mistake is returned with the first line after its report.
class MistakeReader {
 public:
  std::vector<LoggedMistake> take(std::string_view line);
  /// Ends the report that the last lines have begun.
  std::optional<LoggedMistake> finish();
  /// Returns how many reports have begun. Not each of them is a mistake.
  std::uint64_t reports() const { return reports_; }

 private:
  enum class State : std::uint8_t {
    idle,
    java,
    python_start,  // A traceback is about to begin.
    python_frames,
    python_end,  // The exception has been named, but another one may replace it.
    rust_message,
    erlang_value,
    complete,
  };

  void begin(std::string_view line);
  void open(State state, std::string_view line, bool is_thrown);
  bool continues(std::string_view line);
  bool continues_java(std::string_view line);
  bool continues_python(std::string_view line);
  void add_context(std::string_view line);

  State state_ = State::idle;
  LoggedMistake open_;
  bool has_thread_died_ = false;
  bool has_frame_ = false;
  bool needs_frame_ = false;  // Any line can mention the name of an exception.
  std::uint64_t reports_ = 0;
};

}  // namespace faultline::harness
