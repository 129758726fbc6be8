#include "sim/process/supervisor.h"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "sim/process/calls/call_table.h"
#include "sim/process/calls/call_trace.h"
#include "sim/process/copies/file_ids.h"

namespace faultline::sim::process {
namespace {

// While the program works, its clock runs ahead of the node's clock. If the lead exceeds this
// limit, the supervisor sleeps until the simulation has caught up.
constexpr Duration lead_max = 100us;
// This delay lets data that the program wrote just before its exit leave the machine.
constexpr Duration linger_time = 1ms;

// librdkafka may wake up each millisecond for the whole of an outage. Once the network has been
// silent for this long, the timers of such a program fire late, as on a busy machine.
constexpr Duration silence_min = 4s;
constexpr Duration polling_interval = 10ms;
// An application's lateness grows with the silence, and stays far below any session timeout.
constexpr std::int64_t silence_per_lateness = 50;
constexpr Duration lateness_max = 250ms;
// Nothing announces a step of the wall clock.
constexpr Duration wall_clock_check_interval = 100ms;

constexpr std::int64_t status_calls_max = 500'000;

constexpr TracePoint program_call{"program.call"};

}  // namespace

Supervisor::Supervisor(Env& env, Container& container, const OnLine& on_line, std::uint64_t start)
    : env_(env),
      container_(container),
      start_(start),
      on_line_(on_line),
      scheduler_(env, container.vdso_file(), container.skipped_time),
      handlers_{env, container, scheduler_, changed_, take_line_, {}} {
  use_random(env.random);
}

void Supervisor::use_random(const RandomSource& random) {
  const RandomSource own = random.child(std::to_string(start_));
  scheduler_.begin_anew(own.stream("threads"));
  handlers_.entropy = own.stream("entropy");
}

void Supervisor::take_line(Output output, std::string_view line) {
  if (!early_lines_) return on_line_(output, line);
  early_lines_->push_back({scheduler_.now(), output, std::string(line)});
}

Supervisor::~Supervisor() noexcept(false) {
  if (file_watcher_ != nullptr) container_.is_at_file_change = false;
  handlers_.processes.kill_all();
  // The disk decides only afterwards what survives a power loss.
  handlers_.data.collect_all();
}

// The fibers for sockets and syncs are stopped here, because the destructor must not suspend.
Result<Exit> Supervisor::run(const Command* other, FileWatcher* file_watcher) {
  Result<Exit> end = run_to_end(other, file_watcher);
  handlers_.relay.close();
  handlers_.data.close();
  return end;
}

void Supervisor::terminate() {
  handlers_.processes.terminate();
  changed_.notify_all();
}

void Supervisor::set_lateness(const std::string& id, const std::optional<Lateness>& lateness) {
  scheduler_.set_lateness(id, lateness);
  if (!lateness) changed_.notify_all();
}

bool Supervisor::signal_handlers(int signal) {
  changed_.notify_all();
  return handlers_.processes.signal_handlers(signal);
}

Result<Descriptor> Supervisor::connect_from_outside(std::uint16_t port,
                                                    std::function<void()> on_data) {
  Descriptor end = TRY(handlers_.sockets.connect_from_outside(port));
  outside_end_ = Descriptor(::fcntl(end.number(), F_DUPFD_CLOEXEC, 0));
  on_outside_data_ = std::move(on_data);
  return end;
}

void Supervisor::set_alone(bool is_alone) {
  if (std::exchange(is_alone_, is_alone) != is_alone) notice_outside();
}

// A terminal sends signals by itself, for example at Ctrl-C.
void Supervisor::notice_outside() {
  if ((outside_end_.poll(0) & POLLHUP) != 0) outside_end_ = {};
  scheduler_.expect_signals();
  handlers_.relay.notify();
  inspected_.notify_all();
}

bool Supervisor::is_reading(dev_t terminal) const {
  const auto is_input = [&](const FileWait& wait) {
    return (wait.events & POLLIN) != 0 && wait.file.status().st_rdev == terminal;
  };
  return std::ranges::any_of(scheduler_.threads, [&](const Thread& thread) {
    return thread.wait.deadline == no_deadline && std::ranges::any_of(thread.wait.files, is_input);
  });
}

Result<Exit> Supervisor::run_to_end(const Command* other, FileWatcher* file_watcher) {
  // An additional command shares the program's clocks, which must not go backwards.
  if (other == nullptr) scheduler_.reset_clocks();
  if (other == nullptr && container_.options().start_seed) {
    TRY(start_ahead());
  } else {
    scheduler_.read_clocks();
    TRY(handlers_.data.restore());
    if (!scheduler_.end) TRY(handlers_.processes.start(other));
  }

  file_watcher_ = file_watcher;
  bool may_files_be_ready = true;
  while (!scheduler_.end) {
    if (other != nullptr) TRY(await_file_changes());
    read_clocks();
    handlers_.processes.signal_next_handler(/*do_all_wait=*/false);
    wake_threads(may_files_be_ready);
    if (Thread* thread = scheduler_.choose_thread()) {
      handlers_.data.before_turn();
      run_turn(*thread);
      may_files_be_ready = true;
      if (outside_end_ && outside_end_.is_ready(POLLIN)) on_outside_data_();
      TRY(await_world());
      continue;
    }

    if (handlers_.processes.signal_next_handler(/*do_all_wait=*/true)) continue;
    may_files_be_ready = TRY(idle());
  }

  handlers_.processes.kill_all();
  handlers_.transfers.finish_output();
  poll_files();
  TRY(sleep_until(env_.clock.now() + linger_time));
  return *scheduler_.end;
}

// A step of the wall clock moves the deadlines that are times of that clock.
void Supervisor::read_clocks() {
  const Duration step = scheduler_.read_clocks();
  if (step == Duration{}) return;
  scheduler_.follow_wall_clock(step);
  handlers_.timers.follow_wall_clock(step);
}

void Supervisor::wake_threads(bool may_files_be_ready) {
  const bool has_fired = handlers_.timers.fire();
  // Signals come first, because a poll by the supervisor would clear the event of a signalfd in an
  // epoll set.
  scheduler_.wake_by_signals();
  if (may_files_be_ready || has_fired) poll_files();
  scheduler_.wake_by_time();
}

Result<> Supervisor::await_world() {
  const Time reached = scheduler_.on_node_clock(scheduler_.now());
  const Duration lead = reached - env_.clock.now();
  if (lead <= lead_max) return {};

  if (is_alone_) container_.skipped_time += lead;
  has_used_slice_ = is_alone_;
  const Result<> woken = inspected_.wait(is_alone_ ? no_deadline : reached);
  has_used_slice_ = false;
  return !woken && woken.error() == Errc::cancelled ? woken : Result<>();
}

// Waits in virtual time until a thread may be able to run. Returns: whether the network has changed
// a file meanwhile.
Result<bool> Supervisor::idle() {
  scheduler_.cost().reset();
  const std::uint64_t changes = handlers_.relay.changes();
  if (changes == 0 || changes != silence_.changes) silence_ = {changes, scheduler_.now()};

  Time deadline = std::min(scheduler_.next_deadline(), handlers_.timers.next_deadline());
  const Duration length = scheduler_.now() - silence_.began;
  // The program counts as polling if it has woken more than twice per `polling_interval` during a
  // long silence.
  const bool is_polling = ++silence_.sleeps * polling_interval > 2 * length && length > silence_min;
  if (is_polling) silence_.is_polling = true;
  if (scheduler_.waits_for_wall_clock() || handlers_.timers.waits_for_wall_clock())
    deadline = std::min(deadline, scheduler_.now() + wall_clock_check_interval);
  const Duration lateness =
      container_.options().start_seed
          ? std::clamp(length / silence_per_lateness, polling_interval, lateness_max)
          : polling_interval;
  if (silence_.is_polling) deadline = std::max(deadline, scheduler_.now() + lateness);
  if (holds_timers_) deadline = no_deadline;

  const Result<> woken = changed_.wait(scheduler_.on_node_clock(deadline));
  if (!woken && woken.error() == Errc::cancelled) return woken.error();
  return handlers_.relay.changes() != changes;
}

// One poll() covers the files of all waiting threads, and those of the relay's fibers.
void Supervisor::poll_files() {
  polled_.clear();
  scheduler_.add_waits(polled_);
  const std::size_t thread_wait_count = polled_.size();
  handlers_.relay.add_waits(polled_);
  if (polled_.empty() || TEMP_FAILURE_RETRY(::poll(polled_.data(), polled_.size(), 0)) == 0) return;

  scheduler_.wake_by_files(polled_);
  handlers_.relay.wake(std::span(polled_).subspan(thread_wait_count));
}

void Supervisor::run_turn(Thread& thread) {
  while (thread.state == Thread::State::ready && !scheduler_.end) {
    const Time began = scheduler_.now();
    const bool goes_on = !thread.call || serve_call(thread);
    if (goes_on) run_to_next_stop(thread);
    thread.processor_time += scheduler_.now() - began;
    thread.process->processor_time += scheduler_.now() - began;
    if (!goes_on || scheduler_.is_turn_over()) break;
  }
  scheduler_.threads.remove_if([](const Thread& one) { return one.state == Thread::State::ended; });
}

// Handles the thread's pending system call. Returns: whether the thread continues in this turn.
bool Supervisor::serve_call(Thread& thread) {
  if (is_ahead_ && handlers_.sockets.uses_network(thread)) {
    is_ahead_ = false;
    return false;
  }

  std::optional<Outcome> outcome =
      thread.call->result ? Outcome(*thread.call->result) : dispatch_watched(thread);
  if (container_.options().traces_calls && !scheduler_.end)
    env_.trace.emit(program_call, {{"call", describe_call(thread, container_, *outcome)}});
  if (Wait* wait = std::get_if<Wait>(&*outcome))
    outcome = scheduler_.begin_wait(thread, std::move(*wait));
  if (!outcome || scheduler_.end || thread.state != Thread::State::ready) return false;

  if (std::holds_alternative<Native>(*outcome)) {
    thread.tracee.rewind();
    return true;
  }

  if (const long* result = std::get_if<long>(&*outcome)) {
    if (!is_interruption(*result)) handlers_.data.after_call(thread);
    thread.tracee.finish(*result);
  }
  thread.call.reset();
  // End the turn if a signal is pending for another thread. If the sender ran first, it would
  // receive the signal itself.
  return thread.is_signalled || !scheduler_.expects_signals();
}

Outcome Supervisor::dispatch(Thread& thread) {
  thread.spins = 0;
  scheduler_.count_call();
  ++calls_;
  const long number = thread.tracee.call_number();
  const CallRow& row = row_of_call(number);
  if (row.handler != nullptr) return row.handler(handlers_, thread);

  container_.notes.refused_calls.insert(name_of_call(number));
  return -row.error;
}

void Supervisor::run_to_next_stop(Thread& thread) {
  Processes& processes = handlers_.processes;
  const bool may_end_siblings =
      thread.signal != 0 || (thread.call && thread.call->may_end_siblings);
  thread.call.reset();
  thread.is_signalled = false;
  scheduler_.count_resume();
  thread.tracee.resume(std::exchange(thread.signal, 0));

  std::optional<int> status;
  for (std::int64_t status_calls = 1;; ++status_calls) {
    status = processes.await_stop(thread, may_end_siblings);
    if (!status) return;
    if (!WIFSTOPPED(*status)) return processes.on_end(thread, *status);

    thread.tracee.load();
    if (!original_ids_ || *status >> 16 != PTRACE_EVENT_SECCOMP ||
        !serve_status_call(thread.tracee, *original_ids_))
      break;
    // The watchdog does not see a loop that waits for a file, because each call stops the thread.
    if (status_calls >
        (container_.notes.was_preempted ? status_calls_max / 1000 : status_calls_max))
      return processes.end_slice(thread);
    thread.tracee.resume();
  }

  const int signal = WSTOPSIG(*status);
  switch (const int event = *status >> 16) {
    case PTRACE_EVENT_SECCOMP: thread.call = Call{.began = scheduler_.now()}; return;
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK: return processes.on_new_thread(thread, event == PTRACE_EVENT_VFORK);
    case PTRACE_EVENT_EXEC: return processes.on_exec(thread);
    case PTRACE_EVENT_STOP:
      if (signal != SIGTRAP) processes.on_group_stop(thread);
      return;
    default: break;
  }

  const auto counter = static_cast<std::uint64_t>(scheduler_.monotonic().count());
  if (signal == SIGSEGV && thread.tracee.emulate_counter_read(counter))
    return scheduler_.charge_clock_read();
  if (signal == SIGBUS) handlers_.data.on_bus_error(thread);
  thread.signal = signal;
}

}  // namespace faultline::sim::process
