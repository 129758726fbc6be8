// The precompiled header of tests: cmake/Compile.cmake.
#include <catch2/catch.hpp>

#include "hot.h"
