faultline_test(kafka INCLUDES ../../broker/server DEPS kafka assess verify log_checker)
