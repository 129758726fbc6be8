// This program prints the messages of a stream. Its argument chooses one of the ways to consume
// that the README of the package jetstream shows.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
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

func printEach(consumer jetstream.Consumer) {
	for {
		message, err := consumer.Next()
		if errors.Is(err, nats.ErrConnectionClosed) {
			log.Fatal(err)
		}
		if err != nil {
			log.Print(err)
			time.Sleep(time.Second)
			continue
		}
		fmt.Println(string(message.Data()))
		if err := message.Ack(); err != nil {
			log.Print(err)
		}
	}
}

func main() {
	connection := must(nats.Connect(os.Getenv("NATS_URL"), nats.MaxReconnects(-1)))
	defer connection.Close()
	setup, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	stream := must(must(jetstream.New(connection)).Stream(setup, "ORDERS"))

	if os.Args[1] == "ordered" {
		// An ordered consumer has no acks. After a restart it reads the whole stream again.
		consumer := must(stream.OrderedConsumer(setup, jetstream.OrderedConsumerConfig{}))
		show := func(message jetstream.Msg) { fmt.Println(string(message.Data())) }
		defer must(consumer.Consume(show)).Stop()
	} else {
		go printEach(must(stream.CreateOrUpdateConsumer(setup, jetstream.ConsumerConfig{
			Durable:   "published",
			AckPolicy: jetstream.AckExplicitPolicy,
		})))
	}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
}
