// This file exists because CMake builds precompiled headers only for a target with a source file.
