// The workloads of ../README.md that test the broker.

package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var ctx = context.Background()

const pause = 300 * time.Millisecond

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func endOnFailure(_ *kgo.Record, err error) { check(err) }

// Without AlwaysRetryEOF, the library takes a broker that is killed just after a connect for one
// that wants SASL.
func options(more ...kgo.Opt) []kgo.Opt {
	servers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	return append(more, kgo.SeedBrokers(servers...), kgo.DefaultProduceTopic("out"), kgo.ProducerLinger(0),
		kgo.UnknownTopicRetries(-1), kgo.AlwaysRetryEOF())
}

func member(more ...kgo.Opt) []kgo.Opt {
	return options(append(more, kgo.ConsumerGroup("copiers"), kgo.ConsumeTopics("in"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
}

// A short pause after each record keeps several batches in flight.
func send(client *kgo.Client, key, value []byte) {
	client.Produce(ctx, &kgo.Record{Key: key, Value: value}, endOnFailure)
	time.Sleep(200 * time.Microsecond)
}

func copyAll(client *kgo.Client, records []*kgo.Record) {
	for _, record := range records {
		send(client, record.Key, record.Value)
	}
	check(client.Flush(ctx))
}

func idempotent() {
	client, err := kgo.NewClient(options()...)
	check(err)
	for number := range 900 {
		send(client, fmt.Appendf(nil, "key-%d", number%8), fmt.Appendf(nil, "record-%d", number))
		if number%6 == 5 {
			time.Sleep(pause)
		}
	}
	check(client.Flush(ctx))
}

// After an abort the session goes back to the committed offsets. The session timeout is below that
// of a transaction (40 s). Otherwise a transaction expires in the rebalance that waits for a dead
// member, and the instances end each other in turn.
func transactional() {
	session, err := kgo.NewGroupTransactSession(member(kgo.TransactionalID(os.Getenv("INSTANCE")),
		kgo.SessionTimeout(10*time.Second))...)
	check(err)
	_, _, err = session.Client().ProducerID(ctx) // aborts what an earlier process has left open
	check(err)
	for number := 1; ; number++ {
		records := session.PollRecords(ctx, 5).Records()
		check(session.Begin())
		copyAll(session.Client(), records)
		_, err := session.End(ctx, number%5 != 0)
		check(err)
		time.Sleep(pause)
	}
}

func group() {
	client, err := kgo.NewClient(member(kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.ServerSideBalancer())...)
	check(err)
	for {
		records := client.PollRecords(ctx, 5).Records()
		copyAll(client, records)
		check(client.CommitRecords(ctx, records...))
		client.AllowRebalance()
		time.Sleep(pause)
	}
}
