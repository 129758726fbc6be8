faultline_test(outputs DEPS application campaign operations zookeeper_system)
