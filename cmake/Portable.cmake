# Further links of the objects of `faultline`, for machines that lack GCC 16's C++ library:
# docs/internals/design/build.md#the-portable-program.
#
#   faultline_portable   the program of a release, in build/PRESET/portable. It needs only glibc
#   faultline_packaged   that of the Debian package, in build/PRESET/packaged. It shares the
#                        system's C libraries, such as OpenSSL
#
# A release thus holds the code that the tests ran, gives the same hash for a seed, and costs no
# second compilation. The packaged program links statically each library that needs libstdc++, which
# would otherwise load a second copy of it.
set(FAULTLINE_PORTABLE ${PROJECT_SOURCE_DIR}/packaging/portable)

# faultline_relink(NAME WHICH [SOURCES file...] [ARCHIVES file...]): link.sh explains WHICH.
function(faultline_relink NAME WHICH)
  cmake_parse_arguments(ARG "" "" "SOURCES;ARCHIVES" ${ARGN})
  set(target faultline_${NAME})
  set(output ${CMAKE_BINARY_DIR}/${NAME})

  list(TRANSFORM ARG_SOURCES PREPEND ${FAULTLINE_PORTABLE}/)
  add_library(${target}_support OBJECT EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(${target}_support PRIVATE fmt::fmt)
  target_compile_options(${target}_support PRIVATE ${FAULTLINE_WARNINGS})
  set_target_properties(${target}_support PROPERTIES UNITY_BUILD OFF)

  # The linker keeps the first copy of a template, so the optimised fmt comes before cold code.
  add_executable(${target} EXCLUDE_FROM_ALL
    $<TARGET_OBJECTS:${target}_support> $<TARGET_OBJECTS:faultline> ${ARG_ARCHIVES})
  add_dependencies(${target} faultline)
  get_target_property(libraries faultline LINK_LIBRARIES)
  get_target_property(options faultline LINK_OPTIONS)
  target_link_libraries(${target} PRIVATE ${libraries})
  # link.sh orders the archives for GNU ld, which Debian 12 also has for the other processor.
  target_link_options(${target}
    PRIVATE ${options} -fuse-ld=bfd -static-libstdc++ -static-libgcc LINKER:-z,noexecstack)
  # With the output name `faultline`, `ninja faultline` would build this target too.
  set_target_properties(${target} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${output}
    SKIP_BUILD_RPATH ON
    LINKER_LANGUAGE CXX
    LINK_DEPENDS "${FAULTLINE_PORTABLE}/link.sh;${ARG_ARCHIVES}"
    CXX_LINKER_LAUNCHER "${FAULTLINE_PORTABLE}/link.sh;${WHICH};${output}/archives.txt")
endfunction()

function(faultline_portable)
  if(CMAKE_CROSSCOMPILING)
    set(cross --target=${CMAKE_C_COMPILER_TARGET} --sysroot=${CMAKE_SYSROOT} -fno-integrated-as)
  endif()
  set(own_archives "")
  foreach(name isal nats)
    set(archive ${CMAKE_BINARY_DIR}/portable/lib${name}.a)
    list(APPEND own_archives ${archive})
    add_custom_command(OUTPUT ${archive} DEPENDS ${FAULTLINE_PORTABLE}/${name}.sh VERBATIM
      COMMAND ${FAULTLINE_PORTABLE}/${name}.sh ${archive} ${CMAKE_SYSTEM_PROCESSOR}
        ${CMAKE_C_COMPILER} ${cross})
  endforeach()
  faultline_relink(portable all SOURCES fmt.cc glibc.cc ARCHIVES ${own_archives})
endfunction()

faultline_portable()
faultline_relink(packaged c++ SOURCES fmt.cc)
