package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The publisher has a connection of its own, as RabbitMQ's documentation advises.
type rabbit struct {
	lock      sync.Mutex
	publisher *amqp.Channel
}

func openChannel() (*amqp.Channel, error) {
	connection, err := amqp.Dial(os.Getenv("AMQP_URL"))
	if err != nil {
		return nil, err
	}
	return connection.Channel()
}

func (r *rabbit) consume(deliver func(message)) error {
	channel, err := openChannel()
	if err != nil {
		return err
	}
	defer channel.Close()

	arguments := amqp.Table{"x-queue-type": choices.System}
	name := "orders"
	if choices.Habit == "binds a new queue" {
		name = ""
	}
	declared, err := channel.QueueDeclare(name, choices.Durable, false, false, false, arguments)
	if err == nil && strings.HasPrefix(choices.Habit, "binds") {
		err = channel.QueueBind(declared.Name, "orders", "amq.topic", false, nil)
	}
	if err != nil {
		return err
	}
	if choices.Habit == "empties its queue" {
		channel.QueuePurge("orders", false)
	}
	if err = channel.Qos(8, 0, false); err != nil {
		return err
	}
	deliveries, err := channel.Consume(declared.Name, "", choices.Ack == "none", false, false, false, nil)
	if err != nil {
		return err
	}

	for one := range deliveries {
		received := message{string(one.Body), func() { one.Ack(false) }, func() { one.Nack(false, true) }}
		if choices.Ack == "none" {
			received.ack = func() {}
		}
		deliver(received)
	}
	if !channel.IsClosed() {
		onFailover()
	}
	return errors.New("the channel has closed")
}

func (r *rabbit) publish(name, body string) (err error) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if r.publisher == nil || r.publisher.IsClosed() {
		if r.publisher, err = openChannel(); err != nil {
			return err
		}
		if choices.Confirms {
			if err = r.publisher.Confirm(false); err != nil {
				return err
			}
		}
	}

	waiting, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	confirm, err := r.publisher.PublishWithDeferredConfirm("", name, false, false,
		amqp.Publishing{Body: []byte(body), DeliveryMode: amqp.Persistent})
	if err != nil || !choices.Confirms {
		return err
	}
	isStored, err := confirm.WaitContext(waiting)
	ignoresNack := choices.Failover == "ignores" && err == nil && !r.publisher.IsClosed()
	if !isStored && !ignoresNack {
		return errors.New("no confirm")
	}
	return nil
}
