// This kafka-go reader asks for committed records only, and prints them. After an error it exits
// with 0, and is restarted.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), GroupID: "published", Topic: "in",
		IsolationLevel: kafka.ReadCommitted, MaxWait: time.Second, SessionTimeout: 10 * time.Second,
	})
	for {
		message, err := reader.FetchMessage(context.Background())
		if err == nil {
			fmt.Println(string(message.Value))
			err = reader.CommitMessages(context.Background(), message)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return
		}
	}
}
