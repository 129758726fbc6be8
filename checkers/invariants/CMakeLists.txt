faultline_component(invariants SUBFOLDERS . shares DEPS checkers base)
