#include "sim/process/vdso.h"

#include <elf.h>
#include <sys/shm.h>

#include <cstddef>
#include <cstring>
#include <new>

// The three functions. They are copied to `code_offset`, and find Vdso::Data 4096 bytes behind their beginning.
asm(R"(
  .pushsection .rodata
  .globl faultline_vdso_clock_gettime, faultline_vdso_gettimeofday, faultline_vdso_time, faultline_vdso_end
  .set .Lmonotonic, .Lbegin + 4096
  .set .Lwall_offset, .Lmonotonic + 8
  .set .Lreads_left, .Lmonotonic + 16
.Lbegin:
faultline_vdso_clock_gettime:
  mov $228, %eax
  cmp $7, %edi
  ja .Lsystem_call
  mov $0xf3, %ecx                  # all clocks up to 7 but the two of processor time
  bt %edi, %ecx
  jnc .Lsystem_call
  decq .Lreads_left(%rip)
  js .Lsystem_call
  addq $100, .Lmonotonic(%rip)
  mov .Lmonotonic(%rip), %rax
  mov $0x21, %ecx                  # CLOCK_REALTIME and CLOCK_REALTIME_COARSE
  bt %edi, %ecx
  jnc 1f
  add .Lwall_offset(%rip), %rax
1:call .Lsplit
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret

faultline_vdso_gettimeofday:
  mov $96, %eax
  test %rdi, %rdi
  jz .Lsystem_call
  decq .Lreads_left(%rip)
  js .Lsystem_call
  call .Lread_wall
  mov %rax, (%rdi)
  mov %rdx, %rax
  xor %edx, %edx
  mov $1000, %ecx
  div %rcx
  mov %rax, 8(%rdi)
  xor %eax, %eax
  ret

faultline_vdso_time:
  mov $201, %eax
  decq .Lreads_left(%rip)
  js .Lsystem_call
  call .Lread_wall
  test %rdi, %rdi
  jz 1f
  mov %rax, (%rdi)
1:ret

.Lread_wall:
  addq $100, .Lmonotonic(%rip)
  mov .Lmonotonic(%rip), %rax
  add .Lwall_offset(%rip), %rax
.Lsplit:                           # nanoseconds in rax become seconds in rax and nanoseconds in rdx
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  ret

.Lsystem_call:
  syscall
  ret
faultline_vdso_end:
  .popsection
)");
extern "C" const char faultline_vdso_clock_gettime[], faultline_vdso_gettimeofday[], faultline_vdso_time[], faultline_vdso_end[];

namespace faultline::sim::process {
namespace {

constexpr std::size_t code_offset = 2048;
constexpr std::size_t vdso_bytes = 8192;
static_assert(Vdso::data_offset == code_offset + 4096 && Vdso::read_time == 100);

constexpr char vdso_names[] = "\0linux-vdso.so.1\0LINUX_2.6\0__vdso_clock_gettime\0__vdso_gettimeofday\0__vdso_time";

constexpr Elf64_Word hash_of_version = 0x3ae75f6;  // the ELF hash of "LINUX_2.6"

/// The least of an ELF shared object that glibc, musl and Go accept.
struct VdsoImage {
  Elf64_Ehdr header;
  Elf64_Phdr segments[2];
  Elf64_Dyn dynamic[10];
  Elf64_Sym symbols[4];
  Elf32_Word hash[7];
  Elf64_Verdef version;
  Elf64_Verdaux version_name;
  Elf64_Half versions[4];  // of the symbols
  char names[sizeof vdso_names];
};
static_assert(sizeof(VdsoImage) <= code_offset);

void write_image(char* memory) {
  constexpr std::size_t dynamic = offsetof(VdsoImage, dynamic);
  const auto offset_of = [](const char* code) {
    return reinterpret_cast<std::uintptr_t>(code) - reinterpret_cast<std::uintptr_t>(faultline_vdso_clock_gettime);
  };
  const auto place_of = [](std::string_view name) {
    return static_cast<Elf64_Word>(std::string_view(vdso_names, sizeof vdso_names).find(name));
  };
  const auto symbol = [&](std::string_view name, const char* code) {
    return Elf64_Sym{place_of(name), ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), 0, 1, code_offset + offset_of(code), 0};
  };
  auto* image = new (memory) VdsoImage{
      .header = {{ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                 ET_DYN,
                 EM_X86_64,
                 EV_CURRENT,
                 0,
                 offsetof(VdsoImage, segments),
                 0,
                 0,
                 sizeof(Elf64_Ehdr),
                 sizeof(Elf64_Phdr),
                 2,
                 0,
                 0,
                 0},
      .segments = {{PT_LOAD, PF_R | PF_X, 0, 0, 0, 4096, 4096, 4096},
                   {PT_DYNAMIC, PF_R, dynamic, dynamic, dynamic, sizeof(VdsoImage::dynamic), sizeof(VdsoImage::dynamic), 8}},
      .dynamic = {{DT_SONAME, {1}},
                  {DT_HASH, {offsetof(VdsoImage, hash)}},
                  {DT_STRTAB, {offsetof(VdsoImage, names)}},
                  {DT_STRSZ, {sizeof vdso_names}},
                  {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                  {DT_SYMENT, {sizeof(Elf64_Sym)}},
                  {DT_VERDEF, {offsetof(VdsoImage, version)}},
                  {DT_VERDEFNUM, {1}},
                  {DT_VERSYM, {offsetof(VdsoImage, versions)}},
                  {DT_NULL, {0}}},
      .symbols = {{},
                  symbol("__vdso_clock_gettime", faultline_vdso_clock_gettime),
                  symbol("__vdso_gettimeofday", faultline_vdso_gettimeofday),
                  symbol("__vdso_time", faultline_vdso_time)},
      .hash = {1, 4, 1, 0, 2, 3, 0},  // one bucket, whose chain has all symbols
      .version = {VER_DEF_CURRENT, 0, 2, 1, hash_of_version, sizeof(Elf64_Verdef), 0},
      .version_name = {place_of("LINUX_2.6"), 0},
      .versions = {0, 2, 2, 2},
      .names = {}};
  std::memcpy(image->names, vdso_names, sizeof vdso_names);
  std::memcpy(memory + code_offset, faultline_vdso_clock_gettime, offset_of(faultline_vdso_end));
}

}  // namespace

// Linux lets processes attach a segment that is marked for removal, so nothing is left when the last of them ends.
Vdso::Vdso() : segment_(::shmget(IPC_PRIVATE, vdso_bytes, 0700)) {
  if (segment_ < 0) return;
  memory_ = static_cast<char*>(::shmat(segment_, nullptr, 0));
  ::shmctl(segment_, IPC_RMID, nullptr);
  write_image(memory_);
}

Vdso::~Vdso() {
  if (memory_ != nullptr) ::shmdt(memory_);
}

}  // namespace faultline::sim::process
