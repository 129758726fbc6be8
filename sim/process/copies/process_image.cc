#include "sim/process/copies/process_image.h"

#include <fmt/format.h>
#include <linux/membarrier.h>
#include <sched.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/shm.h>

#include <algorithm>
#include <filesystem>

#include "sim/process/copies/file_ids.h"

namespace faultline::sim::process {
namespace {

Wait copy_of(const Wait& wait) {
  ENSURE(wait.files.empty() && !wait.result);
  return {.deadline = wait.deadline,
          .on_timeout = wait.on_timeout,
          .on_signal = wait.on_signal,
          .futex = wait.futex,
          .until = wait.until,
          .signal_mask = wait.signal_mask,
          .awaited_signals = wait.awaited_signals,
          .follows_wall_clock = wait.follows_wall_clock};
}

/// Returns the thread of the process that the supervisor does not know yet.
pid_t newest_thread(const Scheduler& scheduler) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(
           fmt::format("/proc/{}/task", scheduler.threads.front().tracee.id()), ignored)) {
    const pid_t id = std::stoi(entry.path().filename());
    const auto has_id = [id](const Thread& thread) { return thread.tracee.id() == id; };
    if (std::ranges::none_of(scheduler.threads, has_id)) return id;
  }
  return 0;
}

}  // namespace

Result<> ProcessImage::check_simple(Handlers& original) {
  Thread& leader = original.scheduler.threads.front();
  for (Thread& thread : original.scheduler.threads) {
    const std::string children = fmt::format("task/{}/children", thread.tracee.id());
    if (thread.process != leader.process ||
        !Remote(thread, original.container).proc_text(children).empty())
      return not_copied("it has several processes; a script should start it with exec");

    const bool is_at_call = thread.call && !thread.call->pipe_end && thread.signal == 0 &&
                            !thread.is_signalled && thread.tracee.pending_signals() == 0;
    if (!is_at_call) return not_copied("one of its threads spins, or has a signal");
  }

  const std::string status = Remote(leader, original.container).proc_text("status");
  if (number_after("Uid:", status, 10) != ::geteuid()) return not_copied("it changes its user");
  if (original.container.notes.was_preempted) return not_copied("it was preempted in real time");
  if (!original.timers.is_empty()) return not_copied("it has a timer of the kernel");
  if (original.scheduler.has_asynchronous_signals() || leader.process->signalfd_signals != 0)
    return not_copied("its files send or receive signals");
  if (original.transfers.has_partial_line()) return not_copied("it has printed half a line");
  return {};
}

Result<ProcessImage> ProcessImage::take(Handlers& original) {
  TRY(check_simple(original));
  ProcessImage image;
  image.files_ = TRY(ChangedFiles::of(original.container));

  const auto save = [&]() -> Result<> {
    for (Thread& thread : original.scheduler.threads)
      image.threads_.push_back(TRY(save_thread({thread, original.container})));
    const Remote leader(original.scheduler.threads.front(), original.container);
    image.last_id_ = image.threads_.front().id + original.processes.created_count() - 1;
    TRY(image.save_process(leader));
    image.descriptors_ = TRY(DescriptorImage::take(leader, original.sockets.tcp()));
    image.memory_ = TRY(MemoryImage::take(leader));
    return {};
  };
  const Result<> saved = save();
  for (Thread& thread : original.scheduler.threads) thread.tracee.rewind();
  TRY(saved);
  return image;
}

Result<ProcessImage::SavedThread> ProcessImage::save_thread(const Remote& remote) {
  const Thread& thread = remote.thread();
  const std::optional<Tracee::State> state = thread.tracee.state();
  if (!state) return not_copied("Faultline copies programs only on x86-64");

  SavedThread saved{.id = thread.tracee.id_in_container(),
                    .name = remote.proc_text("comm"),
                    .tracee = *state,
                    .cleared_at_exit = thread.cleared_at_exit,
                    .processor_time = thread.processor_time,
                    .call_began = thread.call->began,
                    .has_waited = thread.call->has_waited,
                    .progress = thread.call->progress,
                    .result = thread.call->result};
  saved.name.pop_back();
  if (thread.state == Thread::State::waiting) saved.wait = copy_of(thread.wait);

  TRY(remote.call(SYS_sigaltstack, 0, remote.scratch()));
  saved.signal_stack = remote.get<stack_t>();
  TRY(remote.call(SYS_get_robust_list, 0, remote.scratch(), remote.scratch() + sizeof(Address)));
  saved.robust_list = remote.get<Region>();
  return saved;
}

