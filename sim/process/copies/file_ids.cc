#include "sim/process/copies/file_ids.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/sysmacros.h>

#include <algorithm>

namespace faultline::sim::process {
namespace {

struct StatusCall {
  long number;
  std::size_t result_argument;
};
constexpr StatusCall status_calls[] = {
    {SYS_fstat, 1}, {SYS_newfstatat, 2}, {SYS_statx, 4},
#ifdef __x86_64__
    {SYS_stat, 1},  {SYS_lstat, 1},
#endif
};

std::pair<dev_t, ino_t> as_in_original(dev_t device, ino_t inode, const FileIds& ids) {
  const auto of_device = ids.devices.find(device);
  const auto of_file = ids.inodes.find({device, inode});
  return {of_device == ids.devices.end() ? device : of_device->second,
          of_file == ids.inodes.end() ? inode : of_file->second};
}

}  // namespace

Result<> intercept_status_calls(const Remote& process) {
  std::vector<sock_filter> code{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const StatusCall& call : status_calls) {
    code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ, static_cast<std::uint32_t>(call.number), 0, 1));
    code.push_back(BPF_STMT(BPF_RET, SECCOMP_RET_TRACE));
  }
  code.push_back(BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW));

  const Address remote_code = process.scratch() + sizeof(sock_fprog);
  process.tracee().write(remote_code, code.data(), std::span(code).size_bytes());
  const sock_fprog program{static_cast<unsigned short>(code.size()),
                           reinterpret_cast<sock_filter*>(remote_code)};
  TRY(process.call(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW,
                   process.put(program)));
  return {};
}

bool serve_status_call(Tracee& tracee, const FileIds& ids) {
  const StatusCall* call =
      std::ranges::find(status_calls, tracee.call_number(), &StatusCall::number);
  if (call == std::end(status_calls)) return false;

  const Address status = tracee.arguments()[call->result_argument];
  const long result = tracee.carry_out();
  if (result == 0 && call->number == SYS_statx) {
    auto file = tracee.get<struct statx>(status).value();
    const auto [device, inode] =
        as_in_original(makedev(file.stx_dev_major, file.stx_dev_minor), file.stx_ino, ids);
    file.stx_dev_major = major(device);
    file.stx_dev_minor = minor(device);
    file.stx_ino = inode;
    tracee.put(status, file);
  } else if (result == 0) {
    auto file = tracee.get<struct stat>(status).value();
    std::tie(file.st_dev, file.st_ino) = as_in_original(file.st_dev, file.st_ino, ids);
    tracee.put(status, file);
  }
  tracee.finish(result);
  return true;
}

}  // namespace faultline::sim::process
