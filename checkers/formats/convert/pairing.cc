#include "checkers/formats/convert/pairing.h"

#include <fmt/format.h>

#include <utility>

namespace faultline::formats {

Result<> Pairing::open(const Event& event, std::uint32_t operation, const EventReader& reader) {
  if (completions_only_)
    return reader.error("the history has an invocation here, but earlier completions had none");
  any_invocation_ = true;

  const Invoked invoked{operation, std::string(event.f)};
  const Value number = event.fields.find("op");
  if (number.is_integer()) {
    if (by_number_.emplace(number.integer(), invoked).second) return {};
    return reader.error(number, "an operation with this number is still under way");
  }

  if (!event.process) {
    if (nameless_)
      return reader.error(
          "without \"process\" only one operation can be under way; give each event its process");
    nameless_ = invoked;
    return {};
  }

  if (of_processes(event).emplace(*event.process, invoked).second) return {};
  return reader.error(event.fields.find("process"),
                      "this process has an operation under way; give operations numbers (\"op\") "
                      "if it may have several");
}

std::optional<Pairing::Invoked> Pairing::take(const Event& event) {
  const Value number = event.fields.find("op");
  if (!number.is_integer() && !event.process) return std::exchange(nameless_, std::nullopt);
  auto entry = number.is_integer() ? by_number_.extract(number.integer())
                                   : of_processes(event).extract(event.process.value_or(0));
  // A completion need not repeat the function.
  if (entry.empty() && event.f.empty() && !number.is_integer())
    entry = drains_.extract(event.process.value_or(0));
  if (entry.empty()) return std::nullopt;
  return std::move(entry.mapped());
}

Result<std::optional<std::uint32_t>> Pairing::close(const Event& event, const EventReader& reader) {
  if (const std::optional<Invoked> invoked = take(event)) {
    if (event.f.empty() || invoked->f.empty() || event.f == invoked->f)
      return std::optional(invoked->operation);
    return reader.error(event.fields.find("f"),
                        fmt::format("the operation was invoked as \"{}\"", invoked->f));
  }

  if (any_invocation_) {
    const Value number = event.fields.find("op");
    return reader.error(number.is_integer() ? number : event.fields.find("process"),
                        "this completes an operation that is not under way");
  }
  completions_only_ = true;
  return std::optional<std::uint32_t>();
}

}  // namespace faultline::formats
