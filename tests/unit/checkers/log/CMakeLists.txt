faultline_test(log_checker HOT INCLUDES ../invariants DEPS log_checker checkers LIBS rapidcheck)
