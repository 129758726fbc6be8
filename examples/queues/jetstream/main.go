// Publishes an invoice for each order. With FAULTY=1 it acknowledges the order first.
package main

import (
	"context"
	"encoding/json"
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

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	connection := must(nats.Connect(os.Getenv("NATS_URL"), nats.MaxReconnects(-1)))
	defer connection.Close()

	js := must(jetstream.New(connection))
	stream := must(js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
		Name: "SHOP", Subjects: []string{"orders.>", "invoices.>"}}))
	consumer := must(stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{
		Durable: "billing", FilterSubject: "orders.>"}))

	consuming := must(consumer.Consume(func(message jetstream.Msg) {
		var order struct{ ID string }
		if json.Unmarshal(message.Data(), &order) != nil || order.ID == "" {
			message.Term()
			return
		}
		if os.Getenv("FAULTY") != "" {
			message.Ack()
		}

		invoice := must(json.Marshal(map[string]string{"order": order.ID}))
		if _, err := js.Publish(ctx, "invoices.new", invoice, jetstream.WithMsgID(order.ID)); err != nil {
			message.NakWithDelay(5 * time.Second)
			return
		}
		message.Ack()
	}))
	defer consuming.Stop()
	<-ctx.Done()
}
