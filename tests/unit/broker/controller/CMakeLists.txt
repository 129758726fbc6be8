faultline_test(controller ALONE DEPS controller)
