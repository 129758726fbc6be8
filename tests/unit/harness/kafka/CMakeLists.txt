faultline_test(kafka INCLUDES ../../broker/server DEPS broker_system assess verify log_checker)
