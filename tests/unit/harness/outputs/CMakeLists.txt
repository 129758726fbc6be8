faultline_test(outputs DEPS kafka campaign operations zookeeper_system)
