faultline_test(formats DEPS formats log_checker LIBS rapidcheck)
# script.h, in which the tests of the checkers write histories down.
target_include_directories(test_formats
  PRIVATE ${PROJECT_SOURCE_DIR}/tests/unit/checkers/invariants)
