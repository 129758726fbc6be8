// Turns each order into an invoice. It has one mistake.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite(),
	)
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for {
		var invoices []*kgo.Record
		for _, order := range client.PollFetches(ctx).Records() {
			invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte("invoice for " + string(order.Value))})
		}
		if err := client.ProduceSync(ctx, invoices...).FirstErr(); err != nil {
			log.Fatal(err)
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Print(err)
		}
	}
}
