faultline_test(share DEPS share_delivery)
