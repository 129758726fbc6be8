// The entry point of a `faultline` that has only the core. With `app/`, app/cli/main.cc takes its
// place.
#include "cli/program.h"

int main(int argc, char** argv) { return faultline::cli::run_faultline(argc, argv, std::nullopt); }
