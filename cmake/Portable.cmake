# faultline_portable: the program of a release, in build/PRESET/portable, which needs only
# glibc 2.34. It is a second link of the objects of `faultline`, with Debian 12's static libraries:
# docs/internals/design/build.md#the-portable-program.
function(faultline_portable)
  set(here ${PROJECT_SOURCE_DIR}/packaging/portable)
  set(output ${CMAKE_BINARY_DIR}/portable)

  if(CMAKE_CROSSCOMPILING)
    set(cross --target=${CMAKE_C_COMPILER_TARGET} --sysroot=${CMAKE_SYSROOT} -fno-integrated-as)
  endif()
  set(own_archives "")
  foreach(name isal nats)
    list(APPEND own_archives ${output}/lib${name}.a)
    add_custom_command(OUTPUT ${output}/lib${name}.a DEPENDS ${here}/${name}.sh VERBATIM
      COMMAND ${here}/${name}.sh ${output}/lib${name}.a ${CMAKE_SYSTEM_PROCESSOR}
        ${CMAKE_C_COMPILER} ${cross})
  endforeach()

  add_library(faultline_portable_support OBJECT EXCLUDE_FROM_ALL ${here}/fmt.cc ${here}/glibc.cc)
  target_link_libraries(faultline_portable_support PRIVATE fmt::fmt)
  target_compile_options(faultline_portable_support PRIVATE ${FAULTLINE_WARNINGS})
  set_target_properties(faultline_portable_support PROPERTIES UNITY_BUILD OFF)

  # The linker keeps the first copy of a template, so the optimised fmt comes before cold code.
  add_executable(faultline_portable EXCLUDE_FROM_ALL
    $<TARGET_OBJECTS:faultline_portable_support> $<TARGET_OBJECTS:faultline> ${own_archives})
  add_dependencies(faultline_portable faultline)
  get_target_property(libraries faultline LINK_LIBRARIES)
  get_target_property(options faultline LINK_OPTIONS)
  target_link_libraries(faultline_portable PRIVATE ${libraries})
  # link.sh orders the archives for GNU ld, which Debian 12 also has for the other processor.
  target_link_options(faultline_portable
    PRIVATE ${options} -fuse-ld=bfd -static-libstdc++ -static-libgcc LINKER:-z,noexecstack)
  # With the output name `faultline`, `ninja faultline` would build this target too.
  set_target_properties(faultline_portable PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${output}
    SKIP_BUILD_RPATH ON
    LINKER_LANGUAGE CXX
    LINK_DEPENDS "${here}/link.sh;${own_archives}"
    CXX_LINKER_LAUNCHER "${here}/link.sh;${output}/archives.txt")
endfunction()

faultline_portable()
