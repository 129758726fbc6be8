faultline_component(config SUBFOLDERS . startup COLD startup/*.cc DEPS metadata base)