Result<> ProcessImage::save_process(const Remote& leader) {
  executable_ = leader.proc_link("exe");
  directory_ = leader.proc_link("cwd");
  if (is_deleted_path(executable_) || is_deleted_path(directory_) ||
      leader.container().changed_paths.contains(executable_))
    return not_copied("it has changed its executable or its directory");

  // Each start has an IPC namespace of its own.
  Tracee& tracee = leader.tracee();
  const Address usage = leader.scratch();
  if ((tracee.call(SYS_shmctl, 0, SHM_INFO, usage) >= 0 && leader.get<shm_info>().used_ids > 0) ||
      (tracee.call(SYS_semctl, 0, 0, SEM_INFO, usage) >= 0 && leader.get<seminfo>().semusz > 0) ||
      (tracee.call(SYS_msgctl, 0, MSG_INFO, usage) >= 0 && leader.get<msginfo>().msgpool > 0))
    return not_copied("it uses System V IPC");

  creation_mask_ = number_after("Umask:", leader.proc_text("status"), 8);
  vdso_ = leader.thread().process->vdso;
  processor_time_ = leader.thread().process->processor_time;
  for (std::size_t resource = 0; resource < limits_.size(); ++resource) {
    TRY(leader.call(SYS_prlimit64, 0, resource, 0, leader.scratch()));
    limits_[resource] = leader.get<rlimit>();
  }
  for (int signal = 1; signal < NSIG; ++signal) {
    TRY(leader.call(SYS_rt_sigaction, signal, 0, leader.scratch(), sizeof(SignalSet)));
    const auto action = leader.get<SignalAction>();
    if (action != SignalAction{}) actions_[signal] = action;
  }
  return {};
}

Result<FileIds> ProcessImage::restore(Handlers& copy) const {
  const Remote leader(copy.scheduler.threads.front(), copy.container);
  if (leader.thread().process->vdso != vdso_ || leader.tracee().id_in_container() != threads_[0].id)
    return not_copied("its copy has got other addresses or another process id");
  leader.tracee().make_calls_at(vdso_ + Vdso::call_site_offset);

  FileIds ids;
  TRY(files_.apply_to(copy.container));
  TRY(memory_.restore(leader, ids));
  TRY(restore_process(leader));
  TRY(intercept_status_calls(leader));
  TRY(make_threads(copy, leader));
  TRY(descriptors_.restore(leader, copy.sockets.tcp(), ids));

  auto saved = threads_.begin();
  for (Thread& thread : copy.scheduler.threads)
    TRY(restore_thread(*saved++, {thread, copy.container}));
  return ids;
}

Result<> ProcessImage::restore_process(const Remote& leader) const {
  leader.thread().process->processor_time = processor_time_;
  TRY(leader.call(SYS_chdir, leader.put_text(directory_)));
  TRY(leader.call(SYS_umask, creation_mask_));
  for (std::size_t resource = 0; resource < limits_.size(); ++resource)
    TRY(leader.call(SYS_prlimit64, 0, resource, leader.put(limits_[resource]), 0));
  for (const auto& [signal, action] : actions_)
    TRY(leader.call(SYS_rt_sigaction, signal, leader.put(action), 0, sizeof(SignalSet)));

  // Nothing tells whether the original has registered, and a needless registration has no effect.
  for (const int command : {MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED,
                            MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE})
    leader.tracee().call(SYS_membarrier, command, 0, 0);
  return {};
}

// The C library has stored the id of each thread, so the copy needs the same ids.
Result<> ProcessImage::make_threads(Handlers& copy, const Remote& leader) const {
  constexpr int as_thread =
      CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;
  pid_t last = threads_.front().id;
  for (const SavedThread& saved : std::span(threads_).subspan(1)) {
    if (last + 1 < saved.id) TRY(copy.container.skip_ids_through(saved.id - 1));
    last = static_cast<pid_t>(TRY(leader.call(SYS_clone, as_thread, 0, 0, 0, 0)));
    Thread& thread =
        copy.processes.add_thread(newest_thread(copy.scheduler), leader.thread().process);
    if (last != saved.id) return not_copied("a thread of its copy has got another id");
    thread.tracee.load();
    thread.tracee.make_calls_at(vdso_ + Vdso::call_site_offset);
  }
  if (last < last_id_) TRY(copy.container.skip_ids_through(last_id_));
  return {};
}

Result<> ProcessImage::restore_thread(const SavedThread& saved, const Remote& remote) {
  TRY(remote.call(SYS_prctl, PR_SET_NAME, remote.put_text(saved.name)));
  TRY(remote.call(SYS_set_tid_address, saved.cleared_at_exit));
  if (saved.robust_list.address != 0)
    TRY(remote.call(SYS_set_robust_list, saved.robust_list.address, saved.robust_list.size));
  stack_t signal_stack = saved.signal_stack;
  signal_stack.ss_flags &= ~SS_ONSTACK;
  TRY(remote.call(SYS_sigaltstack, remote.put(signal_stack), 0));

  Thread& thread = remote.thread();
  if (!thread.tracee.set_state(saved.tracee)) return not_copied("its registers cannot be set");
  thread.cleared_at_exit = saved.cleared_at_exit;
  thread.processor_time = saved.processor_time;
  thread.call = Call{saved.call_began, saved.has_waited, saved.progress, saved.result};
  thread.state = saved.wait ? Thread::State::waiting : Thread::State::ready;
  if (saved.wait) thread.wait = copy_of(*saved.wait);
  return {};
}

}  // namespace faultline::sim::process
