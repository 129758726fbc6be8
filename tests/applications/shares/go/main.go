// A member of a share group with franz-go. With the argument "early", it accepts records before it
// has written them.
package main

import (
	"context"
	"log"
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.ShareGroup("workers"), kgo.ConsumeTopics("in"))
	if err != nil {
		log.Fatal(err)
	}
	for {
		records := client.PollFetches(ctx).Records()
		if slices.Contains(os.Args, "early") {
			client.MarkAcks(kgo.AckAccept, records...)
			client.FlushAcks(ctx)
		}
		for _, record := range records {
			output := &kgo.Record{Topic: "out", Value: record.Value}
			if len(record.Value) > 1000 {
				record.Ack(kgo.AckReject)
				continue
			}
			for client.ProduceSync(ctx, output).FirstErr() != nil {
				log.Print("the write has failed")
			}
			record.Ack(kgo.AckAccept)
		}
	}
}
