# Clients that others wrote, and our own command line, against the real program on loopback sockets.
# Debian's python3 has the client libraries.
foreach(suite kcat confluent kafka_python like_kafka hostile canary kill commands admin_commands
  cluster_command compaction damage cluster_key cluster groups transactions coordinator_commands
  member_commands upgrade like_kafka_edges floods full_disk sasl tls acls quotas data_directories
  rebalance monitoring prometheus)
  add_test(NAME interop_${suite} COMMAND /usr/bin/python3 -m unittest -v test_${suite}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(interop_${suite} PROPERTIES
    ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;PYTHONDONTWRITEBYTECODE=1"
    LABELS program
    TIMEOUT 300)
endforeach()

# These mostly wait, so each class is a test of its own, and they can run side by side.
foreach(suite verify_OneBroker verify_ThreeBrokers histories_Brokers histories_ZooKeeper
  identities_Brokers identities_ZooKeeper)
  string(REGEX REPLACE "(.*)_(.*)" "\\1.test_\\1.\\2" class ${suite})
  add_test(NAME interop_${suite} COMMAND /usr/bin/python3 -m unittest -v ${class}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(interop_${suite} PROPERTIES
    ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;PYTHONDONTWRITEBYTECODE=1"
    LABELS program
    TIMEOUT 300)
endforeach()

foreach(suite restores files refusals)
  add_test(NAME interop_erasure_${suite}
    COMMAND /usr/bin/python3 -m unittest -v erasure.test_${suite}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(interop_erasure_${suite} PROPERTIES
    ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;PYTHONDONTWRITEBYTECODE=1"
    LABELS program
    TIMEOUT 300)
endforeach()

# The clients of requirements.txt, in a virtual environment. What test_confluent asks of Debian's
# confluent-kafka, it asks of the newest too.
add_test(NAME install_newest COMMAND ${PROJECT_SOURCE_DIR}/tests/clients/install_newest.sh)
set_tests_properties(install_newest PROPERTIES FIXTURES_SETUP newest_clients LABELS program)
add_test(NAME interop_newest
  COMMAND ${PROJECT_SOURCE_DIR}/build/newest-clients/bin/python -m unittest -v test_newest
    test_confluent
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(interop_newest PROPERTIES
  FIXTURES_REQUIRED newest_clients
  ENVIRONMENT "FAULTLINE=$<TARGET_FILE:faultline>;PYTHONDONTWRITEBYTECODE=1"
  LABELS program
  TIMEOUT 300)
