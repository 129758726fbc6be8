# The program itself, from the outside. The label keeps these out of the quick unit tests.
find_program(FAULTLINE_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
foreach(name scenarios_smoke exit_codes)
  add_test(NAME ${name}
    COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py $<TARGET_FILE:faultline>
      ${PROJECT_SOURCE_DIR}/scenarios)
  set_tests_properties(${name} PROPERTIES LABELS program)
endforeach()

foreach(name run_program shrink_program why_program loss_program assess_program safety_program)
  add_test(NAME ${name}
    COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py $<TARGET_FILE:faultline>)
  set_tests_properties(${name} PROPERTIES LABELS program)
endforeach()

# The profile of Kafka against the recorded runs of Apache Kafka.
add_test(NAME fidelity
  COMMAND ${FAULTLINE_PYTHON} -B -m bench.fidelity --program $<TARGET_FILE:faultline> --recorded
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests)
set_tests_properties(fidelity PROPERTIES LABELS program)

# The generated pages, the completion, and the notification of systemd.
add_test(NAME reference_program
  COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/reference_program.py
    $<TARGET_FILE:faultline> ${PROJECT_SOURCE_DIR})
set_tests_properties(reference_program PROPERTIES LABELS program)

# Every known bug is found, and none prints a failed assertion on the way; the seeds without it are
# many elsewhere.
add_test(NAME known_bugs COMMAND faultline known-bugs --clean 3)
set_tests_properties(known_bugs PROPERTIES LABELS program FAIL_REGULAR_EXPRESSION "ENSURE")

add_test(NAME hunt_program
  COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/hunt_program.py $<TARGET_FILE:faultline>
    ${PROJECT_SOURCE_DIR})
set_tests_properties(hunt_program PROPERTIES LABELS program)

# The corpus is checked as its manifest says, and `faultline check` keeps its promises to scripts.
add_test(NAME check_corpus COMMAND faultline check ${PROJECT_SOURCE_DIR}/checkers/corpus)
add_test(NAME check_program
  COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/check_program.py $<TARGET_FILE:faultline>
    ${PROJECT_SOURCE_DIR}/checkers/corpus)
add_test(NAME check_answers
  COMMAND ${FAULTLINE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/check_answers.py $<TARGET_FILE:faultline>
          ${PROJECT_SOURCE_DIR}/checkers/corpus)
set_tests_properties(check_corpus check_program check_answers PROPERTIES LABELS program)

# Reports: their files and formats, and the page in Chromium.
foreach(name report_program report_page)
  add_test(NAME ${name}
    COMMAND ${FAULTLINE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py $<TARGET_FILE:faultline>
      ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS program TIMEOUT 300)
endforeach()

add_test(NAME servers_program
  COMMAND ${FAULTLINE_PYTHON} -B ${PROJECT_SOURCE_DIR}/tests/applications/servers_program.py
    $<TARGET_FILE:faultline>)
set_tests_properties(servers_program PROPERTIES LABELS program COST 100)

set(app_tests app_program app_mistakes app_verdicts)
set(app_classes App Mistakes Verdicts)
foreach(name class IN ZIP_LISTS app_tests app_classes)
  add_test(NAME ${name}
    COMMAND ${FAULTLINE_PYTHON} -B ${PROJECT_SOURCE_DIR}/tests/applications/app_program.py
      $<TARGET_FILE:faultline> ${class})
  set_tests_properties(${name} PROPERTIES LABELS program COST 200)
endforeach()
foreach(class Servers Records)
  string(TOLOWER app_${class} name)
  add_test(NAME ${name}
    COMMAND ${FAULTLINE_PYTHON} -B ${PROJECT_SOURCE_DIR}/tests/applications/services_program.py
      $<TARGET_FILE:faultline> ${class})
  set_tests_properties(${name} PROPERTIES LABELS program COST 200 TIMEOUT 1800)
endforeach()
# In real time it takes port 9092.
set_tests_properties(app_program PROPERTIES RESOURCE_LOCK port_9092)
