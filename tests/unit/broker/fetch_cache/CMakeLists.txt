faultline_test(fetch_cache DEPS fetch_cache)
