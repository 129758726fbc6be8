faultline_test(checkers DEPS checkers invariants log_checker formats)
