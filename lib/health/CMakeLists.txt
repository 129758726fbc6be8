faultline_component(health_problems health DEPS raft base)
