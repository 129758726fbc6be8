#include "sim/process/calls/filter.h"

#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "base/check.h"
#include "sim/process/calls/call_table.h"

namespace faultline::sim::process {
namespace {

// Linux has assigned about 470 system call numbers, and the x32 interface starts at 512.
constexpr int call_numbers = 512;

void add_rules(scmp_filter_ctx filter, int number, const CallRow& row, bool has_disk) {
  using enum CallRow::Treatment;
  if (row.treatment == native || (row.treatment == handled_with_disk && !has_disk)) return;

  const std::uint32_t action = row.treatment == refused_quietly
                                   ? SCMP_ACT_ERRNO(static_cast<unsigned>(row.error))
                                   : SCMP_ACT_TRACE(0);
  int error = row.only_if.empty() ? ::seccomp_rule_add(filter, action, number, 0) : 0;
  for (const ArgumentTest& test : row.only_if) {
    const scmp_arg_cmp comparison{test.index, SCMP_CMP_MASKED_EQ, test.mask, test.value};
    error |= ::seccomp_rule_add_array(filter, action, number, 1, &comparison);
  }
  ENSURE(error == 0);
}

Filter compile_filter(bool has_disk) {
  constexpr std::uint32_t as_binary_tree = 2;
  const scmp_filter_ctx context = ::seccomp_init(SCMP_ACT_ALLOW);
  ::seccomp_attr_set(context, SCMP_FLTATR_CTL_OPTIMIZE, as_binary_tree);
  for (int number = 0; number < call_numbers; ++number)
    add_rules(context, number, row_of_call(number), has_disk);

  const Descriptor file(::memfd_create("filter", MFD_CLOEXEC));
  ::seccomp_export_bpf(context, file.number());
  ::seccomp_release(context);

  Filter filter(static_cast<std::size_t>(file.status().st_size) / sizeof(sock_filter));
  const ssize_t bytes = ::pread(file.number(), filter.data(), std::span(filter).size_bytes(), 0);
  ENSURE(bytes > 0);
  return filter;
}

}  // namespace

const Filter& filter_for(bool has_disk) {
  static std::map<bool, Filter> compiled;
  Filter& filter = compiled[has_disk];
  if (filter.empty()) filter = compile_filter(has_disk);
  return filter;
}

// Without SECCOMP_FILTER_FLAG_SPEC_ALLOW, some kernels slow a filtered process down to defend
// against speculative execution attacks. This filter is not a sandbox, so it needs no such defence.
bool install_filter(const Filter& filter) {
  const sock_fprog program{static_cast<unsigned short>(filter.size()),
                           const_cast<sock_filter*>(filter.data())};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW,
                   &program) == 0;
}

}  // namespace faultline::sim::process
