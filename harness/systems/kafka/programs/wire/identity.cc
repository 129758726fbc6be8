#include "harness/systems/kafka/programs/wire/identity.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <nlohmann/json.hpp>

namespace faultline::harness {
namespace {

constexpr std::size_t value_bytes_kept = 201;  // one more than a page shows, so that it can mark the cut

Result<std::shared_ptr<const RE2>> compiled_pattern(const std::string& pattern) {
  auto compiled = std::make_shared<const RE2>(pattern, RE2::Quiet);
  if (!compiled->ok()) return Error(Errc::invalid_argument, "this is no pattern in RE2's syntax: " + compiled->error());
  return compiled;
}

// The first group, or the whole match if the pattern has no group.
std::optional<std::string_view> search(const RE2& pattern, std::string_view text) {
  re2::StringPiece found[2];
  const int count = pattern.NumberOfCapturingGroups() > 0 ? 2 : 1;
  if (!pattern.Match({text.data(), text.size()}, 0, text.size(), RE2::UNANCHORED, found, count)) return std::nullopt;
  return std::string_view(found[count - 1].data(), found[count - 1].size());
}

}  // namespace

Result<Identity> Identity::of(const Program& program) {
  Identity identity;
  if (Result<PassedEnvironment> passed = PassedEnvironment::of(program.pass_environment)) identity.secrets_ = *std::move(passed);
  identity.id_ = program.id;
  identity.is_last_value_ = program.guarantee == checkers::Guarantee::last_value;
  if (program.id.starts_with('/')) {
    try {
      (void)nlohmann::json::json_pointer(program.id);
    } catch (const nlohmann::json::exception&) {
      return Error(Errc::invalid_argument, "in a JSON pointer, '~' is written as '~0' and '/' as '~1'");
    }
  } else if (!program.id.empty() && program.id != "key") {
    identity.id_pattern_ = TRY(compiled_pattern(program.id));
  }
  if (!program.confirms.empty()) identity.confirmation_ = TRY(compiled_pattern(program.confirms));
  return identity;
}

std::optional<std::string> Identity::find_in(std::string_view value) const {
  if (id_pattern_) {
    const std::optional<std::string_view> found = search(*id_pattern_, value);
    return found ? std::optional(std::string(*found)) : std::nullopt;
  }
  if (!id_.starts_with('/')) return std::string(value);
  constexpr int depth_max = 100;  // the library writes values by recursion
  const auto json = nlohmann::json::parse(value, [](int depth, auto, nlohmann::json&) { return depth < depth_max; }, false);
  const nlohmann::json::json_pointer pointer(id_);
  try {
    const nlohmann::json& found = json.at(pointer);
    return found.is_string() ? found.get<std::string>() : found.dump();
  } catch (const nlohmann::json::exception&) {  // the value is no JSON, or has no such member
    return std::nullopt;
  }
}

checkers::OutputRecord Identity::of_record(std::string topic, std::string_view key, std::string_view value) const {
  std::string id = id_ == "key" ? std::string(key) : find_in(value).value_or(std::string(value));
  if (id_.empty() && !key.empty() && !confirmation_ && !is_last_value_) id = fmt::format("{}: {}", key, value);
  return {std::move(topic), secrets_.masked(key), secrets_.masked(id), secrets_.masked(value).substr(0, value_bytes_kept)};
}

std::optional<checkers::OutputRecord> Identity::of_line(std::string_view line) const {
  const std::optional<std::string> found = find_in(line);
  if (!found || line.empty()) return std::nullopt;
  const std::string value(line.substr(0, value_bytes_kept));
  if (is_last_value_) return checkers::OutputRecord{"", *found, std::string(line), value};
  return checkers::OutputRecord{"", "", *found, value};
}

std::optional<std::string> Identity::confirmed_by(std::string_view line) const {
  const std::optional<std::string_view> found = confirmation_ ? search(*confirmation_, line) : std::nullopt;
  if (!found) return std::nullopt;
  if (confirmation_->NumberOfCapturingGroups() > 0) return secrets_.masked(*found);
  const std::string_view rest(found->end(), line.end());
  return secrets_.masked(rest.substr(std::min(rest.size(), rest.find_first_not_of(" \t:"))));
}

std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max) {
  std::string text = "'";
  for (const char byte : bytes.substr(0, bytes_max))
    text += byte >= ' ' && byte <= '~' ? std::string(1, byte) : fmt::format("\\x{:02x}", static_cast<std::uint8_t>(byte));
  return text + (bytes.size() > bytes_max ? "...'" : "'");
}

}  // namespace faultline::harness
