// The precompiled header for tests. See cmake/Compile.cmake.
#include "catch2.h"
#include "hot.h"
