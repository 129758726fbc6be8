# The general harness. Neither component may depend on broker/ or on systems/.
faultline_component(harness harness
  SUBFOLDERS . scenario faults run script
  COLD scenario/*.cc script/*.cc
  DEPS base runtime checkers linearizability sim reports html capture
  PRIVATE_LIBS PkgConfig::tomlplusplus)

# What starts processes, reads the machine's clock or writes files.
faultline_component(campaign harness SUBFOLDERS campaign shrink why report hunt COLD
  DEPS harness formats
  LIBS fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(property)

# SOURCE can include "NAME.inc", which has the name and the text of each of the files. The name is
# the path below FOLDER, without ENDING. SOURCE is a unit of its own, so that a changed file
# recompiles nothing else.
function(faultline_embed SOURCE NAME FOLDER ENDING)
  set(rows "")
  foreach(path IN LISTS ARGN)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${FOLDER}${path})
    file(READ ${FOLDER}${path} text)
    string(REPLACE "${ENDING}" "" path ${path})
    string(APPEND rows "{\"${path}\", R\"file(${text})file\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT generated/${NAME}.inc CONTENT "@rows@" @ONLY)
  set_source_files_properties(${SOURCE} PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}/generated)
endfunction()

# faultline_built_in_scenarios(SOURCE FOLDER [EXCEPT regex]): "scenarios.inc" has the files below
# scenarios/FOLDER.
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
  faultline_embed(${SOURCE} scenarios ${folder} "" ${paths} ${last})
endfunction()

# faultline_built_in_scripts(SOURCE): "scripts.inc" has the conformance scripts of the system's
# folder scripts/.
function(faultline_built_in_scripts SOURCE)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/scripts/)
  file(GLOB paths CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}*.script)
  faultline_embed(${SOURCE} scripts ${folder} .script ${paths})
endfunction()

add_subdirectory(programs)
add_subdirectory(real)
add_subdirectory(systems/quorum)
add_subdirectory(systems/broker_disks)
add_subdirectory(systems/kafka)
add_subdirectory(systems/kafka/assess)
add_subdirectory(systems/kafka/verify)
add_subdirectory(systems/zookeeper)
add_subdirectory(systems/operations)
add_subdirectory(programs/history)
