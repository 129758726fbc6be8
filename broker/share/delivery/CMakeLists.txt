faultline_component(share_delivery WARM DEPS broker_catalog protocol base)
