// Writes and reads a topic with sarama. tests/ecosystem/clients.py describes the arguments.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func write(config *sarama.Config, addresses []string, topic string, file string, transactionalID string) {
	config.Net.MaxOpenRequests = 1
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Transaction.ID = transactionalID
	producer, err := sarama.NewSyncProducer(addresses, config)
	check(err)
	text, err := os.ReadFile(file)
	check(err)
	endings := map[string]func() error{"commit": producer.CommitTxn, "abort": producer.AbortTxn}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		if end, ends := endings[line]; ends {
			check(end())
			continue
		}
		if transactionalID != "" && producer.TxnStatus()&sarama.ProducerTxnFlagInTransaction == 0 {
			check(producer.BeginTxn())
		}
		key, value, hasValue := strings.Cut(line, " ")
		message := &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key)}
		if hasValue {
			message.Value = sarama.StringEncoder(value)
		}
		_, _, err = producer.SendMessage(message)
		check(err)
	}
	check(producer.Close())
}

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Printf("%s %s\n", message.Key, message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func read(config *sarama.Config, addresses []string, topic string) {
	config.Consumer.Fetch.Default = 300
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Interval = 200 * time.Millisecond
	group, err := sarama.NewConsumerGroup(addresses, topic, config)
	check(err)
	for {
		check(group.Consume(context.Background(), []string{topic}, printer{}))
	}
}

func main() {
	sarama.Logger = log.Default()
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	arguments := append(os.Args, "")
	addresses, topic := strings.Split(arguments[2], ","), arguments[3]
	if arguments[1] == "write" {
		write(config, addresses, topic, arguments[4], arguments[5])
	} else {
		read(config, addresses, topic)
	}
}
