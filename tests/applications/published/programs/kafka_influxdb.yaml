# kafka-influxdb writes each metric at once. With a larger buffer, a kill loses metrics even if no
# write has failed, and that finding ends the search.
kafka: {host: localhost, port: "9092", topic: in}
influxdb: {host: influxdb, port: 8086}
buffer_size: 1
