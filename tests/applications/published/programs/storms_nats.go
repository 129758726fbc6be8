// These programs use the package jetstream, each with one API of its README. The argument chooses
// one. An ordered consumer has no acks, so it reads the whole stream again after a restart.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func show(message jetstream.Msg) {
	fmt.Println(string(message.Data()))
}

func showEach(consumer jetstream.Consumer) {
	for {
		message, err := consumer.Next()
		if err == nil {
			show(message)
		} else if !errors.Is(err, nats.ErrTimeout) {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}

// If the copy of a message fails, the message gets no ack, and the server delivers it again.
func copyBatch(js jetstream.JetStream, consumer jetstream.Consumer) error {
	batch, err := consumer.Fetch(20, jetstream.FetchMaxWait(2*time.Second))
	if err != nil {
		return err
	}
	var messages []jetstream.Msg
	for message := range batch.Messages() {
		messages = append(messages, message)
	}

	var copies []jetstream.PubAckFuture
	for _, message := range messages {
		future, err := js.PublishAsync("invoices.new", message.Data())
		if err != nil {
			return err
		}
		copies = append(copies, future)
	}
	<-js.PublishAsyncComplete()

	for index, future := range copies {
		select {
		case <-future.Ok():
			err = messages[index].Ack()
		case err = <-future.Err():
		}
		if err != nil {
			return err
		}
	}
	return batch.Error()
}

func main() {
	leave := nats.ClosedHandler(func(*nats.Conn) { log.Fatal("the connection is closed") })
	connection := must(nats.Connect(os.Getenv("NATS_URL"), nats.MaxReconnects(-1), leave))
	js := must(jetstream.New(connection))
	setup, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	stream := must(js.Stream(setup, "ORDERS"))

	switch os.Args[1] {
	case "consume":
		must(must(stream.OrderedConsumer(setup, jetstream.OrderedConsumerConfig{})).Consume(show))
		select {}
	case "next":
		showEach(must(stream.OrderedConsumer(setup, jetstream.OrderedConsumerConfig{})))
	case "publish":
		consumer := must(stream.CreateOrUpdateConsumer(setup, jetstream.ConsumerConfig{
			Durable:   "published",
			AckPolicy: jetstream.AckExplicitPolicy,
		}))
		for {
			if err := copyBatch(js, consumer); err != nil {
				log.Print(err)
				time.Sleep(time.Second)
			}
		}
	}
}
