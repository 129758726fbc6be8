// The precompiled header for tests. See cmake/Compile.cmake.
#include <catch2/catch.hpp>

#include "hot.h"
