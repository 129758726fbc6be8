# The program `faultline`, in build/cli. Switching FAULTLINE_APP on compiles nothing of the core
# again: it only exchanges main().
if(FAULTLINE_APP)
  add_executable(faultline app/cli/main.cc)
  target_link_libraries(faultline PRIVATE faultline::app_commands)
else()
  add_executable(faultline cli/main.cc)
  target_link_libraries(faultline PRIVATE faultline::cli)
endif()
faultline_compile(faultline cold)
set_target_properties(faultline PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/cli)
if(NOT PROJECT_IS_TOP_LEVEL)
  set_target_properties(faultline PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

# The loader resolves all symbols at the start and makes their table read-only, so that a stray
# write cannot redirect a call.
target_link_options(faultline PRIVATE LINKER:-z,relro,-z,now)
# The Debian package depends on each library that the program names.
target_link_options(faultline PRIVATE LINKER:--as-needed)

# The sanitizers bring their own malloc.
if(jemalloc IN_LIST FAULTLINE_WITH AND NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN)
  set(FAULTLINE_MALLOC PkgConfig::jemalloc)
endif()
target_link_libraries(faultline PRIVATE ${FAULTLINE_MALLOC})
