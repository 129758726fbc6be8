faultline_test(tampering DEPS kafka zookeeper_system client_checker LIBS rapidcheck)
