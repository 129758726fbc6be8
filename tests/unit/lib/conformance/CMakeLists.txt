# One suite, two worlds (world.h): each program is all cases, and the file that makes one kind of
# world.
faultline_test(conformance_real ALONE SOURCES *_cases.cc real_world.cc DEPS asio)
faultline_test(conformance_sim ALONE SOURCES *_cases.cc sim_world.cc DEPS sim)
