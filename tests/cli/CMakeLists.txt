# These tests run the program from the outside. The label `program` keeps them out of the unit
# tests. The label `slow` keeps them out of the default tier: `./dev test --slow` runs them too.
find_program(FAULTLINE_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)

# program_test(NAME SCRIPT [argument...]): the script, a path below tests/, gets the program and
# the arguments.
function(program_test NAME SCRIPT)
  add_test(NAME ${NAME} COMMAND ${FAULTLINE_PYTHON} -B ${PROJECT_SOURCE_DIR}/tests/${SCRIPT}
    $<TARGET_FILE:faultline> ${ARGN})
  set_tests_properties(${NAME} PROPERTIES LABELS program PROCESSORS 2)
endfunction()

function(slow_test NAME)
  program_test(${NAME} ${ARGN})
  set_tests_properties(${NAME} PROPERTIES LABELS "program;slow" COST 200 TIMEOUT 1800)
endfunction()

foreach(name run_program shrink_program why_program loss_program safety_program)
  program_test(${name} cli/${name}.py)
endforeach()
foreach(name reference_program hunt_program report_program report_html wrappers_program
    properties_program)
  program_test(${name} cli/${name}.py ${PROJECT_SOURCE_DIR})
endforeach()
# This test times the browser, so no other test runs beside it.
slow_test(large_report cli/report_html.py ${PROJECT_SOURCE_DIR} --large)
set_tests_properties(large_report PROPERTIES RUN_SERIAL ON)

program_test(real_sample cli/real_program.py -k both_worlds -k ctrl_c -k clients_of_zookeeper)
slow_test(real_program cli/real_program.py)
slow_test(both_worlds cli/both_worlds.py)

program_test(setup_script cli/setup_script.py)
add_test(NAME demo COMMAND ${PROJECT_SOURCE_DIR}/examples/demo.sh $<TARGET_FILE:faultline>
  ${CMAKE_CURRENT_BINARY_DIR}/demo)

set(scenarios ${PROJECT_SOURCE_DIR}/scenarios)
program_test(exit_codes cli/exit_codes.py ${scenarios})
program_test(scenarios_sample cli/scenarios_smoke.py ${scenarios} --sample)
slow_test(scenarios_smoke cli/scenarios_smoke.py ${scenarios})

set(corpus ${PROJECT_SOURCE_DIR}/checkers/corpus)
program_test(check_program cli/check_program.py ${corpus})
program_test(check_answers cli/check_answers.py ${corpus} --sample)
slow_test(tls_mistakes cli/tls_mistakes.py --cases 8)
slow_test(check_conversions cli/check_answers.py ${corpus})

# The default tier has a sample of each slow suite. `-k` selects tests by a part of their name.
program_test(assess_sample cli/assess_program.py -k acks_1_loses -k secrets -k mistakes)
slow_test(assess_program cli/assess_program.py)

program_test(servers_sample applications/servers_program.py
  -k a_loss_is_found -k that_syncs -k could_not_see -k mistakes)
slow_test(servers_program applications/servers_program.py)
program_test(failover_sample applications/failover_program.py -k in_its_wait -k has_no_effect)
slow_test(failover_program applications/failover_program.py)

program_test(app_readme applications/app_program.py -k of_the_readme)
program_test(app_sample applications/app_program.py
  -k seeds_repeat -k a_limit -k must_deliver -k gets_its_fix -k late_duplicate
  -k not_checked -k leave_the_run -k arrive_twice)
slow_test(app_program applications/app_program.py App)
slow_test(app_mistakes applications/app_program.py Mistakes)
slow_test(app_verdicts applications/app_program.py Verdicts)
slow_test(app_explanations applications/app_program.py Explanations)
slow_test(app_production applications/app_program.py Production)
slow_test(app_repetition applications/app_program.py Repetition)
slow_test(app_saved_failures applications/app_program.py SavedFailure Debug)
slow_test(app_evidence applications/app_program.py Evidence)
# In real time, this test takes port 9092.
set_tests_properties(app_program PROPERTIES RESOURCE_LOCK port_9092)

program_test(shortcuts_sample applications/shortcuts_program.py
  -k number_of_jobs -k hide_a_stall -k two_faults -k killed_after -k only_a_program)
