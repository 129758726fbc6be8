#include "checkers/linearizability/text.h"

#include <fmt/format.h>

#include "checkers/labels.h"

namespace faultline::linearizability {
namespace {

constexpr std::size_t values_shown = 8;
constexpr std::size_t letters_shown = 40;

}  // namespace

Sentence value_text(Value value) {
  return value == nil ? "nil" : Sentence(checkers::part::Value{value});
}

Sentence values_text(std::span<const Value> values) {
  Sentence text = "[";
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values.size() > values_shown && i == values_shown / 2) {
      i = values.size() - values_shown / 2;
      text += say(" ... {} more ...", values.size() - values_shown);
    }
    if (i > 0) text += " ";
    text += value_text(values[i]);
  }
  return text + "]";
}

std::string shortened(std::string_view text) {
  if (text.size() <= letters_shown) return fmt::format("\"{}\"", text);
  return fmt::format("\"{}...{}\"", text.substr(0, checkers::letter_start(text, letters_shown / 2)),
                     text.substr(checkers::letter_start(text, text.size() - letters_shown / 2)));
}

}  // namespace faultline::linearizability
