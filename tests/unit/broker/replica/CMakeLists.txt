faultline_test(replica INCLUDES ../log DEPS node sim)
