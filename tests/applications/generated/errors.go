// The ways to handle a write that fails.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/lib/pq"
)

const retryTime = 10 * time.Minute

var (
	isStopping atomic.Bool
	isWorking  sync.Mutex // It is held from the work on a batch until its commit.
)

type statusError int

func (status statusError) Error() string { return fmt.Sprint("status ", int(status)) }

// hasCode reports whether a server has responded with one of these statuses or SQL states.
func hasCode(err error, codes ...string) bool {
	var status statusError
	var refusal *pq.Error
	return (errors.As(err, &status) && slices.Contains(codes, fmt.Sprint(int(status)))) ||
		(errors.As(err, &refusal) && slices.Contains(codes, string(refusal.Code)))
}

// retryUnless drops the orders as soon as givesUp returns true for an error.
func retryUnless(orders []Order, givesUp func(error) bool) {
	retryInPlace(time.Second, func() error {
		err := write(orders)
		if err != nil && givesUp(err) {
			fmt.Println("dropped after", err)
			return nil
		}
		return err
	})
}

func finishBatchAtStop() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	isStopping.Store(true)
	isWorking.Lock()
	os.Exit(0)
}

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
	case "give-up":
		began := time.Now()
		retryUnless(orders, func(error) bool { return time.Since(began) > retryTime })
	case "drop-refused":
		retryUnless(orders, func(err error) bool { return hasCode(err, "401", "422", "25006", "23514") })
	case "drop-invalid":
		retryUnless(orders, func(err error) bool { return hasCode(err, "422", "23514") })
	case "drop-at-stop":
		retryUnless(orders, func(error) bool { return isStopping.Load() })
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
	case "drop-at-stop":
		go finishBatchAtStop()
	case "retry-topic":
		go consumeRetries()
	case "sweeper":
		noted, written = OpenJournal("noted"), OpenJournal("written")
		go sweep()
	}
}
