// This go-rabbitmq consumer prints each message of a durable queue, and then acknowledges it.
package main

import (
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	amqp "github.com/rabbitmq/amqp091-go"
	rabbitmq "github.com/wagslane/go-rabbitmq"
)

func show(delivery rabbitmq.Delivery) rabbitmq.Action {
	fmt.Println(string(delivery.Body))
	return rabbitmq.Ack
}

func main() {
	consumer, err := rabbitmq.NewConsumer(os.Getenv("AMQP_URL"), amqp.Config{},
		rabbitmq.WithConsumerOptionsLogger(log.Default()))
	if err != nil {
		log.Fatal(err)
	}
	defer consumer.Disconnect()

	err = consumer.StartConsuming(show, "orders", nil, rabbitmq.WithConsumeOptionsQueueDurable,
		rabbitmq.WithConsumeOptionsConsumerName("published"))
	if err != nil {
		log.Fatal(err)
	}
	defer consumer.StopConsuming("published", false)

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
}
