#include "harness/programs/logged_mistakes.h"

#include <re2/re2.h>

#include <utility>

#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t mistake_bytes_max = 300;  // Of each line that is kept.
constexpr std::size_t context_bytes_max = 4096;

// A log need not be valid UTF-8.
struct LinePattern {
  explicit LinePattern(const std::string& pattern) : expression(pattern, RE2::Latin1) {}

  template <class... Captures>
  bool operator()(std::string_view line, Captures*... captures) const {
    return RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), expression, captures...);
  }

  RE2 expression;
};

struct RuntimePatterns {
  // Servers also throw IllegalArgumentException and BufferUnderflowException to refuse bad input.
  const std::string java_class =
      R"((?:java\.(?:lang|util|nio)|scala|kotlin)\.(?:NullPointer|IllegalState)"
      R"(|IllegalMonitorState|ClassCast|Arithmetic|\w*IndexOutOfBounds|NegativeArraySize)"
      R"(|ArrayStore|NoSuchElement|ConcurrentModification|UnsupportedOperation|Assertion|Match)"
      R"(|BufferOverflow|StackOverflow|NotImplemented)(?:Exception|Error)\b)";
  const LinePattern names_java_mistake{java_class};
  const LinePattern begins_java_mistake{"^(?:Caused by: )?" + java_class};
  const LinePattern names_node_mistake{
      R"(^(?:TypeError|ReferenceError|RangeError|AssertionError)(?: \[\w+\])?: )"};
  const LinePattern begins_exception{R"(^(?:Caused by: )?(?:[\w$]+\.)+[A-Z][\w$]*(?::|$))"};
  const LinePattern own_frame{R"(^\s+at (?:\S*/)?(?:[\w$]+\.)*([\w$]+\.[\w$<>]+)\()"};
  const LinePattern runtime_frame{R"(^\s+at (?:\S*/)?(?:java|javax|jdk|sun|scala|kotlin)\.)"};
  const LinePattern java_thread_dies{R"(^Exception in thread "|\bUncaught exception in thread\b)"};

  const LinePattern python_thread_dies{
      R"(^Exception in thread [^"].*:$|\bTask exception was never retrieved$)"};
  const LinePattern python_frame{R"(^  File ".*", line \d+, in (\S+))"};
  const LinePattern python_mistake{
      R"(^(?:Assertion|Attribute|Name|UnboundLocal|Type|Index|Key|ZeroDivision|Recursion)"
      R"(|NotImplemented)Error\b)"};
  const LinePattern python_replaces{
      R"(^(?:During handling of the above exception|The above exception was the direct cause))"};

  // The thread of a connection may end with it.
  const LinePattern broken_connection{
      R"(^(?:ConnectionReset|ConnectionAborted|BrokenPipe)Error\b)"
      R"(|java\.net\.SocketException: (?:Connection reset|Broken pipe))"};

  const LinePattern rust_panic{R"(^thread '.*' (?:\(\d+\) )?panicked at (.*))"};
  const LinePattern erlang_mistake{
      R"(\bexception error: (?:no function clause|undefined function|no true branch|bad function)"
      R"(|bad key|bad map|an error occurred when evaluating an arithmetic))"
      R"(|\{(?:function_clause|undef|badarith|if_clause),\s*\[)"};
  // Erlang programs match only the success of a call, and mean to crash on its error.
  const LinePattern erlang_mismatch{
      R"(\bexception error: no (?:match of right hand side value|case clause matching)(.*))"
      R"(|\{\{(?:badmatch|case_clause),(.*))"};
  const LinePattern erlang_failure{R"(^\s*(?:\{\s*(?:error|'EXIT'|badrpc|timeout)\b|timeout\b))"};

  const LinePattern one_line{
      // Go
      R"(^panic: |^fatal error: (?:concurrent map|all goroutines|sync: )|^WARNING: DATA RACE)"
      R"(|\bpanic serving |(?i:\brecovered (?:from )?(?:a )?panic\b|\bpanic recovered\b))"
      R"(|\bruntime error: (?:invalid memory address|index out of range|slice bounds out of range)"
      R"(|integer divide by zero))"
      // C and C++, their sanitizers, and PostgreSQL
      R"(|\bAssertion [`'].*' failed\.|^Assertion failed: |^terminate called )"
      R"(|^\*\*\* (?:stack smashing|buffer overflow) detected|^free\(\): (?:double free|invalid))"
      R"(|\b(?:ERROR|WARNING): (?:Address|Thread|Memory)Sanitizer: |:\d+:\d+: runtime error: )"
      R"(|^TRAP: [Ff]ailed ?Assert|\bPANIC:  |\bwas terminated by signal 11\b)"};
};

const RuntimePatterns& runtime_patterns() {
  static const RuntimePatterns patterns;
  return patterns;
}

bool begins_traceback(std::string_view line) {
  return line.ends_with("Traceback (most recent call last):");
}

std::string kept_part(std::string_view line) {
  return std::string(line.substr(0, mistake_bytes_max)) +
         (line.size() > mistake_bytes_max ? "..." : "");
}

// A log in JSON has a whole stack in one line.
std::vector<std::string> unescaped_lines(std::string_view line) {
  std::vector<std::string> lines(1);
  for (std::size_t at = 0; at < line.size(); ++at) {
    const bool is_escape = line[at] == '\\' && at + 1 < line.size();
    const char letter = line[is_escape ? ++at : at];
    if (is_escape && letter == 'n') {
      lines.emplace_back();
    } else {
      lines.back() += is_escape && letter == 't' ? '\t' : letter;
    }
  }
  return lines;
}

}  // namespace

