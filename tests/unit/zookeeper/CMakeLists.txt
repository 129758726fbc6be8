faultline_test(zookeeper DEPS zookeeper_server zookeeper_tree sim tls)
