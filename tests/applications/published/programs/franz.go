// These programs use franz-go. The argument chooses one. After an error the copier exits with 0,
// and is restarted.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var brokers = kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...)

func leaveOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(0)
	}
}

// The deadline of each send is shorter than the backoff before a retry. The producer gives up a
// record that has failed.
func deadline() {
	client, err := kgo.NewClient(brokers, kgo.DefaultProduceTopic("out"), kgo.ProducerLinger(0))
	leaveOn(err)
	for number := 0; number < 120; number++ {
		value := fmt.Sprintf("record-%03d", number)
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		if client.ProduceSync(ctx, kgo.KeyStringRecord("key", value)).FirstErr() == nil {
			fmt.Println("confirmed", value)
		}
		cancel()
		time.Sleep(100 * time.Millisecond)
	}
}

// The copier commits with a deadline. If the commit fails, the copier aborts, and the session
// delivers the records again.
func transactions() {
	session, err := kgo.NewGroupTransactSession(brokers, kgo.TransactionalID("published"), kgo.DefaultProduceTopic("out"),
		kgo.ConsumerGroup("published"), kgo.ConsumeTopics("in"), kgo.SessionTimeout(10*time.Second),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NoResetOffset().AtStart()))
	leaveOn(err)
	background := context.Background()
	for {
		fetches := session.PollFetches(background)
		leaveOn(fetches.Err())
		leaveOn(session.Begin())
		var copies []*kgo.Record
		for _, record := range fetches.Records() {
			copies = append(copies, kgo.KeySliceRecord(record.Key, record.Value))
		}
		leaveOn(session.ProduceSync(background, copies...).FirstErr())
		ctx, cancel := context.WithTimeout(background, 5*time.Second)
		if _, err := session.End(ctx, kgo.TryCommit); err != nil {
			_, err = session.End(background, kgo.TryAbort)
			leaveOn(err)
		}
		cancel()
	}
}

func main() {
	map[string]func(){"deadline": deadline, "transactions": transactions}[os.Args[1]]()
}
