// Reads Jepsen's history.txt and jepsen.log (old and new), skipping lines that are not events.
// - A line of history.txt looks like "5<TAB>:invoke<TAB>:cas<TAB>[1 2]".
// - A line of jepsen.log ends with the same fields: "INFO jepsen.util - 5 :invoke :cas [1 2]".
#include "checkers/formats/line_syntax.h"
#include "checkers/formats/read/form_parser.h"
#include "checkers/formats/read/named_processes.h"
#include "checkers/formats/read/readers.h"

namespace faultline::formats {

namespace {

class JepsenLogReader final : public EventReader {
 public:
  explicit JepsenLogReader(TextInput& input) : input_(input), parser_(Notation::edn, arena_) {}

  Result<bool> next(Event& event) override {
    for (;;) {
      input_.consume(line_size_);
      line_size_ = 0;
      arena_.clear();
      const std::optional<Line> line = TRY(next_line(input_));
      if (!line) return false;
      line_size_ = line->size;
      const std::optional<std::size_t> at = jepsen_event_at(line->text);
      if (!at && resembles_jepsen_event(line->text))
        return input_.error(0,
                            "this line has an operation, but is no event: expected a process (an "
                            "integer or a keyword), and then :invoke, :ok, :fail or :info");
      if (!at) continue;
      TRY(read_event(line->text, *at, event));
      return true;
    }
  }

  Error error(const Value& where, std::string_view message) const override {
    return input_.error(event_at_ + where.position(), message);
  }

 private:
  Result<> read_event(std::string_view line, std::size_t at, Event& event) {
    event = {};
    event_at_ = at;
    parser_.start(line, true, at);

    Value process;
    TRY(read(process));

    Value type;
    TRY(read(type));
    for (const EventType each :
         {EventType::invoke, EventType::ok, EventType::fail, EventType::info}) {
      if (type.text() == to_string(each)) event.type = each;
    }

    Value f;
    TRY(read(f));
    if (!f.is_name() && !f.is_nil())
      return error(f, "expected the operation's name (:read, :write, ...) after its type");
    event.f = f.text();
    TRY(processes_.identify(process, event, *this));

    // Nemesis output and exception text may not be valid EDN. So skip the former, and tolerate an
    // unparsable error field unless the operation succeeded.
    if (!event.client) return {};
    TRY(read(event.value));
    const Result<> rest = read(event.error);
    if (!rest && event.type == EventType::ok) return rest.error();
    return {};
  }

  // Reads the next value of the line. At the end of the line, the value stays nil.
  Result<> read(Value& value) {
    if (parser_.skip() == FormParser::Status::malformed)
      return input_.error(parser_.position(), parser_.message());
    if (parser_.at_end()) return {};
    if (parser_.parse(value) != FormParser::Status::done)
      return input_.error(parser_.position(), parser_.message());
    return {};
  }

  TextInput& input_;
  Arena arena_;
  FormParser parser_;
  NamedProcesses processes_{/*has_only_events=*/false};
  std::size_t line_size_ = 0;
  std::size_t event_at_ = 0;
};

}  // namespace

std::unique_ptr<EventReader> make_jepsen_log_reader(TextInput& input) {
  return std::make_unique<JepsenLogReader>(input);
}

}  // namespace faultline::formats
