faultline_component(invariants SUBFOLDERS . groups shares DEPS checkers base)
