// Starts $IMAGE with the Kafka module of Testcontainers, passes a record, and prints it.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	client "github.com/segmentio/kafka-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	container := must(kafka.Run(ctx, os.Getenv("IMAGE"), kafka.WithClusterID("test-cluster")))
	leader := must(client.DialLeader(ctx, "tcp", must(container.Brokers(ctx))[0], "orders", 0))
	must(leader.WriteMessages(client.Message{Value: []byte("hello")}))
	fmt.Println(string(must(leader.ReadMessage(1000)).Value))
}
