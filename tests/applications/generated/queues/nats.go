package main

import (
	"errors"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

type jetStream struct {
	connection, publisher *nats.Conn
	jetstream.JetStream
}

func newJetStream() queue {
	options := []nats.Option{nats.MaxReconnects(-1)}
	if choices.Reconnect != "retry" {
		options = []nats.Option{nats.NoReconnect()}
	}
	connection, err := nats.Connect(os.Getenv("NATS_URL"), options...)
	if err != nil {
		log.Fatal(err)
	}
	// On one connection, an ack could not arrive without the publish before it.
	publisher := connection
	if !choices.Confirms {
		if publisher, err = nats.Connect(os.Getenv("NATS_URL"), options...); err != nil {
			log.Fatal(err)
		}
	}
	api, _ := jetstream.New(connection)
	return &jetStream{connection, publisher, api}
}

func (j *jetStream) publish(name, body string) error {
	if !choices.Confirms {
		return j.publisher.Publish(name, []byte(body))
	}
	var options []jetstream.PublishOpt
	if choices.Idempotent {
		options = append(options, jetstream.WithMsgID(body))
	}
	_, err := j.Publish(background, name, []byte(body), options...)
	if choices.Failover == "ignores" && errors.Is(err, jetstream.ErrNoStreamResponse) {
		return nil
	}
	if j.connection.IsClosed() && choices.Reconnect == "exit" {
		log.Fatal(err)
	}
	return err
}

func (j *jetStream) consume(deliver func(message)) error {
	stream := jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders"}}
	if !choices.Durable {
		stream.Storage = jetstream.MemoryStorage
	}
	if _, err := j.CreateOrUpdateStream(background, stream); err != nil {
		return err
	}
	settings := jetstream.ConsumerConfig{Durable: "billing", AckWait: timer()}
	if choices.Ack == "none" {
		settings = jetstream.ConsumerConfig{Durable: "billing", AckPolicy: jetstream.AckNonePolicy}
	}
	switch choices.Habit {
	case "starts at the end":
		settings = jetstream.ConsumerConfig{DeliverPolicy: jetstream.DeliverNewPolicy}
	case "is ephemeral":
		settings = jetstream.ConsumerConfig{AckPolicy: jetstream.AckNonePolicy}
	case "limits deliveries":
		settings.MaxDeliver = 1
	case "empties its queue":
		j.connection.Request("$JS.API.STREAM.PURGE.ORDERS", nil, 5*time.Second)
	}
	consumer, err := j.CreateOrUpdateConsumer(background, "ORDERS", settings)
	if err != nil {
		return err
	}

	// A pull request for a consumer that is gone only times out, so the consumer is looked up again.
	for {
		batch, err := consumer.Fetch(8, jetstream.FetchMaxWait(8*time.Second))
		if err != nil {
			return err
		}
		isEmpty := true
		for one := range batch.Messages() {
			isEmpty = false
			received := message{string(one.Data()), func() { one.Ack() }, func() { one.Nak() }}
			if choices.Ack == "none" {
				received.ack = func() {}
			}
			deliver(received)
		}
		if errors.Is(batch.Error(), jetstream.ErrConsumerLeadershipChanged) {
			onFailover()
		}
		if isEmpty {
			if _, err = consumer.Info(background); err != nil {
				return err
			}
		}
	}
}
