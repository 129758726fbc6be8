faultline_component(linearizability DEPS base checkers)
