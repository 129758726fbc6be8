// Commits its records before it prints them.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.ConsumerGroup("early"),
		kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for {
		orders := client.PollFetches(ctx).Records()
		if err := client.CommitRecords(ctx, orders...); err != nil { // too early
			log.Fatal(err)
		}
		for _, order := range orders {
			time.Sleep(10 * time.Millisecond)
			fmt.Println(string(order.Value))
		}
	}
}
