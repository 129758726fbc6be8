faultline_test(sasl DEPS sasl)
