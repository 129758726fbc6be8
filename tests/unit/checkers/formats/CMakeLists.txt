faultline_test(formats INCLUDES ../invariants DEPS formats log_checker LIBS rapidcheck)
