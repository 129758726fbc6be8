module queues

go 1.25.0

require (
	github.com/lib/pq v1.10.9
	github.com/nats-io/nats.go v1.47.0
	github.com/rabbitmq/amqp091-go v1.10.0
	github.com/redis/go-redis/v9 v9.7.0
)
