faultline_test(log_checker HOT DEPS log_checker checkers LIBS rapidcheck)
# some_rules.h
target_include_directories(test_log_checker
  PRIVATE ${PROJECT_SOURCE_DIR}/tests/unit/checkers/invariants
  LIBS rapidcheck)
