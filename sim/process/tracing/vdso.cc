#include "sim/process/tracing/vdso.h"

#include <elf.h>
#include <sys/mman.h>

#include <cstddef>
#include <cstring>
#include <new>

#include "base/check.h"
#include "sim/process/tracing/architecture.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t code_offset = 2048;
static_assert(Vdso::data_offset == code_offset + 4096 && Vdso::read_time == 1100);

// This is std::random_device::_M_getval().
constexpr std::string_view random_device_symbol = "_ZNSt13random_device9_M_getvalEv";

/// The smallest ELF shared object that glibc, musl and Go accept.
struct VdsoImage {
  Elf64_Ehdr header;
  Elf64_Phdr segments[3];
  Elf64_Dyn dynamic[10];
  Elf64_Sym symbols[5];
  Elf32_Word hash[8];
  Elf64_Verdef version;
  Elf64_Verdaux version_name;
  Elf64_Half versions[5];  // The version index of each symbol.
  char names[256];
};
static_assert(sizeof(VdsoImage) <= code_offset);

void write_image(char* memory) {
  constexpr std::size_t dynamic = offsetof(VdsoImage, dynamic);
  const VdsoCode code = vdso_code();
  std::string names(1, '\0');
  const auto add_name = [&](std::string_view name) {
    const auto index = static_cast<Elf64_Word>(names.size());
    names.append(name).push_back('\0');
    return index;
  };
  const auto symbol = [&](const VdsoCode::Function& function) {
    return Elf64_Sym{add_name(function.name),
                     ELF64_ST_INFO(STB_GLOBAL, STT_FUNC),
                     0,
                     1,
                     code_offset + function.offset,
                     0};
  };

  auto* image = new (memory) VdsoImage{
      .header = {{ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                 ET_DYN,
                 code.machine,
                 EV_CURRENT,
                 0,
                 offsetof(VdsoImage, segments),
                 0,
                 0,
                 sizeof(Elf64_Ehdr),
                 sizeof(Elf64_Phdr),
                 3,
                 0,
                 0,
                 0},
      // When glibc 2.34 loads the file as a library, it writes to the dynamic section.
      .segments = {{PT_LOAD, PF_R | PF_W | PF_X, 0, 0, 0, 4096, 4096, 4096},
                   {PT_DYNAMIC, PF_R, dynamic, dynamic, dynamic, sizeof(VdsoImage::dynamic),
                    sizeof(VdsoImage::dynamic), 8},
                   {PT_GNU_STACK, PF_R | PF_W, 0, 0, 0, 0, 0, 0}},
      .dynamic = {{DT_SONAME, {add_name("linux-vdso.so.1")}},
                  {DT_HASH, {offsetof(VdsoImage, hash)}},
                  {DT_STRTAB, {offsetof(VdsoImage, names)}},
                  {DT_STRSZ, {sizeof(VdsoImage::names)}},
                  {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                  {DT_SYMENT, {sizeof(Elf64_Sym)}},
                  {DT_VERDEF, {offsetof(VdsoImage, version)}},
                  {DT_VERDEFNUM, {1}},
                  {DT_VERSYM, {offsetof(VdsoImage, versions)}},
                  {DT_NULL, {0}}},
      .symbols = {{},
                  symbol(code.functions[0]),
                  symbol(code.functions[1]),
                  symbol(code.functions[2]),
                  code.random_offset == 0 ? Elf64_Sym{}
                                          : symbol({random_device_symbol, code.random_offset})},
      // The hash table has one bucket, whose chain holds all symbols.
      .hash = {1, 5, 1, 0, 2, 3, 4, 0},
      .version = {VER_DEF_CURRENT, 0, 2, 1, code.version_hash, sizeof(Elf64_Verdef), 0},
      .version_name = {add_name(code.version), 0},
      .versions = {0, 2, 2, 2, VER_NDX_GLOBAL},
      .names = {}};
  names.copy(image->names, sizeof image->names);
  code.bytes.copy(memory + code_offset, code.bytes.size());
}

}  // namespace

Vdso::Vdso(const Descriptor& file)
    : memory_(static_cast<char*>(
          ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file.number(), 0))) {
  ENSURE(memory_ != MAP_FAILED);
  write_image(memory_);
}

Vdso::~Vdso() { ::munmap(memory_, bytes); }

}  // namespace faultline::sim::process
