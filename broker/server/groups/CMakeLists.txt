faultline_component(group_handlers broker/server/groups DEPS handlers coordinator group)
