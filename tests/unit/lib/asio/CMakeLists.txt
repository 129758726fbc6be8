faultline_test(asio DEPS asio tls)
