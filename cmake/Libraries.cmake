# Outside libraries. Why each library: docs/internals/design/libraries.md.
#
# Everything in libraries.txt is looked for before anything is reported, so that one error lists
# all that is missing. FAULTLINE_WITH lists the optional parts whose libraries are there.
#
# ISA-L spares us a CRC-32C in assembly for each processor. clang 22 is used because Debian's clang
# 14 lacks parts of C++23. Catch2 3 compiles faster than Debian 12's version, and
# tests/support/catch2.h hides their differences.
#
# fmt was preferred to iostreams, and has the syntax of std::format. toml++ was preferred to YAML
# and to a parser of our own, because it gives each value's line and column. Unlike getopt, CLI11
# derives subcommands and good messages from a declaration. RapidJSON is not needed, because JSON is
# never on a hot path. nlohmann-json cannot replace libbson, because it reads no ObjectId and no
# date. D3 would leave the charts to us. GoogleTest's names are identifiers, where Catch2's are
# sentences. A loop over random inputs shrinks nothing, unlike RapidCheck, and a list of tests in
# CMake can leave one out, unlike pytest.
#
# We write no BPF, HPACK codec or queue clients of our own: libseccomp knows the names of system
# calls, curl uses nghttp2, and each queue's client comes from the makers of its server.
set(missing "")
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(minimum 22)
else()
  set(minimum 16)
endif()
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS minimum)
  string(APPEND missing "  clang 22 or g++ 16, or newer (${CMAKE_CXX_COMPILER} is version "
    "${CMAKE_CXX_COMPILER_VERSION}); then delete ${CMAKE_BINARY_DIR}\n")
endif()
if(FAULTLINE_SANITIZE OR FAULTLINE_TSAN OR FAULTLINE_COVERAGE OR CMAKE_CROSSCOMPILING
  OR FAULTLINE_PROFILE STREQUAL "record")
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    string(APPEND missing "  clang 22 or newer, which this preset needs; then unset CXX, "
      "and delete ${CMAKE_BINARY_DIR}\n")
  endif()
endif()
include(StandardLibrary)

find_package(Threads REQUIRED)
find_package(PkgConfig QUIET)
if(NOT PKG_CONFIG_FOUND)
  string(APPEND missing "  pkg-config\n")
endif()

# Sets `found`. It is a macro because find_package() sets variables that are used later. The version
# is compared here: some packages refuse a request for an older major version than their own.
macro(faultline_find_library name minimum method)
  if("${method}" STREQUAL "file")
    find_file(FAULTLINE_DYGRAPHS dygraph.min.js
      PATH_SUFFIXES share/javascript/dygraphs lib/node_modules/dygraphs/dist
      DOC "The charting library: dist/dygraph.min.js of the npm package dygraphs")
    set(found ${FAULTLINE_DYGRAPHS})
  elseif("${method}" STREQUAL "pkg-config")
    string(REGEX REPLACE "^lib" "" prefix ${name})
    string(REGEX REPLACE "-[0-9.]+$" "" prefix ${prefix})
    string(REPLACE "-" "_" prefix ${prefix})
    if(PKG_CONFIG_FOUND)
      pkg_check_modules(${prefix} QUIET IMPORTED_TARGET ${name})
    endif()
    set(found ${${prefix}_FOUND})
    set(version ${${prefix}_VERSION})
  else()
    if("${name}" STREQUAL "Boost")
      find_package(Boost ${minimum} CONFIG QUIET COMPONENTS context)
    else()
      find_package(${name} QUIET)
    endif()
    set(found ${${name}_FOUND})
    # FindOpenSSL and FindZLIB of CMake 3.25 use other names for the version.
    string(TOUPPER ${name} upper)
    foreach(variable ${upper}_VERSION_STRING ${upper}_VERSION ${name}_VERSION)
      if(${variable})
        set(version ${${variable}})
      endif()
    endforeach()
  endif()
  if(version AND NOT "${minimum}" STREQUAL "any" AND version VERSION_LESS ${minimum})
    set(found FALSE)
    if("${method}" STREQUAL "pkg-config")
      unset(${prefix}_FOUND CACHE)  # The next attempt must look again.
    endif()
  endif()
