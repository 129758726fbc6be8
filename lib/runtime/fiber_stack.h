// A pool of fiber stacks with guard pages.
//
// One mapping holds many stacks, each with an inaccessible guard page below it. Ten thousand fibers
// thus stay far below the kernel's limit on mappings, and a fork has few mappings to copy. Guards
// use MADV_GUARD_INSTALL (Linux 6.13), which needs no extra mapping. Older kernels fall back to
// mprotect. A stack keeps the pages that it has touched until it is trimmed. The pool trims all
// free stacks except the most recently used.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

namespace faultline {

/// One stack: [low, high), growing down from `high`. The page below `low` is the guard.
struct FiberStack {
  std::byte* low = nullptr;
  std::byte* high = nullptr;

  std::size_t size() const { return static_cast<std::size_t>(high - low); }
};

/// Gives the pages of [stack.low, sp) back to the kernel; they read as zeros when touched again.
/// `sp` lies inside the stack.
void trim_stack(const FiberStack& stack, const std::byte* sp);

class FiberStackPool {
 public:
  explicit FiberStackPool(std::size_t usable_bytes = default_bytes);
  ~FiberStackPool();
  FiberStackPool(const FiberStackPool&) = delete;
  FiberStackPool& operator=(const FiberStackPool&) = delete;

  /// Returns a free stack or a new stack. Aborts the program if the kernel refuses the memory.
  FiberStack take();
  /// Requires: no fiber runs on the stack any more.
  void give_back(FiberStack stack);

  /// The address space reserved for each stack. It allows for the much larger frames of sanitizer
  /// builds, and only touched pages cost memory.
  static constexpr std::size_t default_bytes = 256 * 1024;

 private:
  void map_slab();

  // These members never change.
  const std::size_t usable_bytes_;
  // These members change, and exist only in memory.
  std::vector<FiberStack> free_;
  std::vector<std::byte*> slabs_;
};

}  // namespace faultline
