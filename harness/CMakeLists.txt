faultline_component(harness harness SUBFOLDERS scenario faults run
  DEPS base runtime checkers sim kafka
  PRIVATE_LIBS PkgConfig::tomlplusplus)
faultline_fuzzer(scenario_toml ${PROJECT_SOURCE_DIR}/tests/fuzz/scenario_toml.cc DEPS harness)

# What starts processes, reads the machine's clock or writes files.
faultline_component(campaign harness SUBFOLDERS campaign shrink why report hunt
  DEPS harness reports page capture formats checkers sim base
  LIBS fmt::fmt nlohmann_json::nlohmann_json)

# The profiles of the hunt are part of the program, so that it hunts in any directory.
file(GLOB profiles CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/hunt/*.toml)
list(APPEND profiles ${PROJECT_SOURCE_DIR}/scenarios/random.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${profiles})
set(rows "")
foreach(profile IN LISTS profiles)
  get_filename_component(name ${profile} NAME_WE)
  file(READ ${profile} text)
  string(APPEND rows "{\"${name}\", R\"toml(${text})toml\"},\n")
endforeach()
file(CONFIGURE OUTPUT generated/profiles.inc CONTENT "@rows@" @ONLY)
target_include_directories(faultline_campaign PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
set_source_files_properties(hunt/profiles.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_subdirectory(property)
add_subdirectory(systems/kafka)
