faultline_component(kafka harness/systems/kafka SUBFOLDERS . spec workloads monitors explain property programs
  COLD system.cc explain/*.cc programs/*.cc property/*.cc
    spec/checks.cc spec/draw.cc spec/group_checks.cc spec/hunting.cc spec/keys.cc spec/property_bounds.cc spec/shrinking.cc
  DEPS harness campaign property invariants log_checker protocol log client node server
    capture page reports formats checkers process
  PRIVATE_LIBS fmt::fmt PkgConfig::re2)

# The rows of built_in_scenarios(). Its source is a unit of its own, so that a changed scenario recompiles nothing else.
set(folder ${PROJECT_SOURCE_DIR}/scenarios)
file(GLOB_RECURSE paths CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/*.toml)
set(last ${paths})
list(FILTER last INCLUDE REGEX "^(hunt|known-bugs)/")
list(REMOVE_ITEM paths ${last})
set(rows "")
foreach(path IN LISTS paths last)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${folder}/${path})
  file(READ ${folder}/${path} text)
  string(APPEND rows "{\"${path}\", R\"toml(${text})toml\"},\n")
endforeach()
file(CONFIGURE OUTPUT generated/scenarios.inc CONTENT "@rows@" @ONLY)
set_source_files_properties(built_in_scenarios.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}/generated)
faultline_fuzzer(scenario_toml ${PROJECT_SOURCE_DIR}/tests/fuzz/scenario_toml.cc DEPS kafka)
faultline_fuzzer(program_bytes ${PROJECT_SOURCE_DIR}/tests/fuzz/program_bytes.cc DEPS kafka SEEDS fuzz/protocol_requests)
