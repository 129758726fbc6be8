faultline_component(invariants SUBFOLDERS . groups observed shares DEPS checkers base)
