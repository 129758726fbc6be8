# The system includes only the seam. The program adds the harness, and links nothing of the broker.
add_executable(primary_backup main.cc register.cc)
set(root ${CMAKE_BINARY_DIR}/roots/primary_backup)
file(MAKE_DIRECTORY ${root}/examples)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/examples/primary_backup SYMBOLIC)
target_include_directories(primary_backup PRIVATE ${root})
target_link_libraries(primary_backup PRIVATE faultline_warnings faultline::commands faultline::linearizability)
faultline_precompile(primary_backup)
