faultline_component(fetch_cache DEPS base)
