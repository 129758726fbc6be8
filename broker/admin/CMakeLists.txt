# What the operator's commands do. The program and the simulated operator both call it, so the
# simulator tests the decisions that a script gets.
faultline_component(admin COLD DEPS client controller health PRIVATE_LIBS fmt::fmt)
