// This asynchronous producer is not idempotent, and relies on MaxOpenRequests = 1 for the order of
// its records.
// It sends a burst for one key, and waits for the acknowledgements. After an error it exits with 1,
// and starts again.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_8_0_0
	config.Net.MaxOpenRequests = 1
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Retry.Max = 100
	config.Producer.Return.Successes = true
	producer, err := sarama.NewAsyncProducer(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), config)
	if err != nil {
		log.Fatal(err)
	}
	var unacknowledged sync.WaitGroup
	go func() {
		<-producer.Errors()
		// The program exits at once, because the producer goes on with the next batch.
		os.Exit(1)
	}()
	go func() {
		for range producer.Successes() {
			unacknowledged.Done()
		}
	}()
	for burst := 0; burst < 16; burst++ {
		key := sarama.StringEncoder(fmt.Sprint("key-", burst%8))
		for index := 0; index < 15; index++ {
			value := sarama.StringEncoder(fmt.Sprintf("record-%02d-%02d", burst, index))
			unacknowledged.Add(1)
			producer.Input() <- &sarama.ProducerMessage{Topic: "out", Key: key, Value: value}
			time.Sleep(time.Millisecond)
		}
		unacknowledged.Wait()
		time.Sleep(500 * time.Millisecond)
	}
}
