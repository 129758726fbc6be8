faultline_test(protocol DEPS protocol LIBS rapidcheck Snappy::snappy)
