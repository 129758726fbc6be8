// Treats arbitrary bytes as a history in one format. Each event is read twice and offered to every
// converter. Nothing may crash, each error must name its location, and the result must not depend
// on how the file is split into chunks.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "checkers/formats/convert/convert.h"
#include "checkers/formats/convert/to_log.h"
#include "checkers/formats/convert/to_messaging.h"
#include "checkers/formats/convert/to_operations.h"
#include "checkers/formats/convert/to_transactions.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/formats/workload.h"

namespace faultline::formats {

// Returns all events as text, followed by any error.
inline std::string all_events(Format format, TextInput& input) {
  std::string text;
  const auto reader = make_reader(format, input);
  Event event;
  for (;;) {
    const Result<bool> more = reader->next(event);
    if (!more) return text + more.error().detail;
    if (!*more) return text;
    text += to_edn(event.key) + to_edn(event.value) + to_edn(event.fields) + "\n";
  }
}

// Returns the result of `converter`, or nothing if the converter refused an event.
template <class Converter>
auto check_text_as(Format format, std::string_view text, Converter converter)
    -> std::optional<decltype(std::move(converter).take())> {
  TextInput input(text, "fuzz");
  const auto reader = make_reader(format, input);
  Event event;
  for (Result<bool> more = reader->next(event); more && *more; more = reader->next(event)) {
    const Result<> added = converter.add(event, *reader);
    if (added) continue;
    ENSURE(added.error().detail.starts_with("fuzz:"));
    return std::nullopt;
  }
  return std::move(converter).take();
}

// Writes the history in every format and as every kind of history. Each attempt must either succeed
// or return an error.
inline void write_again(Format format, std::string_view text) {
  for (const Workload& workload :
       {Workload{WorkloadKind::log}, Workload{WorkloadKind::list_append},
        Workload{WorkloadKind::rw_register}, Workload{WorkloadKind::model, Model::register_},
        Workload{WorkloadKind::model, Model::set}}) {
    for (const Format to : all_formats()) {
      TextInput input(text, "fuzz");
      const auto reader = make_reader(format, input);
      const Result<LeftOut> done = convert(
          *reader, format, to, {.workload = workload, .lossy = true}, [](std::string_view) {});
      ENSURE(done.has_value() || !done.error().detail.empty());
    }
  }
}

inline int fuzz_history(Format format, const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  detect_format(text);
  TextInput with_comments(text, "fuzz");
  ENSURE(load_sample(with_comments).has_value());
  ENSURE(text.ends_with(with_comments.window()));
  guess_workload(format, text, true);
  TextInput whole(text, "fuzz");
  std::string_view rest = text;
  constexpr std::size_t piece = 7;
  TextInput pieces(
      [&rest](std::span<char> span) -> Result<std::size_t> {
        const std::size_t count = std::min({piece, span.size(), rest.size()});
        rest.copy(span.data(), count);
        rest.remove_prefix(count);
        return count;
      },
      "fuzz");
  ENSURE(all_events(format, whole) == all_events(format, pieces));
  for (const Model model : all_models()) check_text_as(format, text, OperationConverter(model));
  for (const bool lists : {true, false}) check_text_as(format, text, TransactionConverter(lists));
  for (const messaging::Checker checker : messaging::all_checkers()) {
    if (const auto read = check_text_as(format, text, MessagingConverter(checker)))
      messaging::check(checker, *read);
  }
  write_again(format, text);
  TextInput input(text, "fuzz");
  const auto reader = make_reader(format, input);
  const auto history = read_log(*reader);
  if (history) events_in_order(*history);
  return 0;
}

}  // namespace faultline::formats
