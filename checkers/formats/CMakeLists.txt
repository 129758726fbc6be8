# operation_syntax.cc takes in all names of checkers/linearizability, which those of its neighbours
# would collide with.
faultline_component(formats
  SUBFOLDERS . convert read write
  ALONE operation_syntax.cc
  DEPS base checkers linearizability isolation messaging)