std::string constant_words(std::string line) {
  static const RE2 varying(R"(\S*[\d/]\S*\s*)", RE2::Latin1);
  RE2::GlobalReplace(&line, varying, "");
  return line;
}

bool is_stack_frame(std::string_view line) {
  static const LinePattern frame(R"(^\s+(at \S|\.\.\. \d+ ))");
  return frame(line);
}

// The message of an exception often has a key or a name, so its place tells it apart if it has one.
std::string LoggedMistake::signature() const {
  static const LinePattern name(R"((\w+(?:Exception|Error))\b)");
  std::string exception;
  if (!place.empty() && name(text, &exception)) return exception + " at " + place;
  return constant_words(text);
}

std::vector<LoggedMistake> MistakeReader::take(std::string_view line) {
  std::vector<LoggedMistake> mistakes;
  const auto read = [&](std::string_view one) {
    if (continues(one)) return;
    if (std::optional<LoggedMistake> mistake = finish()) mistakes.push_back(*std::move(mistake));
    begin(one);
  };
  if (line.starts_with('{') && line.contains("\\n")) {
    for (const std::string& one : unescaped_lines(line)) read(one);
  } else {
    read(line);
  }
  return mistakes;
}

std::optional<LoggedMistake> MistakeReader::finish() {
  if (std::exchange(state_, State::idle) == State::idle) return std::nullopt;
  if (needs_frame_ && !has_frame_) return std::nullopt;
  const bool is_loss = has_thread_died_ && !runtime_patterns().broken_connection(open_.text);
  if (!open_.is_thrown && !is_loss) return std::nullopt;
  return std::move(open_);
}

void MistakeReader::open(State state, std::string_view line, bool is_thrown) {
  state_ = state;
  open_ = {.text = kept_part(line), .is_thrown = is_thrown, .report = ++reports_};
  has_thread_died_ = has_frame_ = needs_frame_ = false;
  add_context(line);
}

void MistakeReader::add_context(std::string_view line) {
  if (open_.context.size() < context_bytes_max) open_.context += kept_part(line) + "\n";
}

void MistakeReader::begin(std::string_view line) {
  const RuntimePatterns& is = runtime_patterns();
  std::string rest;
  std::string value;
  if (is.java_thread_dies(line)) {
    open(State::java, line, is.names_java_mistake(line));
    has_thread_died_ = true;
  } else if (is.names_java_mistake(line) || is.names_node_mistake(line)) {
    open(State::java, line, true);
    needs_frame_ = !is.begins_java_mistake(line);
  } else if (is.python_thread_dies(line)) {
    open(State::python_start, line, false);
    has_thread_died_ = true;
  } else if (begins_traceback(line)) {
    open(State::python_frames, line, false);
  } else if (is.rust_panic(line, &rest)) {
    open(rest.ends_with(':') ? State::rust_message : State::complete, line, true);
  } else if (is.erlang_mismatch(line, &rest, &value)) {
    value += rest;
    open(without_blanks(value).empty() ? State::erlang_value : State::complete, line,
         !is.erlang_failure(value));
  } else if (is.erlang_mistake(line) || is.one_line(line)) {
    open(State::complete, line, true);
  }
}

bool MistakeReader::continues(std::string_view line) {
  switch (state_) {
    case State::idle:
    case State::complete: return false;
    case State::java: return continues_java(line);
    case State::python_start:
    case State::python_frames:
    case State::python_end: return continues_python(line);
    case State::erlang_value: open_.is_thrown = !runtime_patterns().erlang_failure(line); break;
    case State::rust_message: break;
  }
  open_.text += " " + kept_part(without_blanks(line));
  add_context(line);
  state_ = State::complete;
  return true;
}

// The root cause decides: an IllegalStateException may only wrap an IOException.
bool MistakeReader::continues_java(std::string_view line) {
  const RuntimePatterns& is = runtime_patterns();
  if (is_stack_frame(line)) {
    has_frame_ = true;
    std::string place;
    if (open_.place.empty() && !is.runtime_frame(line) && is.own_frame(line, &place))
      open_.place = kept_part(place);
    return true;
  }
  if (without_blanks(line).starts_with("Suppressed: ")) return true;

  constexpr std::string_view cause = "Caused by: ";
  const bool is_cause = line.starts_with(cause);
  const bool follows_message = !has_frame_ && (has_thread_died_ || needs_frame_);
  if (!is.begins_exception(line) || !(is_cause || follows_message)) return false;
  open_.text = kept_part(line.substr(is_cause ? cause.size() : 0));
  open_.is_thrown = is.begins_java_mistake(line);
  open_.place.clear();
  needs_frame_ = false;
  add_context(line);
  return true;
}

// The last exception decides: a program may catch a KeyError, and raise an error of its own.
bool MistakeReader::continues_python(std::string_view line) {
  const RuntimePatterns& is = runtime_patterns();
  if (state_ == State::python_frames) {
    std::string place;
    if (is.python_frame(line, &place)) open_.place = kept_part(place);
    if (line.starts_with(' ')) return true;
    open_.text = kept_part(line);
    open_.is_thrown = is.python_mistake(line);
    add_context(line);
    state_ = State::python_end;
    return true;
  }

  if (line.empty()) return true;
  if (state_ == State::python_end) {
    if (!is.python_replaces(line)) return false;
    state_ = State::python_start;
    return true;
  }
  if (begins_traceback(line)) state_ = State::python_frames;
  return state_ == State::python_frames || line.starts_with("future: ");
}

}  // namespace faultline::harness
