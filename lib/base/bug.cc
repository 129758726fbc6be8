#include "base/bug.h"

#include <algorithm>
#include <utility>

namespace faultline {

ArmedBugs::ArmedBugs(std::vector<const Bug*> bugs)
    : bugs_(std::move(bugs)), older_(std::exchange(current_, bugs_.empty() ? nullptr : this)) {}

ArmedBugs::~ArmedBugs() { current_ = older_; }

bool ArmedBugs::contains(const Bug& known) const {
  return std::ranges::find(bugs_, &known) != bugs_.end();
}

const Bug* find_bug(std::span<const Bug* const> catalog, std::string_view name) {
  const auto found = std::ranges::find(catalog, name, &Bug::name);
  return found == catalog.end() ? nullptr : *found;
}

}  // namespace faultline
