// This member of a consumer group prints its records. It has the default settings of franz-go. The
// argument is the protocol of the group, `classic` or `kip-848`.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	features := context.Background()
	if os.Args[1] == "kip-848" {
		features = context.WithValue(features, "opt_in_kafka_next_gen_balancer_beta", true)
	}
	client, err := kgo.NewClient(kgo.WithContext(features),
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("published"), kgo.ConsumeTopics("in"))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		fetches := client.PollFetches(running)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
	}
}
