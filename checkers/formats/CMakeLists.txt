# operation_syntax.cc takes in all names of checkers/linearizability, which those of its neighbours
# would collide with.
faultline_component(formats
  SUBFOLDERS . convert read write
  WARM write
  HOT write/model_syntax.cc write/write_value.cc
  ALONE operation_syntax.cc
  DEPS base checkers linearizability isolation messaging)
