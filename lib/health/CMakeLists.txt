faultline_component(health_problems DEPS raft base)
