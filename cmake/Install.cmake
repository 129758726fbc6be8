# `cmake --install`: the program, and the package for find_package(Faultline):
# docs/internals/design/build.md#the-installed-package.
#
# The package has the components below and all that they depend on, under the names that they have
# here. Its file is written from their declarations, so that a new component or library is installed
# without being listed.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

# Installs a library, and appends the lines that import it to FAULTLINE_IMPORT and FAULTLINE_FIND.
macro(faultline_install_library library)
  faultline_recall(${library} COMPONENTS FOLDERS HOT COLD DEPS LIBS PRIVATE_LIBS)
  foreach(folder IN LISTS FOLDERS)
    file(GLOB headers ${PROJECT_SOURCE_DIR}/${folder}/*.h)
    string(REGEX REPLACE "^lib/" "" folder ${folder})
    install(FILES ${headers} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultline/${folder})
  endforeach()
  set(type INTERFACE)
  if(HOT OR COLD)
    set(type STATIC)
    install(TARGETS faultline_${library})
    add_dependencies(faultline faultline_${library})  # What builds the program builds all of this.
  endif()
  if(HOT)
    install(FILES $<TARGET_OBJECTS:faultline_${library}>
      DESTINATION ${CMAKE_INSTALL_LIBDIR}/faultline/${library})
  endif()

  list(REMOVE_ITEM DEPS ${COMPONENTS})
  list(TRANSFORM DEPS PREPEND faultline:: OUTPUT_VARIABLE links)
  list(TRANSFORM PRIVATE_LIBS REPLACE "(.+)" "$<LINK_ONLY:\\1>" OUTPUT_VARIABLE private)
  string(JOIN " " line ${library} ${type} COMPONENTS ${COMPONENTS} LINKS ${links} ${LIBS}
    ${private})
  string(APPEND FAULTLINE_IMPORT "_faultline_import(${line})\n")
  foreach(target IN LISTS LIBS PRIVATE_LIBS)
    string(REGEX REPLACE "::.*" "" package ${target})
    if(target MATCHES "^PkgConfig::(.*)")
      set(module "${CMAKE_MATCH_1} REQUIRED QUIET IMPORTED_TARGET ${${CMAKE_MATCH_1}_MODULE_NAME}")
      list(APPEND FAULTLINE_FIND "pkg_check_modules(${module})\n")
    elseif(NOT package STREQUAL "Boost")
      list(APPEND FAULTLINE_FIND "find_dependency(${package})\n")
    endif()
  endforeach()
endmacro()

function(faultline_install)
  set(waiting ${ARGN})
  set(done "")
  while(waiting)
    list(POP_FRONT waiting component)
    faultline_recall(component_${component} LIBRARY)
    if(NOT LIBRARY IN_LIST done)
      list(APPEND done ${LIBRARY})
      faultline_install_library(${LIBRARY})
      list(APPEND waiting ${DEPS})
    endif()
  endwhile()
  list(REMOVE_DUPLICATES FAULTLINE_FIND)
  list(JOIN FAULTLINE_FIND "" FAULTLINE_FIND)

  set(destination ${CMAKE_INSTALL_LIBDIR}/cmake/Faultline)
  set(config ${PROJECT_BINARY_DIR}/package/FaultlineConfig)
  configure_package_config_file(${PROJECT_SOURCE_DIR}/cmake/FaultlineConfig.cmake.in ${config}.cmake
    INSTALL_DESTINATION ${destination} PATH_VARS CMAKE_INSTALL_INCLUDEDIR CMAKE_INSTALL_LIBDIR)
  write_basic_package_version_file(${config}Version.cmake COMPATIBILITY SameMinorVersion)
  install(FILES ${config}.cmake ${config}Version.cmake ${PROJECT_SOURCE_DIR}/cmake/Findre2.cmake
    DESTINATION ${destination})
  install(TARGETS faultline)
endfunction()

faultline_install(commands broker_system property asio linearizability isolation)
