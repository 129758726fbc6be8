// The two functions that the portable program calls and glibc 2.34 lacks. They are hidden, so
// that a newer glibc still uses its own.
#include <dlfcn.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <span>

// An attribute would conflict with the declarations in glibc's headers.
asm(".hidden arc4random, _dl_find_object");

namespace {

struct Search {
  std::uintptr_t address;
  dl_find_object* result;
};

// Returns 1, which ends the iteration, if the object contains the address.
int search_object(dl_phdr_info* object, std::size_t /*size*/, void* argument) {
  const auto& search = *static_cast<Search*>(argument);
  const std::span segments(object->dlpi_phdr, object->dlpi_phnum);
  const std::uintptr_t offset = search.address - object->dlpi_addr;
  const auto contains_address = [&](const Elf64_Phdr& segment) {
    return segment.p_type == PT_LOAD && offset - segment.p_vaddr < segment.p_memsz;
  };
  if (std::ranges::none_of(segments, contains_address)) return 0;

  *search.result = {};
  for (const auto& segment : segments) {
    if (segment.p_type == PT_GNU_EH_FRAME)
      search.result->dlfo_eh_frame = reinterpret_cast<void*>(object->dlpi_addr + segment.p_vaddr);
  }
  return 1;
}

}  // namespace

// Of glibc 2.35, for libgcc's unwinder. It sets only dlfo_eh_frame: the unwinder reads no other
// field on x86-64 and arm64.
int _dl_find_object(void* address, dl_find_object* result) noexcept {
  Search search{reinterpret_cast<std::uintptr_t>(address), result};
  return dl_iterate_phdr(search_object, &search) == 1 ? 0 : -1;
}

// Of glibc 2.36, for std::random_device. It has no way to report an error.
std::uint32_t arc4random() noexcept {
  std::uint32_t value = 0;
  if (getentropy(&value, sizeof value) != 0) std::abort();
  return value;
}
