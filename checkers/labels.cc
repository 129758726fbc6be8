#include "checkers/labels.h"

#include "base/names/printable.h"

namespace faultline::checkers {

std::size_t letter_start(std::string_view text, std::size_t at) {
  constexpr std::size_t continuations_max = 3;
  for (std::size_t back = 0; at < text.size() && back <= at && back <= continuations_max; ++back) {
    if ((static_cast<unsigned char>(text[at - back]) & 0xc0U) != 0x80) return at - back;
  }
  return at;
}

std::string dot_label(std::string_view text) {
  std::string label;
  for (const char letter : quotable(text)) {
    label += letter;
    if (letter == '&') label += "amp;";
  }
  return label;
}

}  // namespace faultline::checkers
