#include "base/regex.h"

#include <re2/re2.h>

#include <string>

namespace faultline {

Result<Regex> Regex::compile(std::string_view pattern, Groups groups) {
  if (pattern.size() > pattern_bytes_max)
    return Error(Errc::too_large, "longer than " + std::to_string(pattern_bytes_max) + " bytes");
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(memory_bytes_max);
  options.set_never_capture(groups == Groups::ignored);
  auto compiled =
      std::make_shared<const RE2>(re2::StringPiece(pattern.data(), pattern.size()), options);
  if (compiled->ok()) return Regex(std::move(compiled));
  return Error(
      compiled->error_code() == RE2::ErrorPatternTooLarge ? Errc::too_large : Errc::malformed,
      compiled->error());
}

int Regex::program_size() const { return compiled_->ProgramSize(); }

bool Regex::matches(std::string_view text) const {
  return RE2::FullMatch(re2::StringPiece(text.data(), text.size()), *compiled_);
}

std::vector<std::string_view> Regex::groups(std::string_view text) const {
  const int count = 1 + compiled_->NumberOfCapturingGroups();
  std::vector<re2::StringPiece> pieces(static_cast<std::size_t>(count));
  std::vector<std::string_view> found;
  if (compiled_->Match(re2::StringPiece(text.data(), text.size()), 0, text.size(), RE2::ANCHOR_BOTH,
                       pieces.data(), count)) {
    for (const re2::StringPiece& piece : pieces) found.emplace_back(piece.data(), piece.size());
  }
  return found;
}

}  // namespace faultline
