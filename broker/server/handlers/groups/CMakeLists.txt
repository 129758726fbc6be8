faultline_component(group_handlers broker/server/handlers/groups DEPS handlers coordinator group)
