faultline_test(log_checker HOT INCLUDES ../invariants
  DEPS log_checker share_checker checkers LIBS rapidcheck)
