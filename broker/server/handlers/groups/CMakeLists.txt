faultline_component(group_handlers WARM DEPS handlers coordinator group)
