// The ways to handle a write that fails.
package main

import (
	"fmt"
	"time"
)

// The sweeper's two lists: the orders that have arrived, and those that have been written.
var noted, written *Journal

func retryInPlace(pause time.Duration, attempt func() error) {
	for err := attempt(); err != nil; err = attempt() {
		fmt.Println("trying again after", err)
		time.Sleep(pause)
	}
}

func park(topic string, order Order) {
	retryInPlace(time.Second, func() error { return send(topic, order.Account, encoded(order)) })
}

func handle(orders []Order) {
	switch choices.Errors {
	case "exit":
		check(write(orders))
	case "drop":
		if err := write(orders); err != nil {
			fmt.Println("dropped after", err)
		}
	case "retry":
		retryInPlace(timer, func() error { return write(orders) })
	case "retry-topic", "dead-letter":
		if write(orders) != nil {
			park(choices.Errors, orders[0])
		}
	case "sweeper":
		if noted.Add(orders[0]) && write(orders) == nil {
			written.Add(orders[0])
		}
	}
}

func consumeRetries() {
	client := newClient(consumerOptions("retry-topic", "earliest")...)
	for {
		for _, record := range client.PollRecords(ctx, 1).Records() {
			time.Sleep(time.Until(record.Timestamp.Add(timer)))
			retryInPlace(timer, func() error { return write([]Order{orderIn(record)}) })
			if err := client.CommitRecords(ctx, record); err != nil {
				fmt.Println("the commit failed:", err)
			}
		}
	}
}

// sweep writes the orders that were already unwritten at the previous sweep.
func sweep() {
	for {
		earlier := noted.All()
		time.Sleep(timer)
		for _, order := range earlier {
			if written.Has(order.ID) {
				continue
			}
			if write([]Order{order}) != nil {
				break
			}
			written.Add(order)
		}
	}
}

func startRecovery() {
	switch choices.Errors {
	case "retry-topic":
		go consumeRetries()
	case "sweeper":
		noted, written = OpenJournal("noted"), OpenJournal("written")
		go sweep()
	}
}
