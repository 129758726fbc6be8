#include "base/probe.h"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

constinit thread_local const ProbeListener::Hear* youngest_listener = nullptr;

}  // namespace

void reachable(const Probe& probe, std::int32_t subject) {
  if (youngest_listener != nullptr) (*youngest_listener)(probe, subject);
}

const Probe* find_probe(std::span<const Probe* const> catalog, std::string_view name) {
  const auto found = std::ranges::find(catalog, name, &Probe::name);
  return found == catalog.end() ? nullptr : *found;
}

ProbeListener::ProbeListener(Hear hear)
    : hear_(std::move(hear)), older_(std::exchange(youngest_listener, &hear_)) {}
ProbeListener::~ProbeListener() { youngest_listener = older_; }

}  // namespace faultline
