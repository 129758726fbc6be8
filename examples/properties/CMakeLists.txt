# A project of its own, which finds Faultline where `cmake --install` has put it:
# docs/reference/steps.md.
cmake_minimum_required(VERSION 4.4)
project(machines LANGUAGES CXX)

find_package(Faultline 0.1 REQUIRED)
find_package(rapidcheck REQUIRED)

add_executable(log_machine log_machine.cc)
target_link_libraries(log_machine PRIVATE faultline::property faultline::broker_system rapidcheck)

add_executable(queue_machine queue_machine.cc)
target_link_libraries(queue_machine PRIVATE faultline::property faultline::commands rapidcheck)
