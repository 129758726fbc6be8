#include "base/reachable.h"

#include <utility>

namespace faultline {
namespace {

constinit thread_local const MarkListener::Hear* youngest_listener = nullptr;

}  // namespace

void reachable(Mark mark, std::int32_t subject) {
  if (youngest_listener != nullptr) (*youngest_listener)(mark, subject);
}

MarkListener::MarkListener(Hear hear) : hear_(std::move(hear)), older_(std::exchange(youngest_listener, &hear_)) {}
MarkListener::~MarkListener() { youngest_listener = older_; }

}  // namespace faultline
