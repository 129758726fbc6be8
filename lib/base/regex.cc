#include "base/regex.h"

#include <re2/re2.h>

#include <string>

namespace faultline {

Result<Regex> Regex::compile(std::string_view pattern) {
  if (pattern.size() > pattern_bytes_max)
    return Error(Errc::too_large, "longer than " + std::to_string(pattern_bytes_max) + " bytes");
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(memory_bytes_max);
  options.set_never_capture(true);
  auto compiled = std::make_shared<const RE2>(re2::StringPiece(pattern.data(), pattern.size()), options);
  if (compiled->ok()) return Regex(std::move(compiled));
  return Error(compiled->error_code() == RE2::ErrorPatternTooLarge ? Errc::too_large : Errc::malformed, compiled->error());
}

int Regex::program_size() const { return compiled_->ProgramSize(); }

bool Regex::matches(std::string_view text) const {
  return RE2::FullMatch(re2::StringPiece(text.data(), text.size()), *compiled_);
}

}  // namespace faultline
