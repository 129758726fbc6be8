cmake_minimum_required(VERSION 3.25)
include(cmake/Compiler.cmake)
project(faultline VERSION 0.1.0 LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(FAULTLINE_TESTS "Tests (Catch2 and RapidCheck)" ON)
option(FAULTLINE_WERROR
  "A compiler warning is an error (for CI, not for users, whose compiler may know more warnings)"
  OFF)
option(FAULTLINE_SANITIZE
  "AddressSanitizer, UndefinedBehaviorSanitizer and, with clang, the fuzzers" OFF)
option(FAULTLINE_COVERAGE "Count the lines and branches of the servers that a run reaches (clang)"
  OFF)
option(FAULTLINE_TSAN "ThreadSanitizer (clang: gcc 12 costs 870 KB a fiber)" OFF)
set(FAULTLINE_PROFILE "" CACHE STRING
  "\"use\" the profile under cmake/, or \"record\" a new one (clang 19)")
option(FAULTLINE_LIGHT "Optimise lightly and without the profile, to compile sooner (clang)" OFF)

option(FAULTLINE_UNITY
  "Compile the sources of a component as one unit: faster for all of them, slower for one" ON)

set(CMAKE_UNITY_BUILD ${FAULTLINE_UNITY})
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

set(FAULTLINE_TIMER ${PROJECT_SOURCE_DIR}/tools/timed)
set(CMAKE_CXX_COMPILER_LAUNCHER ${FAULTLINE_TIMER})
find_program(CCACHE ccache)
if(CCACHE)
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(Libraries)
include(Profile)
include(Compile)
include(Component)
enable_testing()

foreach(folder
    lib/base
    lib/codec
    lib/runtime
    lib/runtime/asio
    lib/reserve
    lib/monitor
    sim
    lib/tls
    lib/quorum/catalog
    lib/quorum/raft
    lib/quorum/wire
    lib/quorum/store
    lib/quorum/auth
    lib/quorum/node
    lib/health
    broker/catalog
    broker/protocol
    broker/security/sasl
    broker/security/web
    broker/replica/replication
    broker/security/acl
    broker/metadata
    broker/quota
    broker/controller
    broker/config
    broker/compaction
    broker/fetch_cache
    broker/log
    broker/replica
    broker/client
    broker/security/access
    broker/controller/service
    broker/coordinator/common
    broker/coordinator/group
    broker/coordinator/transaction
    broker/coordinator
    broker/node
    broker/monitor
    broker/health
    broker/admin
    broker/server/handlers
    broker/server/handlers/groups
    broker/server
    zookeeper/catalog
    zookeeper/protocol
    zookeeper/tree
    zookeeper/server
    zookeeper/client
    zookeeper/health
    checkers
    checkers/invariants
    checkers/linearizability
    checkers/isolation
    checkers/coordination
    checkers/messaging
    checkers/log
    checkers/formats
    reports
    reports/html
    reports/capture
    harness
    app
    cli
    examples
    tests/bench)
  add_subdirectory(${folder})
endforeach()
include(Install)
include(Portable)
if(FAULTLINE_TESTS)
  add_subdirectory(tests)
  include(Audits)
elseif(CMAKE_CROSSCOMPILING)
  add_subdirectory(tests/supervisor)  # tests/release/test_aarch64.py runs it in an emulator
endif()
faultline_fuzzer_list()
