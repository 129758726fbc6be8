# The ZooKeeper service as real processes on loopback sockets. Debian's python3 has kazoo.
set(environment FAULTLINE=$<TARGET_FILE:faultline> "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests"
  PYTHONDONTWRITEBYTECODE=1)
foreach(suite kazoo failures hostile commands tls monitoring members)
  add_test(NAME zookeeper_${suite} COMMAND /usr/bin/python3 -m unittest -v zookeeper.test_${suite})
  set_tests_properties(zookeeper_${suite} PROPERTIES
    ENVIRONMENT "${environment}"
    LABELS program
    TIMEOUT 300)
endforeach()
