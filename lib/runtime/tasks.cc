#include "runtime/tasks.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "runtime/sanitizer.h"

namespace faultline {
namespace {

using boost::context::detail::jump_fcontext;
using boost::context::detail::make_fcontext;
using boost::context::detail::transfer_t;

// The layout of __cxa_eh_globals is fixed by the Itanium C++ ABI, section 2.2.2.
struct ExceptionGlobals {
  void* caught_exceptions;
  unsigned uncaught_exceptions;
};

ExceptionGlobals& exception_globals() {
  return *reinterpret_cast<ExceptionGlobals*>(abi::__cxa_get_globals());
}

constexpr std::uintptr_t stack_alignment = 64;

// Yielding fibers may run for this long in total before the loop polls sockets and timers again.
constexpr Duration turn_length = 1ms;
// A fiber that has used less than its share gets up to this much credit over other fibers,
// including all new fibers.
constexpr Duration credit_max = 50ms;

}  // namespace

Wake park(Time deadline) {
  Fiber* fiber = Fiber::current();
  ENSURE(fiber != nullptr);
  return fiber->tasks_->park_current(deadline, true);
}

Wake park_for_disk(Time deadline, const std::function<bool()>& is_done) {
  Wake why = park(deadline);
  const Tasks& tasks = Fiber::current()->tasks();
  while (why == Wake::timed_out && deadline < tasks.pause_excuses_until()) {
    deadline = tasks.pause_excuses_until();
    why = is_done() ? Wake::ready : park(deadline);
  }
  return why;
}

Wake park_uncancellable() {
  Fiber* fiber = Fiber::current();
  ENSURE(fiber != nullptr);
  return fiber->tasks_->park_current(no_deadline, false);
}

void wake(Fiber& fiber) { fiber.tasks().make_ready(fiber, Wake::ready); }

Tasks::~Tasks() { ENSURE(fiber_count_ == 0); }

/// Takes a stack, and constructs the Fiber at its top. Space for the callable is reserved directly
/// below the Fiber.
Fiber& Tasks::place_fiber(std::string_view name, std::size_t callable_bytes, void (*body)(Fiber&)) {
  // A dropped fiber may continue after an uncancellable wait. It is unwound here, so that it cannot
  // start children and then wait for them.
  Fiber* const parent = Fiber::current_;
  if (parent != nullptr && parent->drop_ == Fiber::Drop::pending) unwind(*parent);

  const FiberStack stack = stacks_.take();
  auto top = reinterpret_cast<std::uintptr_t>(stack.high);
  top = (top - sizeof(Fiber)) & ~(stack_alignment - 1);
  void* fiber_location = reinterpret_cast<void*>(top);
  top = (top - callable_bytes) & ~(stack_alignment - 1);

  auto* fiber = new (fiber_location) Fiber(*this, name, next_id_++, stack);
  fiber->callable_ = reinterpret_cast<void*>(top);
  fiber->body_ = body;
  const std::size_t usable = top - reinterpret_cast<std::uintptr_t>(stack.low);
  fiber->context_ = make_fcontext(fiber->callable_, usable, &Tasks::entry);
  sanitizer::create(fiber->sanitizer_, fiber->name_);
  return *fiber;
}

void Tasks::start(Fiber& fiber, TaskGroup* group) {
  fiber.older_ = newest_;
  if (newest_ != nullptr) {
    newest_->newer_ = &fiber;
  } else {
    oldest_ = &fiber;
  }
  newest_ = &fiber;
  ++fiber_count_;
  if (group != nullptr) group->add(fiber);
  fiber.drop_ = dropping_ ? Fiber::Drop::pending : Fiber::Drop::none;
  fiber.served_ = served_floor_;
  ready_.push_back(&fiber);
  announce();
}

void Tasks::entry(transfer_t transfer) {
  Fiber& fiber = *Fiber::current_;
  auto& tasks = *static_cast<Tasks*>(transfer.data);
  tasks.loop_context_ = transfer.fctx;
  sanitizer::entered_fiber(nullptr, tasks.loop_stack_bottom_, tasks.loop_stack_bytes_);
  try {
    fiber.body_(fiber);
  } catch (const FiberUnwind&) {
    ENSURE(fiber.drop_ == Fiber::Drop::unwinding);
  } catch (...) {
    tasks.escaped_ = std::current_exception();
  }
  fiber.state_ = Fiber::State::finished;
  sanitizer::leave_fiber_for_good(tasks.loop_sanitizer_, tasks.loop_stack_bottom_,
                                  tasks.loop_stack_bytes_);
  jump_fcontext(tasks.loop_context_, nullptr);
}

Wake Tasks::park_current(Time deadline, bool cancellable) {
  Fiber& fiber = *Fiber::current_;
  if (fiber.is_dropped()) [[unlikely]]
    unwind(fiber);
  ENSURE(fiber.no_suspend_depth_ == 0);
  if (cancellable && fiber.cancelled_) return Wake::cancelled;

  fiber.deadline_ = deadline;
  fiber.cancellable_ = cancellable;
  fiber.state_ = Fiber::State::parked;
  if (deadline < fiber.timer_at_) {
    const Time earliest = timers_.next();
    timers_.arm(fiber, deadline);
    if (deadline < earliest) on_earlier_timer(deadline);
  }

  switch_to_loop(fiber);
  // During drop_all(), a parent in an uncancellable join is not unwound here. Its last child has
  // woken it, and it must continue with its destructors.
  if (fiber.is_dropped() && cancellable) [[unlikely]]
    unwind(fiber);
  return fiber.wake_;
}

Wake Tasks::yield_current() {
  Fiber& fiber = *Fiber::current_;
  if (fiber.is_dropped()) [[unlikely]]
    unwind(fiber);
  ENSURE(fiber.no_suspend_depth_ == 0);
  if (fiber.cancelled_) return Wake::cancelled;

  fiber.deadline_ = no_deadline;
  fiber.state_ = Fiber::State::parked;
  make_ready(fiber, Wake::ready);
  switch_to_loop(fiber);
  if (fiber.is_dropped()) [[unlikely]]
    unwind(fiber);
  return fiber.wake_;
}

// Implements fair queueing (Demers, Keshav and Shenker, 1989), with fibers as the flows and
// processor time instead of bytes.
void Tasks::maybe_yield(Duration expected) {
  if (stopwatch_ == nullptr) {
    // In a world where code takes no time, the random schedule decides. Callers must be correct
    // whether or not other fibers run here.
    if (schedule_ != nullptr && schedule_->chance({1, 8})) yield_current();
    return;
  }

  Fiber& fiber = *Fiber::current_;
  if (fiber.is_dropped()) unwind(fiber);
  ENSURE(fiber.no_suspend_depth_ == 0);
  const Time now = stopwatch_->now();
  if (now - turn_began_ < turn_length && (in_shared_turn_ || yielded_.empty())) return;

  fiber.state_ = Fiber::State::ready;
  const Duration ran = now - resumed_at_;
  yielded_.emplace(fiber.served_ + ran + std::max(ran, expected), &fiber);
  switch_to_loop(fiber);
  if (fiber.is_dropped()) unwind(fiber);
}

void Tasks::maybe_yield_briefly() {
  if (stopwatch_ == nullptr) return maybe_yield({});
  if (stopwatch_->now() - resumed_at_ >= turn_length) yield_current();
}

// Runs the yielded fibers for one turn. Ready fibers have priority, because a short request passes
// through several of them, but they delay the yielded fibers by at most one turn.
void Tasks::resume_yielded() {
  turn_began_ = stopwatch_->now();
  if (!ready_.empty() && turn_began_ - last_shared_turn_ < turn_length) return;
  in_shared_turn_ = true;
  do {
    Fiber& fiber = *yielded_.begin()->second;
    // The floor follows the fiber's queue key (Golestani, 1994), so that it rises even while only
    // new fibers run.
    // Subtracting 1 ns puts the floor just before the fibers with the same key.
    served_floor_ = std::max(served_floor_, yielded_.begin()->first - 1ns);
    yielded_.erase(yielded_.begin());
    resume(fiber);
    last_shared_turn_ = stopwatch_->now();
  } while (!yielded_.empty() && escaped_ == nullptr &&
           last_shared_turn_ - turn_began_ < turn_length);
  in_shared_turn_ = false;
}

void Tasks::announce() {
  if (!std::exchange(announced_, true)) on_ready();
}

void Tasks::unwind(Fiber& fiber) {
  // This assertion fails if a destructor waits, or if a catch (...) has swallowed FiberUnwind.
  ENSURE(fiber.drop_ != Fiber::Drop::unwinding);
  fiber.drop_ = Fiber::Drop::unwinding;
  throw FiberUnwind{};
}

void Tasks::switch_to_loop(Fiber& fiber) {
  sanitizer::leave_fiber(fiber.sanitizer_, loop_sanitizer_, loop_stack_bottom_, loop_stack_bytes_);
  const transfer_t transfer = jump_fcontext(loop_context_, nullptr);
  loop_context_ = transfer.fctx;
  sanitizer::entered_fiber(fiber.sanitizer_, loop_stack_bottom_, loop_stack_bytes_);
}

void Tasks::resume(Fiber& fiber) {
  fiber.state_ = Fiber::State::running;
  fiber.stack_use_ = Fiber::Stack::used;
  ExceptionGlobals& globals = exception_globals();
  const ExceptionGlobals ours = globals;
  globals = {fiber.caught_exceptions_, fiber.uncaught_exceptions_};
  Fiber::current_ = &fiber;

  if (stopwatch_ != nullptr) {
    // Time that a fiber uses while no other fiber waits is not charged to it. The fiber earns
    // credit instead.
    if (yielded_.empty() && !in_shared_turn_)
      fiber.served_ = std::min(fiber.served_ - turn_length, served_floor_);
    fiber.served_ = std::max(fiber.served_, served_floor_ - credit_max);
    resumed_at_ = stopwatch_->now();
  }

  sanitizer::enter_fiber(loop_sanitizer_, fiber.sanitizer_, fiber.stack_.low, fiber.stack_.size());
  const transfer_t transfer = jump_fcontext(fiber.context_, this);
  sanitizer::back_in_loop(loop_sanitizer_);

  Fiber::current_ = nullptr;
  fiber.context_ = transfer.fctx;
  fiber.caught_exceptions_ = globals.caught_exceptions;
  fiber.uncaught_exceptions_ = globals.uncaught_exceptions;
  globals = ours;

  if (stopwatch_ != nullptr) {
    const Duration ran = stopwatch_->now() - resumed_at_;
    fiber.served_ += ran;
    fiber.run_time_ += ran;
    busy_time_ += ran;
    if (ran > longest_step_.length) longest_step_ = {ran, fiber.name()};
  }
  if (fiber.state_ == Fiber::State::finished) finish(fiber);
}

void Tasks::finish(Fiber& fiber) {
  timers_.disarm(fiber);
  (fiber.older_ != nullptr ? fiber.older_->newer_ : oldest_) = fiber.newer_;
  (fiber.newer_ != nullptr ? fiber.newer_->older_ : newest_) = fiber.older_;
  --fiber_count_;
  if (fiber.group_ != nullptr) fiber.group_->remove(fiber);

  const FiberStack stack = fiber.stack_;
  sanitizer::destroy(fiber.sanitizer_);
  fiber.~Fiber();
  sanitizer::forget_stack(stack.low, stack.size());
  stacks_.give_back(stack);
}

void Tasks::make_ready(Fiber& fiber, Wake why) {
  if (fiber.state_ != Fiber::State::parked) return;
  fiber.state_ = Fiber::State::ready;
  fiber.wake_ = why;
  ready_.push_back(&fiber);
  announce();
}

void Tasks::cancel(Fiber& fiber) {
  if (fiber.cancelled_) return;
  fiber.cancelled_ = true;
  if (fiber.state_ == Fiber::State::parked && fiber.cancellable_)
    make_ready(fiber, Wake::cancelled);
}

void Tasks::run_ready() {
  ENSURE(Fiber::current() == nullptr);
  ENSURE(running_batch_.empty());

  std::swap(running_batch_, ready_);
  announced_ = false;
  if (stopwatch_ != nullptr) turn_began_ = stopwatch_->now();

  for (std::size_t i = 0; i < running_batch_.size(); ++i) {
    if (schedule_ != nullptr && running_batch_.size() - i > 1) {
      const std::size_t j = i + schedule_->below(running_batch_.size() - i);
      std::swap(running_batch_[i], running_batch_[j]);
    }
    resume(*running_batch_[i]);
    if (escaped_ != nullptr) [[unlikely]] {
      // The rest of the batch stays ready, in front of the fibers that became ready since.
      ready_.insert(ready_.begin(), running_batch_.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                    running_batch_.end());
      break;
    }
  }
  running_batch_.clear();

  if (!yielded_.empty() && escaped_ == nullptr) resume_yielded();
  if (has_ready()) announce();
  if (escaped_ != nullptr) [[unlikely]]
    std::rethrow_exception(std::exchange(escaped_, nullptr));
}

void Tasks::note_pause(Time from, Time until) {
  if (until - from >= 1s)
    pause_excuses_until_ =
        std::max(pause_excuses_until_, after(until, std::min<Duration>(until - from, 10s)));
}

void Tasks::fire_timers(Time now) {
  while (timers_.next() <= now) {
    Fiber& fiber = timers_.pop();
    if (fiber.state_ != Fiber::State::parked) continue;
    if (fiber.deadline_ <= now) {
      make_ready(fiber, Wake::timed_out);
    } else if (fiber.deadline_ != no_deadline) {
      timers_.arm(fiber, fiber.deadline_);
    }
  }
}

void Tasks::drop_all() {
  ENSURE(Fiber::current() == nullptr);
  dropping_ = true;
  pause_excuses_until_ = Time::min();
  while (newest_ != nullptr) {
    Fiber& fiber = *newest_;
    fiber.drop_ = Fiber::Drop::pending;
    resume(fiber);
    // A fiber that was resumed to unwind is gone now: it cannot have parked again.
    ENSURE(newest_ != &fiber);
  }
  ready_.clear();
  yielded_.clear();
  announced_ = false;
  escaped_ = nullptr;
  dropping_ = false;
}

void Tasks::cancel_all() {
  for (Fiber* fiber = oldest_; fiber != nullptr; fiber = fiber->newer_) cancel(*fiber);
}

void Tasks::trim_idle_stacks(std::size_t at_most) {
  for (Fiber* fiber = oldest_; fiber != nullptr; fiber = fiber->newer_) {
    if (fiber->stack_use_ == Fiber::Stack::used) {
      fiber->stack_use_ = Fiber::Stack::resting;
    } else if (fiber->stack_use_ == Fiber::Stack::resting &&
               fiber->state_ == Fiber::State::parked && at_most > 0) {
      sanitizer::trim(fiber->stack_, static_cast<const std::byte*>(fiber->context_));
      fiber->stack_use_ = Fiber::Stack::trimmed;
      --at_most;
    }
  }
}

TaskGroup::~TaskGroup() noexcept(false) {
  if (size_ == 0) return;
  cancel();
  join();
}

void TaskGroup::cancel() {
  cancelled_ = true;
  for (Fiber* fiber = first_; fiber != nullptr; fiber = fiber->group_next_) tasks_.cancel(*fiber);
}

void TaskGroup::join() {
  Fiber* self = Fiber::current();
  ENSURE(self != nullptr);
  ENSURE(joiner_ == nullptr);
  if (self->cancelled()) cancel();
  while (size_ > 0) {
    joiner_ = self;
    if (cancelled_) {
      park_uncancellable();
    } else if (park() == Wake::cancelled) {
      cancel();
    }
    joiner_ = nullptr;
  }
}

void TaskGroup::add(Fiber& fiber) {
  fiber.group_ = this;
  fiber.cancelled_ = cancelled_;
  fiber.group_next_ = first_;
  if (first_ != nullptr) first_->group_previous_ = &fiber;
  first_ = &fiber;
  ++size_;
}

void TaskGroup::remove(Fiber& fiber) {
  (fiber.group_previous_ != nullptr ? fiber.group_previous_->group_next_ : first_) =
      fiber.group_next_;
  if (fiber.group_next_ != nullptr) fiber.group_next_->group_previous_ = fiber.group_previous_;
  --size_;
  if (size_ == 0 && joiner_ != nullptr) wake(*joiner_);
}

}  // namespace faultline
