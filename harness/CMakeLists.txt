# The general harness. Neither component may depend on broker/ or on systems/.
faultline_component(harness harness SUBFOLDERS . scenario faults run COLD scenario/*.cc
  DEPS base runtime checkers linearizability sim reports page capture
  PRIVATE_LIBS PkgConfig::tomlplusplus)

# What starts processes, reads the machine's clock or writes files.
faultline_component(campaign harness SUBFOLDERS campaign shrink why report hunt COLD
  DEPS harness formats
  LIBS fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(property)

# faultline_built_in_scenarios(SOURCE FOLDER [EXCEPT folder]): SOURCE can include "scenarios.inc", a ScenarioFile for each file
# below scenarios/FOLDER. It is a unit of its own, so that a changed scenario recompiles nothing else.
function(faultline_built_in_scenarios SOURCE FOLDER)
  cmake_parse_arguments(ARG "" "EXCEPT" "" ${ARGN})
  set(folder ${PROJECT_SOURCE_DIR}/scenarios/${FOLDER})
  file(GLOB_RECURSE paths CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}*.toml)
  if(ARG_EXCEPT)
    list(FILTER paths EXCLUDE REGEX "^${ARG_EXCEPT}")
  endif()
  set(last ${paths})
  list(FILTER last INCLUDE REGEX "^(fidelity|hunt|known-bugs)/")
  list(REMOVE_ITEM paths ${last})
  set(rows "")
  foreach(path IN LISTS paths last)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${folder}${path})
    file(READ ${folder}${path} text)
    string(APPEND rows "{\"${path}\", R\"toml(${text})toml\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT generated/scenarios.inc CONTENT "@rows@" @ONLY)
  set_source_files_properties(${SOURCE} PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}/generated)
endfunction()

add_subdirectory(systems/quorum)
add_subdirectory(systems/kafka)
add_subdirectory(systems/kafka/assess)
add_subdirectory(systems/zookeeper)
