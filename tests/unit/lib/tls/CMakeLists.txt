faultline_test(tls DEPS tls sim asio)
