# Outside libraries and compiler settings. Why each library:
# docs/internals/decisions/0002-libraries.md.
#
# Everything in libraries.txt is looked for before anything is reported, so that one error lists
# all that is missing.
set(missing "")
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(minimum 19)
else()
  set(minimum 12)
endif()
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS minimum)
  string(APPEND missing "  clang 19 or g++ 12, or newer (${CMAKE_CXX_COMPILER} is version "
    "${CMAKE_CXX_COMPILER_VERSION}); then delete ${CMAKE_BINARY_DIR}\n")
endif()
if(FAULTLINE_SANITIZE OR FAULTLINE_TSAN OR FAULTLINE_COVERAGE OR CMAKE_CROSSCOMPILING
  OR FAULTLINE_PROFILE STREQUAL "record")
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    string(APPEND missing "  clang 19 or newer, which this preset needs; then unset CXX, "
      "and delete ${CMAKE_BINARY_DIR}\n")
  endif()
endif()

find_package(Threads REQUIRED)
find_package(PkgConfig QUIET)
if(NOT PKG_CONFIG_FOUND)
  string(APPEND missing "  pkg-config\n")
endif()

# Sets `found`. It is a macro because find_package() sets variables that are used later. The version
# is compared here: some packages refuse a request for an older major version than their own.
macro(faultline_find_library name minimum method)
  if("${method}" STREQUAL "file")
    find_file(FAULTLINE_DYGRAPHS dygraph.min.js PATH_SUFFIXES share/javascript/dygraphs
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

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/libraries.txt)
file(STRINGS cmake/libraries.txt rows REGEX "^[^#]")
foreach(row IN LISTS rows)
  string(REGEX REPLACE " +" ";" row ${row})
  list(POP_FRONT row name minimum purpose method package)
  if(purpose STREQUAL "tests" AND NOT FAULTLINE_TESTS)
    continue()
  endif()
  unset(version)
  faultline_find_library(${name} ${minimum} ${method})
  if(found)
    continue()
  endif()

  string(APPEND missing "  ${name}")
  if(NOT minimum STREQUAL "any")
    string(APPEND missing " ${minimum} or newer")
  endif()
  if(version)
    string(APPEND missing "; found ${version}")
  endif()
  string(APPEND missing " (in Debian 13: ${package})")
  if(method STREQUAL "file")
    string(APPEND missing "; or set FAULTLINE_DYGRAPHS to the path of dygraph.min.js")
  elseif(purpose STREQUAL "tests")
    string(APPEND missing "; not needed with -DFAULTLINE_TESTS=OFF")
  endif()
  string(APPEND missing "\n")
endforeach()
if(missing)
  message(FATAL_ERROR "Install these, with their headers, and try again:\n${missing}"
    "On Debian 12, Debian 13 and Ubuntu 24.04, `./dev setup` installs them.")
endif()

# The profile and the light build use options of clang.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(FAULTLINE_LIGHT OFF)
  if(FAULTLINE_PROFILE STREQUAL "use")
    set(FAULTLINE_PROFILE "")
  endif()
endif()

# Settings that change code generation must be the same in every object file.
add_compile_options(-fno-omit-frame-pointer -fstack-clash-protection)
# A seed must give the same run as on x86-64, where a char has a sign, and where a product is
# rounded before something is added to it.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()
# Messages name sources as they lie in the tree, and a clone can take from ccache what another has
# compiled.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(FAULTLINE_SANITIZE)
  # What is left out are checks of each access to an object: half of the code, for mistakes that
  # AddressSanitizer sees as well.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize=alignment,null,object-size,vptr
    -fno-sanitize-recover=all)
  add_link_options(-fsanitize=address,undefined)
  # The fuzzers use the same libraries, and need to know which code an input has reached.
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsanitize=fuzzer-no-link>)
endif()
if(FAULTLINE_TSAN)
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()

add_library(faultline_warnings INTERFACE)
target_compile_options(faultline_warnings INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion
  $<$<BOOL:${FAULTLINE_WERROR}>:-Werror>
  # With several sources in one, a local name may be that of a neighbour's constant, and g++ takes
  # each source for a header.
  $<$<BOOL:${FAULTLINE_UNITY}>:-Wno-shadow>
  $<$<AND:$<BOOL:${FAULTLINE_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>)

if(FAULTLINE_TESTS)
  # Catch2 2's main takes a minute with sanitizers: built once, plain.
  add_library(faultline_catch_main STATIC ${PROJECT_SOURCE_DIR}/tests/support/catch_main.cc)
  set_target_properties(faultline_catch_main PROPERTIES UNITY_BUILD OFF)
  target_include_directories(faultline_catch_main PUBLIC ${PROJECT_SOURCE_DIR}/tests/support)
  target_link_libraries(faultline_catch_main PUBLIC Catch2::Catch2)
  target_compile_options(faultline_catch_main PRIVATE -O0 -g0 -fno-sanitize=all)
endif()
