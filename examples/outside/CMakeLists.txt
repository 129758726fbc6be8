# A project of its own, which finds Faultline where `cmake --install` has put it:
# docs/guides/testing/your-own-system.md.
cmake_minimum_required(VERSION 4.4)
project(outside LANGUAGES CXX)

find_package(Faultline 0.1 REQUIRED)

add_executable(first first.cc)
target_link_libraries(first PRIVATE faultline::property)

find_package(GTest)
if(GTest_FOUND)
  add_executable(tickets_test tickets_test.cc)
  target_link_libraries(tickets_test PRIVATE faultline::broker_system GTest::gtest_main)
endif()
