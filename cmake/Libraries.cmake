# Outside libraries and compiler settings. Why each library:
# docs/internals/decisions/0002-libraries.md.
find_package(Threads REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS context)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(CLI11 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Snappy REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(isal REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(lz4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(uring REQUIRED IMPORTED_TARGET liburing)
pkg_check_modules(tomlplusplus REQUIRED IMPORTED_TARGET tomlplusplus)
pkg_check_modules(yaml_cpp REQUIRED IMPORTED_TARGET yaml-cpp)
pkg_check_modules(jemalloc REQUIRED IMPORTED_TARGET jemalloc)
pkg_check_modules(nettle REQUIRED IMPORTED_TARGET nettle)
pkg_check_modules(seccomp REQUIRED IMPORTED_TARGET libseccomp)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)
# Its -pthread changes nothing with this C library, but would not match the precompiled headers.
set_target_properties(PkgConfig::re2 PROPERTIES INTERFACE_COMPILE_OPTIONS "")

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
  find_package(Catch2 2 REQUIRED)
  find_package(rapidcheck REQUIRED)
  # Catch2's main takes a minute with sanitizers: built once, plain.
  add_library(faultline_catch_main STATIC ${PROJECT_SOURCE_DIR}/tests/support/catch_main.cc)
  set_target_properties(faultline_catch_main PROPERTIES UNITY_BUILD OFF)
  target_include_directories(faultline_catch_main INTERFACE ${PROJECT_SOURCE_DIR}/tests/support)
  target_link_libraries(faultline_catch_main PUBLIC Catch2::Catch2)
  target_compile_options(faultline_catch_main PRIVATE -O0 -g0 -fno-sanitize=all)
endif()
