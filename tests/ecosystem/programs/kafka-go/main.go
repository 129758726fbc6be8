// Writes and reads a topic with segmentio/kafka-go. tests/ecosystem/clients.py describes the
// arguments.
//
// Its Writer has neither a producer id nor transactions, and its Reader hides neither aborted
// records nor markers.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func write(addresses []string, topic string, file string) {
	writer := &kafka.Writer{Addr: kafka.TCP(addresses...), Topic: topic, RequiredAcks: kafka.RequireAll, BatchSize: 1}
	text, err := os.ReadFile(file)
	check(err)
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		key, value, hasValue := strings.Cut(line, " ")
		message := kafka.Message{Key: []byte(key)}
		if hasValue {
			message.Value = []byte(value)
		}
		check(writer.WriteMessages(context.Background(), message))
	}
	check(writer.Close())
}

func read(addresses []string, topic string) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: addresses, Topic: topic, GroupID: topic, MaxBytes: 300,
		MaxWait: time.Second, IsolationLevel: kafka.ReadCommitted, ErrorLogger: log.Default()})
	for {
		message, err := reader.ReadMessage(context.Background())
		check(err)
		if isMarker := message.Key[0] == 0; !isMarker {
			fmt.Printf("%s %s\n", message.Key, message.Value)
		}
	}
}

func main() {
	addresses, topic := strings.Split(os.Args[2], ","), os.Args[3]
	if os.Args[1] == "write" {
		write(addresses, topic, os.Args[4])
	} else {
		read(addresses, topic)
	}
}
