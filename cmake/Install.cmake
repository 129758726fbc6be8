# `cmake --install`: the program, and the package for find_package(Faultline):
# docs/internals/decisions/0022-properties.md.
#
# The package has the components below and all that they depend on, under the names that they have
# here. Its file is written from their link lines, so that a new component or library is installed
# without being listed.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

function(faultline_install)
  set(waiting ${ARGN})
  set(done "")
  set(FAULTLINE_FIND "")
  set(FAULTLINE_IMPORT "")
  while(waiting)
    list(POP_FRONT waiting target)
    if(target IN_LIST done)
      continue()
    endif()
    list(APPEND done ${target})
    if(target MATCHES "^faultline::(.*)")
      set(name ${CMAKE_MATCH_1})
      get_target_property(folders ${target} FAULTLINE_FOLDERS)
      foreach(folder IN LISTS folders)
        file(GLOB headers ${PROJECT_SOURCE_DIR}/${folder}/*.h)
        string(REGEX REPLACE "^lib/" "" folder ${folder})
        install(FILES ${headers} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultline/${folder})
      endforeach()
      install(TARGETS faultline_${name})
      # what builds the program builds all that is installed
      add_dependencies(faultline faultline_${name})
      get_target_property(type ${target} TYPE)
      string(REPLACE "_LIBRARY" "" type ${type})
      get_target_property(links ${target} INTERFACE_LINK_LIBRARIES)
      list(FILTER links INCLUDE REGEX "::")
      list(JOIN links " " line)
      string(APPEND FAULTLINE_IMPORT "_faultline_import(${name} ${type} ${line})\n")
      get_target_property(hot ${target} FAULTLINE_ALL_HOT)
      if(hot)
        string(APPEND FAULTLINE_IMPORT "_faultline_link_first(${name})\n")
      endif()
      list(TRANSFORM links REPLACE "^\\$<LINK_ONLY:(.*)>$" "\\1")
      list(APPEND waiting ${links})
    elseif(target MATCHES "^PkgConfig::(.*)")
      string(APPEND FAULTLINE_FIND
        "pkg_check_modules(${CMAKE_MATCH_1} REQUIRED QUIET IMPORTED_TARGET "
        "${${CMAKE_MATCH_1}_MODULE_NAME})\n")
    elseif(NOT target MATCHES "^Boost::")
      string(REGEX REPLACE "::.*" "" package ${target})
      string(APPEND FAULTLINE_FIND "find_dependency(${package})\n")
    endif()
  endwhile()

  set(destination ${CMAKE_INSTALL_LIBDIR}/cmake/Faultline)
  set(config ${CMAKE_BINARY_DIR}/package/FaultlineConfig)
  configure_package_config_file(${PROJECT_SOURCE_DIR}/cmake/FaultlineConfig.cmake.in ${config}.cmake
    INSTALL_DESTINATION ${destination} PATH_VARS CMAKE_INSTALL_INCLUDEDIR CMAKE_INSTALL_LIBDIR)
  write_basic_package_version_file(${config}Version.cmake COMPATIBILITY SameMinorVersion)
  install(FILES ${config}.cmake ${config}Version.cmake ${PROJECT_SOURCE_DIR}/cmake/Findre2.cmake
    DESTINATION ${destination})
  install(TARGETS faultline)
endfunction()

faultline_install(faultline::commands faultline::kafka faultline::property faultline::asio
  faultline::linearizability faultline::isolation)
