# With large units, the folders of a row are one program. Any other folder is a program by itself.
# PROGRAM=FOLDER,... as in cmake/Units.cmake. CI runs `lib` and `broker` under the sanitizers.
set(FAULTLINE_LARGE_TESTS
  broker=broker
  harness=harness,reports
  checkers=checkers
  lib=lib,sim)

# RapidCheck's templates use std::aligned_storage, which C++23 deprecates.
add_compile_options(-Wno-deprecated-declarations)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
list(TRANSFORM sources REPLACE "/[^/]*$" "" OUTPUT_VARIABLE folders)
list(REMOVE_DUPLICATES folders)
# The tests of app use all of its servers.
if(NOT FAULTLINE_APP OR FAULTLINE_WITHOUT MATCHES "app/")
  list(REMOVE_ITEM folders app)
endif()
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()
faultline_add_test_programs()
