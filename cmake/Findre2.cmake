# Finds RE2, and defines the target re2::re2.
#
# Debian has no CMake package for RE2, and pkg-config is too slow: RE2 now depends on dozens of
# Abseil libraries, and resolving them took 80 s on Debian 13. The shared library links them
# itself.
find_path(re2_INCLUDE_DIR re2/re2.h)
find_library(re2_LIBRARY re2)

include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(re2 REQUIRED_VARS re2_LIBRARY re2_INCLUDE_DIR)

if(re2_FOUND AND NOT TARGET re2::re2)
  add_library(re2::re2 UNKNOWN IMPORTED)
  set_target_properties(re2::re2 PROPERTIES
    IMPORTED_LOCATION ${re2_LIBRARY}
    INTERFACE_INCLUDE_DIRECTORIES ${re2_INCLUDE_DIR})
  # A newer RE2 uses Abseil's string_view, whose inline functions call into these libraries.
  foreach(name string_view throw_delegate)
    find_library(re2_absl_${name} absl_${name})
    if(re2_absl_${name})
      set_property(TARGET re2::re2 APPEND PROPERTY INTERFACE_LINK_LIBRARIES ${re2_absl_${name}})
    endif()
  endforeach()
endif()
