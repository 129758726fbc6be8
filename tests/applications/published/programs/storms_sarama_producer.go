// This program copies records with sarama, in a batch for each second. The argument is `plain` or
// `idempotent`. After an error the program exits, and is restarted.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/Shopify/sarama"
)

func leaveOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type copier struct{ producer sarama.SyncProducer }

func (copier) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (copier) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c copier) ConsumeClaim(session sarama.ConsumerGroupSession,
	claim sarama.ConsumerGroupClaim) error {
	var batch []*sarama.ProducerMessage
	var last *sarama.ConsumerMessage
	var flush <-chan time.Time
	for {
		select {
		case <-session.Context().Done():
			return nil
		case message, open := <-claim.Messages():
			if !open {
				return nil
			}
			if batch == nil {
				flush = time.After(time.Second)
			}
			last = message
			batch = append(batch, &sarama.ProducerMessage{Topic: "out",
				Key: sarama.ByteEncoder(message.Key), Value: sarama.ByteEncoder(message.Value)})
		case <-flush:
			leaveOn(c.producer.SendMessages(batch))
			session.MarkMessage(last, "")
			batch = nil
		}
	}
}

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_8_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Without a retention, these releases send OffsetCommit version 1, which Kafka 4 has removed.
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	if os.Args[1] == "idempotent" {
		config.Producer.Idempotent = true
		config.Net.MaxOpenRequests = 1
	}
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	producer, err := sarama.NewSyncProducer(brokers, config)
	leaveOn(err)
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, "published", config)
	leaveOn(err)
	defer group.Close()

	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		leaveOn(group.Consume(running, []string{"in"}, copier{producer}))
	}
}