program_test(matrix_sample applications/matrix_program.py -k blocking_wait -k error_handler)
program_test(systems_sample applications/systems_program.py Quick)
slow_test(app_systems applications/systems_program.py Slow)
slow_test(app_matrix applications/matrix_program.py)
slow_test(app_shortcuts applications/shortcuts_program.py)
program_test(timing_sample applications/timing_program.py Quick)
slow_test(app_timing applications/timing_program.py Slow)
program_test(generated_sample applications/generated_program.py nats:2)
program_test(generated_kafka applications/generated_program.py kafka:4)
set_tests_properties(generated_sample generated_kafka PROPERTIES SKIP_RETURN_CODE 77 COST 100)

program_test(services_sample applications/services_program.py
  -k doubles_a_write -k dead_letter -k assertions -k half_close)
program_test(server_contract applications/contract.py kafka redis nats http schema-registry)
slow_test(slow_server_contract applications/contract.py postgres mariadb zookeeper tcp)
program_test(verdicts_program applications/verdicts_program.py)
program_test(queues_program applications/queues_program.py)
program_test(project_program applications/project_program.py)
program_test(init_sample applications/init_program.py Quick)
slow_test(app_init applications/init_program.py Slow)
program_test(lines_sample applications/lines_program.py Quick)
slow_test(app_lines applications/lines_program.py Slow)
program_test(results_sample applications/results_program.py -k ctrl_c -k two_checkouts)
slow_test(app_results applications/results_program.py)
program_test(files_sample applications/files_program.py Sample)
slow_test(app_files applications/files_program.py Others)
program_test(confirms_sample applications/confirms_program.py -k redis)
slow_test(app_confirms applications/confirms_program.py -k jetstream -k rabbitmq)
program_test(trust_program applications/trust_program.py FoundFile Variables Secrets)
slow_test(server_scripts applications/trust_program.py ServerScripts)
slow_test(app_servers applications/services_program.py Servers)
slow_test(app_records applications/services_program.py Records)

# This test compares the profile of Kafka with recorded runs of Apache Kafka.
add_test(NAME fidelity
  COMMAND ${FAULTLINE_PYTHON} -B -m bench.fidelity --program $<TARGET_FILE:faultline> --recorded
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests)

# Every known bug is found, and none prints a failed assertion on the way. Other tests run many
# seeds without the bugs.
add_test(NAME known_bugs COMMAND faultline known-bugs --clean 3)
add_test(NAME known_bugs_sample COMMAND faultline known-bugs --clean 3
  --only kip-101 --only fsync-trap --only raft-single-server-change --only late-marker
  --only commit-of-old-generation --only tombstone-dropped-early --only zookeeper-1412
  --only copy-joins-quorum)
set_tests_properties(known_bugs known_bugs_sample PROPERTIES FAIL_REGULAR_EXPRESSION "ENSURE")

# A short hunt with the simulated operator, for brokers and for ZooKeeper.
add_test(NAME operations COMMAND faultline hunt --focus operations --runs 60 --seed 1 --no-reports
  --strategy swarm --out ${CMAKE_CURRENT_BINARY_DIR}/operations-hunt)

# The sequences of procedures that a hunt has once found a defect with.
file(GLOB procedures CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/procedures/*.toml)
foreach(scenario IN LISTS procedures)
  get_filename_component(name ${scenario} NAME_WE)
  add_test(NAME procedure_${name} COMMAND faultline run ${scenario} --seeds 1..3 --no-shrink)
  set_tests_properties(procedure_${name} PROPERTIES LABELS program)
endforeach()

add_test(NAME check_corpus COMMAND faultline check ${corpus})
set_tests_properties(demo fidelity known_bugs known_bugs_sample operations check_corpus
  PROPERTIES LABELS program PROCESSORS 2)

# Each of these takes over half a minute. CI runs them, with `./dev test --ci`.
set_tests_properties(app_sample fidelity generated_kafka known_bugs matrix_sample project_program
  properties_program report_html server_contract servers_sample services_sample
  shortcuts_sample verdicts_program why_program wrappers_program
  PROPERTIES LABELS "program;ci" COST 150)
