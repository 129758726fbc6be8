# A project of its own, which can be copied elsewhere: docs/guides/testing/your-own-system.md. It
# links nothing of the broker.
cmake_minimum_required(VERSION 4.4)
project(primary_backup LANGUAGES CXX)
if(PROJECT_IS_TOP_LEVEL)
  find_package(Faultline 0.1 REQUIRED)
endif()

add_executable(primary_backup main.cc register.cc)
target_link_libraries(primary_backup PRIVATE faultline::commands faultline::linearizability)