endmacro()

# conda-forge's jemalloc 5.3 replaces free(), but not aligned_alloc(), which Asio calls. Every
# server would then give glibc's memory to jemalloc, and crash.
function(faultline_check_jemalloc)
  include(CheckCXXSourceRuns)
  set(CMAKE_REQUIRED_QUIET ON)
  set(CMAKE_REQUIRED_LIBRARIES PkgConfig::jemalloc ${CMAKE_DL_LIBS})
  check_cxx_source_runs([[
    #include <dlfcn.h>
    #include <stdlib.h>
    void* library_of(const char* name) {
      Dl_info found{};
      dladdr(dlsym(RTLD_DEFAULT, name), &found);
      return found.dli_fbase;
    }
    int main() {
      void* volatile memory = malloc(1);
      free(memory);
      return library_of("free") != library_of("aligned_alloc");
    }]] FAULTLINE_JEMALLOC_IS_COMPLETE)
endfunction()

if(NOT EXISTS ${PROJECT_SOURCE_DIR}/app/CMakeLists.txt)
  set(FAULTLINE_APP OFF)
endif()
file(REMOVE ${PROJECT_BINARY_DIR}/lacks-library)
set(FAULTLINE_WITH "")
set(FAULTLINE_WITHOUT "")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/libraries.txt)
file(STRINGS cmake/libraries.txt rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  string(REGEX REPLACE " +" ";" row ${row})
  list(POP_FRONT row name minimum part method package)
  if((part STREQUAL "tests" AND NOT FAULTLINE_TESTS) OR (part MATCHES "^app" AND NOT FAULTLINE_APP))
    continue()
  endif()
  unset(version)
  faultline_find_library(${name} ${minimum} ${method})
  if(found AND name STREQUAL "jemalloc" AND NOT CMAKE_CROSSCOMPILING)
    faultline_check_jemalloc()
    if(NOT FAULTLINE_JEMALLOC_IS_COMPLETE)
      list(APPEND FAULTLINE_WITHOUT "jemalloc: this build of it does not replace aligned_alloc()")
      continue()
    endif()
  endif()
  if(found)
    list(APPEND FAULTLINE_WITH ${part})
    continue()
  endif()

  set(need ${name})
  if(NOT minimum STREQUAL "any")
    string(APPEND need " ${minimum} or newer")
  endif()
  if(version)
    string(APPEND need ", not ${version}")
  endif()
  string(APPEND need " (in Debian 13: ${package})")
  if(part STREQUAL "core")
    string(APPEND missing "  ${need}\n")
    continue()
  endif()
  list(APPEND FAULTLINE_WITHOUT "${part}: it needs ${need}")
  if(part MATCHES "^(app|tests)$")
    string(TOUPPER ${part} part)
    set(FAULTLINE_${part} OFF)
    file(TOUCH ${PROJECT_BINARY_DIR}/lacks-library)  # ./dev then looks again the next time.
  endif()
endforeach()
if(missing)
  message(FATAL_ERROR "Install these, with their headers, and try again:\n${missing}"
    "On Debian and Ubuntu, `./dev build` installs them. Elsewhere, and without root, "
    "environment.yml has them from conda-forge: docs/installing.md.")
endif()

function(faultline_print_summary)
  set(with ${FAULTLINE_WITH})
  list(REMOVE_DUPLICATES with)
  foreach(part app tests)
    string(TOUPPER FAULTLINE_${part} option)
    if(NOT ${option})
      list(FILTER with EXCLUDE REGEX "^${part}")
      if(NOT FAULTLINE_WITHOUT MATCHES "(^|;)${part}:")
        message(STATUS "Faultline leaves out ${part}: ${option} is off")
      endif()
    endif()
  endforeach()
  foreach(reason IN LISTS FAULTLINE_WITHOUT)
    message(NOTICE "-- Faultline leaves out ${reason}")
  endforeach()
  list(JOIN with ", " with)
  message(STATUS "Faultline builds: ${with}")
  message(STATUS "Build type: ${CMAKE_BUILD_TYPE}; units: ${FAULTLINE_UNITS}; "
    "linker: ${FAULTLINE_LINKER}")
endfunction()
