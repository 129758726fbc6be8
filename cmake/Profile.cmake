# What the program spends its time in, for the compiler:
# docs/internals/design/build.md#the-compilers-profile.
#
# tools/profile.tar.xz is written by `./dev profile`. What it says of a function counts until that
# function is changed; for the rest the compiler guesses, as it does without a profile. A local
# function is known by the name of the file that was compiled, without its folder, which is another
# one in every clone. So the profile fits only the units of FAULTLINE_UNITS=component.
if(FAULTLINE_LIGHT OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(FAULTLINE_PROFILE "")
endif()

set(names "SHELL:-mllvm -static-func-full-module-prefix=false")

if(FAULTLINE_PROFILE STREQUAL "record")
  set(FAULTLINE_PROFILE_OPTIONS -fprofile-generate ${names})
  add_link_options(-fprofile-generate)
elseif(FAULTLINE_PROFILE STREQUAL "use")
  set(archive ${PROJECT_SOURCE_DIR}/tools/profile.tar.xz)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${archive})
  file(SHA256 ${archive} hash)
  string(SUBSTRING ${hash} 0 8 hash)
  # another profile is another command line, and so compiles everything again
  set(folder profile/${hash})
  file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${PROJECT_BINARY_DIR}/${folder})
  # Ninja compiles in the top of the build folder. With a relative path, clones share ccache.
  if(NOT CMAKE_GENERATOR MATCHES "Ninja" OR NOT PROJECT_IS_TOP_LEVEL)
    set(folder ${PROJECT_BINARY_DIR}/${folder})
  endif()
  set(FAULTLINE_PROFILE_OPTIONS -fprofile-use=${folder}/faultline.profdata ${names}
    -Wno-profile-instr-unprofiled -Wno-profile-instr-out-of-date -Wno-backend-plugin)
elseif(FAULTLINE_PROFILE)
  message(FATAL_ERROR "FAULTLINE_PROFILE is \"${FAULTLINE_PROFILE}\": \"use\", \"record\" or empty")
endif()
