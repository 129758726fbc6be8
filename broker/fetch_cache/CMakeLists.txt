faultline_component(fetch_cache broker/fetch_cache DEPS base)
