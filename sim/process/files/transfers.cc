#include "sim/process/files/transfers.h"

#include <sys/sysmacros.h>

#include <algorithm>
#include <climits>

#include "sim/process/calls/polls.h"
#include "sim/process/files/proc_files.h"

namespace faultline::sim::process {
namespace {

/// Sets O_NONBLOCK of an open file for a while. No other thread runs meanwhile.
class WithoutBlocking {
 public:
  explicit WithoutBlocking(const Descriptor& file)
      : file_(file.number()), flags_(::fcntl(file_, F_GETFL)) {
    ::fcntl(file_, F_SETFL, flags_ | O_NONBLOCK);
  }
  ~WithoutBlocking() { ::fcntl(file_, F_SETFL, flags_); }
  WithoutBlocking(const WithoutBlocking&) = delete;
  WithoutBlocking& operator=(const WithoutBlocking&) = delete;

 private:
  const int file_;
  const int flags_;
};

bool may_block(const Descriptor& file, int flags) {
  return (flags & MSG_DONTWAIT) == 0 && file.is_blocking();
}

bool is_random_device(const struct stat& status) {
  return S_ISCHR(status.st_mode) &&
         (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
}

// Returns the rest of the region that contains the byte at `index`.
Region region_at(std::span<const Region> regions, std::size_t index) {
  for (const Region& region : regions) {
    if (index < region.size) return {region.address + index, region.size - index};
    index -= region.size;
  }
  return {};
}

Message message_at(const Tracee& tracee, Address address, int flags) {
  const msghdr header = tracee.get<msghdr>(address).value_or(msghdr{});
  return {tracee.regions_at(reinterpret_cast<Address>(header.msg_iov), header.msg_iovlen),
          flags,
          {reinterpret_cast<Address>(header.msg_name), header.msg_namelen}};
}

// A call that copies between files takes a pointer to an offset, or else uses that of the file.
off_t offset_at(const Tracee& tracee, const Descriptor& file, Address position) {
  return position != 0 ? tracee.get<off_t>(position).value_or(0)
                       : ::lseek(file.number(), 0, SEEK_CUR);
}

void set_offset_at(const Tracee& tracee, const Descriptor& file, Address position, off_t offset) {
  if (!tracee.put(position, offset)) ::lseek(file.number(), offset, SEEK_SET);
}

// A write with O_DSYNC would have to wait for its sync.
bool can_copy_at_once(const struct stat& source, const Descriptor& target) {
  return S_ISREG(source.st_mode) && source.st_size > 0 &&
         (::fcntl(target.number(), F_GETFL) & (O_DSYNC | O_APPEND)) == 0;
}

// Returns how to wait after an attempt failed with EAGAIN. If the file still polls as ready, the
// call is blocked by something that the supervisor cannot poll, so it waits until other threads
// have run.
Wait wait_after_attempt(const Thread& thread, Descriptor file, short events) {
  const bool seems_ready = file.is_ready(events);
  Wait wait = wait_for_file(thread, std::move(file), events);
  if (seems_ready) {
    wait.files.clear();
    wait.until = Wait::Until::others_ran;
  }
  return wait;
}

}  // namespace

Transfers::Transfers(Scheduler& scheduler, Container& container, const OnLine& on_line,
                     Hardware& hardware, Timers& timers, DataDirectory& data, Sockets& sockets)
    : scheduler_(scheduler),
      container_(container),
      hardware_(hardware),
      timers_(timers),
      data_(data),
      sockets_(sockets),
      output_(Output::standard, on_line),
      errors_(Output::error, on_line) {}

void Transfers::finish_output() {
  output_.finish();
  errors_.finish();
}

/// Repeats `attempt` without blocking until `total` is transferred. If a blocking call runs out of
/// data or space, the thread waits and later continues from its saved progress.
Outcome Transfers::complete(Thread& thread, Descriptor file, short events, int flags,
                            std::size_t total, const Attempt& attempt) {
  std::size_t& done = thread.call->progress;
  long result = 0;
  do {
    const WithoutBlocking guard(file);
    result = attempt(done);
    if (result > 0) done += static_cast<std::size_t>(result);
  } while (result > 0 && done < total);

  if (done > 0) scheduler_.cost().on_work();
  if (result == -EAGAIN && may_block(file, flags))
    return wait_after_attempt(thread, std::move(file), events);
  return done > 0 ? static_cast<long>(done) : result;
}

Outcome Transfers::receive(Thread& thread, OpenFile from, const Message& message,
                           std::optional<off_t> position) {
  Tracee& tracee = thread.tracee;
  const mode_t mode = from.status.st_mode;
  if (!from.file || S_ISDIR(mode) || position.value_or(0) < 0) return Native{};
  if (is_random_device(from.status)) return hardware_.put_random(thread, message.regions);
  if (S_ISREG(mode)) {
    if (from.status.st_blocks > 0) scheduler_.cost().on_load();
    if (data_.holds(from.status)) return data_.read(thread, from.file, message.regions, position);
    // Logs are often opened with O_RDWR too, so only the read itself counts.
    if ((::fcntl(from.file.number(), F_GETFL) & O_ACCMODE) == O_RDWR)
      container_.note_read(from.file.path());
    if (from.status.st_size > 0 || position) return Native{};
    const std::optional<long> count = read_proc_file(tracee, from.file, message.regions);
    return count ? Outcome(*count) : Native{};
  }
  if (position) return Native{};

  scheduler_.step();
  std::optional<long> result;
  if (S_ISFIFO(mode)) result = timers_.read(thread, from.file, from.status, message.regions);
  if (S_ISSOCK(mode) && thread.call->progress == 0)
    result = sockets_.before_receive(thread, from.file, from.status, message);
  if (result) return *result;

  const std::size_t total = total_size(message.regions);
  const bool wants_all = (message.flags & MSG_WAITALL) != 0 &&
                         from.file.socket_option(SOL_SOCKET, SO_TYPE) == SOCK_STREAM;
  if (wants_all && (message.flags & MSG_PEEK) == 0) {
    return complete(thread, std::move(from.file), POLLIN, message.flags, total,
                    [&](std::size_t done) {
                      const Region rest = region_at(message.regions, done);
                      return done == 0 ? tracee.carry_out()
                                       : tracee.call(SYS_recvfrom, from.number, rest.address,
                                                     rest.size, message.flags);
                    });
  }

  if (from.file.is_ready(POLLIN)) {
    scheduler_.cost().on_work();
    return Native{};
  }
  if (!may_block(from.file, message.flags)) return Native{};

  // The call may fail at once, and a signalfd may be ready for this thread.
  result = tracee.try_without_blocking();
  if (result) return *result;
  Wait wait = wait_for_file(thread, std::move(from.file), POLLIN);
  result = check_signalfds(thread, wait);
  return result ? Outcome(*result) : std::move(wait);
}

bool Transfers::takes_bytes(const OpenFile& to) const {
  if (S_ISCHR(to.status.st_mode)) return container_.output_of(to.status.st_rdev).has_value();
  return S_ISREG(to.status.st_mode) && data_.holds(to.status);
}

Outcome Transfers::take_bytes(const OpenFile& to, std::string bytes, std::optional<off_t> position,
                              std::span<const Region> origin) {
  scheduler_.cost().on_work();
  scheduler_.step();
  if (S_ISREG(to.status.st_mode)) return data_.write(to.file, std::move(bytes), position, origin);
  if (position) return -ESPIPE;

  (container_.output_of(to.status.st_rdev) == Output::standard ? output_ : errors_).add(bytes);
  return std::ssize(bytes);
}

long Transfers::write_regular_file(const OpenFile& to, std::optional<off_t> position,
                                   const std::function<long()>& write) {
  if (const long error = data_.before_native_write(to.file)) return error;
  const long result = write();
  if (result <= 0) return result;

  touch(to.file, scheduler_.wall());
  data_.outside().after_write(to.file, position, result);
  return result;
}

Outcome Transfers::send(Thread& thread, OpenFile to, const Message& message,
                        std::optional<off_t> position) {
  Tracee& tracee = thread.tracee;
  if (!to.file || position.value_or(0) < 0) return Native{};
  if (takes_bytes(to)) {
    std::optional<std::string> bytes =
        tracee.gather(message.regions, DataDirectory::transfer_bytes_max);
    return bytes ? take_bytes(to, *std::move(bytes), position, message.regions) : -EFAULT;
  }
  if (S_ISREG(to.status.st_mode))
    return write_regular_file(to, position, [&] { return tracee.carry_out(); });
  if (position) return Native{};

  scheduler_.step();
  const bool is_socket = S_ISSOCK(to.status.st_mode);
  if (is_socket && thread.call->progress == 0) {
    if (std::optional<Outcome> outcome = sockets_.before_send(thread, to.file, to.status, message))
      return *std::move(outcome);
  }

  // TCP ignores a destination address, but the Unix socket that emulates TCP would refuse the
  // address.
  const bool drops_peer = message.has_peer() && sockets_.is_tcp(to.status);
  const std::size_t total = total_size(message.regions);
  const bool is_small = total <= PIPE_BUF && !message.has_peer() && !S_ISCHR(to.status.st_mode) &&
                        thread.call->progress == 0;
  if (!drops_peer) {
    if (!may_block(to.file, message.flags)) return Native{};
    if (is_small && to.file.is_ready(POLLOUT)) return Native{};
  }

  return complete(thread, std::move(to.file), POLLOUT, message.flags, total, [&](std::size_t done) {
    if (done == 0 && !drops_peer) return tracee.carry_out();
    const Region rest = region_at(message.regions, done);
    return tracee.call(is_socket ? SYS_sendto : SYS_write, to.number, rest.address, rest.size,
                       message.flags | MSG_NOSIGNAL);
  });
}

Outcome Transfers::read(Thread& thread, int file, Address buffer, std::size_t size) {
  return receive(thread, {thread, file}, {{{buffer, size}}});
}

Outcome Transfers::readv(Thread& thread, int file, Address vector, unsigned count) {
  return receive(thread, {thread, file}, {thread.tracee.regions_at(vector, count)});
}

Outcome Transfers::pread64(Thread& thread, int file, Address buffer, std::size_t size,
                           off_t position) {
  return receive(thread, {thread, file}, {{{buffer, size}}}, position);
}

Outcome Transfers::preadv(Thread& thread, int file, Address vector, unsigned count,
                          off_t position) {
  return receive(thread, {thread, file}, {thread.tracee.regions_at(vector, count)}, position);
}

Outcome Transfers::recvfrom(Thread& thread, int file, Address buffer, std::size_t size, int flags) {
  OpenFile from(thread, file);
  return S_ISSOCK(from.status.st_mode) ? receive(thread, std::move(from), {{{buffer, size}}, flags})
                                       : Native{};
}

Outcome Transfers::recvmsg(Thread& thread, int file, Address header, int flags) {
  OpenFile from(thread, file);
  if (!S_ISSOCK(from.status.st_mode)) return Native{};
  // Most calls go to the kernel, so the supervisor need not read their buffers.
  const Tcp::Socket tcp = sockets_.tcp().find(from.status);
  const bool needs_buffers = (flags & MSG_WAITALL) != 0 || (tcp && !tcp->late_bytes.empty());
  return receive(thread, std::move(from),
                 needs_buffers ? message_at(thread.tracee, header, flags) : Message{{}, flags});
}

// Linux looks at the timeout only after a message has arrived. Here it is ignored.
Outcome Transfers::recvmmsg(Thread& thread, int file, Address headers, unsigned count, int flags) {
  scheduler_.step();
  const std::size_t wanted = (flags & MSG_WAITFORONE) != 0 ? 1 : count;
  return complete(thread, thread.process->borrow(file), POLLIN, flags, wanted,
                  [&](std::size_t done) {
                    return thread.tracee.call(SYS_recvmmsg, file, headers + done * sizeof(mmsghdr),
                                              count - done, flags);
                  });
}

Outcome Transfers::write(Thread& thread, int file, Address buffer, std::size_t size) {
  return send(thread, {thread, file}, {{{buffer, size}}});
}

Outcome Transfers::writev(Thread& thread, int file, Address vector, unsigned count) {
  if (count > IOV_MAX) return -EINVAL;
  return send(thread, {thread, file}, {thread.tracee.regions_at(vector, count)});
}

Outcome Transfers::pwrite64(Thread& thread, int file, Address buffer, std::size_t size,
                            off_t position) {
  return send(thread, {thread, file}, {{{buffer, size}}}, position);
}

Outcome Transfers::pwritev(Thread& thread, int file, Address vector, unsigned count,
                           off_t position) {
  if (count > IOV_MAX) return -EINVAL;
  return send(thread, {thread, file}, {thread.tracee.regions_at(vector, count)}, position);
}

Outcome Transfers::sendto(Thread& thread, int file, Address buffer, std::size_t size, int flags,
                          Address peer, socklen_t peer_size) {
  OpenFile to(thread, file);
  return S_ISSOCK(to.status.st_mode)
             ? send(thread, std::move(to), {{{buffer, size}}, flags, {peer, peer_size}})
             : Native{};
}

Outcome Transfers::sendmsg(Thread& thread, int file, Address header, int flags) {
  OpenFile to(thread, file);
  return S_ISSOCK(to.status.st_mode)
             ? send(thread, std::move(to), message_at(thread.tracee, header, flags))
             : Native{};
}

Outcome Transfers::sendmmsg(Thread& thread, int file, Address headers, unsigned count, int flags) {
  scheduler_.step();
  const OpenFile to(thread, file);
  if (!S_ISSOCK(to.status.st_mode) || count == 0) return Native{};

  return complete(
      thread, thread.process->borrow(file), POLLOUT, flags, std::min<unsigned>(count, IOV_MAX),
      [&](std::size_t done) {
        const Address header = headers + done * sizeof(mmsghdr);
        const Message message = message_at(thread.tracee, header, flags | MSG_DONTWAIT);
        const std::optional<Outcome> served =
            sockets_.before_send(thread, to.file, to.status, message);
        const long sent =
            served ? std::get<long>(*served) : thread.tracee.call(SYS_sendmsg, file, header, flags);
        if (sent >= 0)
          thread.tracee.put(header + offsetof(mmsghdr, msg_len), static_cast<unsigned>(sent));
        return sent >= 0 ? 1 : sent;
      });
}

long Transfers::send_from(const Thread& thread, const OpenFile& from, Address position,
                          std::size_t size, const std::function<long(std::size_t size)>& send) {
  if (!S_ISREG(from.status.st_mode) || !data_.holds(from.status)) return send(size);
  const auto offset = static_cast<std::uint64_t>(offset_at(thread.tracee, from.file, position));
  const long allowed = data_.before_sending(from.file, offset, size);
  if (allowed < 0) return allowed;

  const long sent = send(static_cast<std::size_t>(allowed));
  data_.after_sending(from.file, offset, sent);
  return sent;
}

// Requires: the kernel has accepted the same call with a size of 0.
long Transfers::copy_to_disk(Thread& thread, const OpenFile& from, Address from_position,
                             const OpenFile& to, Address to_position, std::size_t size) {
  constexpr std::size_t copied_bytes_max = 16 << 20;
  const off_t source = offset_at(thread.tracee, from.file, from_position);
  const off_t target = offset_at(thread.tracee, to.file, to_position);
  const auto left = static_cast<std::size_t>(std::max<off_t>(from.status.st_size - source, 0));
  std::string bytes(std::min({size, left, copied_bytes_max}), '\0');

  Slice read;
  const bool is_on_disk = data_.holds(from.status);
  const long count =
      is_on_disk ? data_.read_at(from.file, static_cast<std::uint64_t>(source), bytes.size(), read)
                 : std::max(::pread(from.file.number(), bytes.data(), bytes.size(), source), 0L);
  if (count <= 0) return count;
  if (is_on_disk) bytes = as_text(read.bytes());
  bytes.resize(static_cast<std::size_t>(count));

  const long written = std::get<long>(take_bytes(to, std::move(bytes), target));
  if (written <= 0) return written;
  set_offset_at(thread.tracee, from.file, from_position, source + written);
  set_offset_at(thread.tracee, to.file, to_position, target + written);
  return written;
}

Outcome Transfers::sendfile(Thread& thread, int to, int from, Address position, std::size_t size) {
  OpenFile target(thread, to);
  const OpenFile source(thread, from);
  const auto call = [&](std::size_t count) {
    return thread.tracee.call(SYS_sendfile, to, from, position, count);
  };
  if (data_.holds(target.status) && can_copy_at_once(source.status, target.file)) {
    if (const long error = call(0)) return error;
    return copy_to_disk(thread, source, position, target, 0, size);
  }
  // After EINVAL, programs fall back to read() and write().
  if (takes_bytes(target) || S_ISSOCK(source.status.st_mode)) return -EINVAL;
  if (S_ISREG(target.status.st_mode))
    return write_regular_file(target, std::nullopt,
                              [&] { return send_from(thread, source, position, size, call); });

  scheduler_.step();
  if (sockets_.is_tcp(target.status) && thread.call->progress == 0) {
    if (std::optional<Outcome> outcome =
            sockets_.before_send(thread, target.file, target.status, {}))
      return *std::move(outcome);
  }

  const std::size_t wanted = S_ISFIFO(target.status.st_mode) ? 1 : size;
  return complete(thread, std::move(target.file), POLLOUT, 0, wanted, [&](std::size_t done) {
    return send_from(thread, source, position, size - done, call);
  });
}

Outcome Transfers::splice(Thread& thread, int from, Address from_position, int to,
                          Address to_position, std::size_t size, unsigned flags) {
  scheduler_.step();
  OpenFile source(thread, from);
  OpenFile target(thread, to);
  if (S_ISSOCK(source.status.st_mode)) {
    if (const std::optional<long> error =
            sockets_.before_receive(thread, source.file, source.status, {}))
      return *error;
  }

  long result = -EAGAIN;
  if (!takes_bytes(target) || !S_ISFIFO(source.status.st_mode)) {
    const WithoutBlocking reading(source.file);
    const WithoutBlocking writing(target.file);
    const auto call = [&](std::size_t count) {
      return count == size ? thread.tracee.carry_out()
                           : thread.tracee.call(SYS_splice, from, from_position, to, to_position,
                                                count, flags);
    };
    const auto move = [&] { return send_from(thread, source, from_position, size, call); };
    result = S_ISREG(target.status.st_mode)
                 ? write_regular_file(target, thread.tracee.get<off_t>(to_position), move)
                 : move();
  } else if (to_position != 0) {
    result = -EINVAL;
  } else if (source.file.is_ready(POLLIN)) {
    std::string bytes(std::min<std::size_t>(size, 1 << 20), '\0');
    bytes.resize(static_cast<std::size_t>(
        std::max(::read(source.file.number(), bytes.data(), bytes.size()), 0L)));
    return take_bytes(target, std::move(bytes), std::nullopt);
  }
  if (result > 0) scheduler_.cost().on_work();
  if (result != -EAGAIN || (flags & SPLICE_F_NONBLOCK) != 0) return result;

  const bool has_input = source.file.is_ready(POLLIN);
  Descriptor& awaited = has_input ? target.file : source.file;
  if (!awaited.is_blocking()) return -EAGAIN;
  return wait_after_attempt(thread, std::move(awaited), has_input ? POLLOUT : POLLIN);
}

Outcome Transfers::tee(Thread& thread, int from, int to, std::size_t size, unsigned flags) {
  return takes_bytes({thread, to}) ? -EINVAL : splice(thread, from, 0, to, 0, size, flags);
}

// The data directory is a file system of its own. After EXDEV, programs fall back to read() and
// write().
Outcome Transfers::copy_file_range(Thread& thread, int from, Address from_position, int to,
                                   Address to_position, std::size_t size, unsigned flags) {
  const OpenFile source(thread, from);
  const OpenFile target(thread, to);
  if (!data_.holds(source.status) && !data_.holds(target.status))
    return write_regular_file(target, thread.tracee.get<off_t>(to_position),
                              [&] { return thread.tracee.carry_out(); });

  const long error =
      thread.tracee.call(SYS_copy_file_range, from, from_position, to, to_position, 0, flags);
  if (error != 0) return error;
  if (!data_.holds(source.status) || !data_.holds(target.status) ||
      !can_copy_at_once(source.status, target.file))
    return -EXDEV;

  const off_t begin = offset_at(thread.tracee, source.file, from_position);
  const off_t distance = std::abs(offset_at(thread.tracee, target.file, to_position) - begin);
  const bool overlaps = source.status.st_ino == target.status.st_ino &&
                        std::cmp_less(distance, size) && distance < source.status.st_size - begin;
  return overlaps ? -EINVAL
                  : copy_to_disk(thread, source, from_position, target, to_position, size);
}

}  // namespace faultline::sim::process
