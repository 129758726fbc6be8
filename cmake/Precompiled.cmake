# The headers of the standard library, fmt and Boost.System, parsed once for all sources: each unit would spend some 2 seconds on
# them. Clang only: g++ accepts a precompiled header only if every flag is the same.
#
# Only outside headers belong into cmake/precompiled.h: one of ours would be visible across the arrows that Component.cmake keeps.
# A source still includes what it uses: `./dev lint --includes` compiles each one without the precompiled headers.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")  # else ccache takes no source that uses it
  add_library(faultline_precompiled OBJECT ${PROJECT_SOURCE_DIR}/cmake/precompiled.cc)
  target_link_libraries(faultline_precompiled PRIVATE fmt::fmt Boost::headers)
  target_precompile_headers(faultline_precompiled PRIVATE ${PROJECT_SOURCE_DIR}/cmake/precompiled.h)
  # Its own path is in the result, so that ccache must not hand it to another clone.
  set_target_properties(faultline_precompiled PROPERTIES CXX_COMPILER_LAUNCHER "" UNITY_BUILD OFF)

  # What ccache looks at in place of the result, the same in every clone: the text that it is made from.
  set(precompiled CMakeFiles/faultline_precompiled.dir/cmake_pch.hxx.pch)
  set(boost_headers -I$<TARGET_PROPERTY:Boost::headers,INTERFACE_INCLUDE_DIRECTORIES>)
  add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/${precompiled}.sum DEPENDS ${CMAKE_BINARY_DIR}/${precompiled} VERBATIM
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -DFMT_SHARED ${boost_headers} -E -P -x c++
            ${PROJECT_SOURCE_DIR}/cmake/precompiled.h -o ${CMAKE_BINARY_DIR}/${precompiled}.sum)
  add_custom_target(faultline_precompiled_headers DEPENDS ${CMAKE_BINARY_DIR}/${precompiled}.sum)
endif()

# faultline_precompile(TARGET): the target's sources start with the precompiled headers. CMake's own REUSE_FROM would name them by
# the path of the clone, so that clones could not share what ccache has compiled.
function(faultline_precompile TARGET)
  if(TARGET faultline_precompiled)
    target_compile_options(${TARGET} PRIVATE "SHELL:-include-pch CMakeFiles/faultline_precompiled.dir/cmake_pch.hxx.pch")
    add_dependencies(${TARGET} faultline_precompiled_headers)
  endif()
endfunction()
