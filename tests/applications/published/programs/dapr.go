// The Kafka pub/sub component of Dapr, driven as the sidecar drives it: each record is posted to
// the subscriber, and SIGTERM ends the subscription before it closes the component. The component
// has its default policy, which retries a record for ever.
package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os/signal"
	"syscall"

	"github.com/dapr/components-contrib/pubsub"
	"github.com/dapr/components-contrib/pubsub/kafka"
	"github.com/dapr/kit/logger"
)

// The sidecar drops a record after a 404, and asks for a retry after any other failure.
func deliver(_ context.Context, message *pubsub.NewMessage) error {
	body := bytes.NewReader(message.Data)
	response, err := http.Post("http://subscriber:8080/events", "application/json", body)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode/100 == 2 || response.StatusCode == http.StatusNotFound {
		return nil
	}
	return fmt.Errorf("the subscriber responded with %s", response.Status)
}

func main() {
	log := logger.NewLogger("dapr")
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	var metadata pubsub.Metadata
	metadata.Properties = map[string]string{
		"brokers":       "localhost:9092",
		"consumerGroup": "subscriber",
		"authType":      "none",
		"initialOffset": "oldest",
	}
	component := kafka.NewKafka(log)
	if err := component.Init(running, metadata); err != nil {
		log.Fatal(err)
	}
	if err := component.Subscribe(running, pubsub.SubscribeRequest{Topic: "in"}, deliver); err != nil {
		log.Fatal(err)
	}

	<-running.Done()
	if err := component.Close(); err != nil {
		log.Error(err)
	}
}
