// The programs of timing.py. Each commits after its writes, and repeats those that fail.
package main

import (
	"encoding/json"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

var timing struct {
	Variant string
	Faulty  bool
}

// The faulty version takes the end of the last write for the end of all.
func writeConcurrently(orders []Order) error {
	var earlier sync.WaitGroup
	var hasFailed atomic.Bool
	last := len(orders) - 1
	for _, order := range orders[:last] {
		earlier.Go(func() {
			if write([]Order{order}) != nil {
				hasFailed.Store(true)
			}
		})
		time.Sleep(workTime)
	}
	err := write(orders[last:])
	if !timing.Faulty {
		earlier.Wait()
	}
	if hasFailed.Load() {
		return errors.New("a write has failed")
	}
	return err
}

// The lease can expire between the lookup and the write. The fixed version has a unique column.
func writeUnderLease(order Order) error {
	var count int
	lookup := func() error {
		table := "invoices"
		if choices.Idempotent {
			table = "unique_invoices"
		}
		return database.QueryRow("select count(*) from "+table+" where reference = $1", order.ID).Scan(&count)
	}
	if err := lookup(); err != nil || count > 0 {
		return err
	}

	result, err := database.Exec("insert into leases values ($1, $2, now() + $3 * interval '1 ms') "+
		"on conflict (reference) do update set owner = $2, locked_until = excluded.locked_until "+
		"where leases.owner = $2 or leases.locked_until < now()", order.ID, os.Getenv("INSTANCE"), choices.TimerMs)
	if err != nil {
		return err
	}
	if rows, _ := result.RowsAffected(); rows == 0 {
		return errors.New("another instance has the lease")
	}
	if err := lookup(); err != nil || count > 0 {
		return err
	}
	return write([]Order{order})
}

func writeAsVariant(orders []Order) {
	if timing.Variant == "concurrent" && len(orders) > 0 && writeConcurrently(orders) == nil {
		return
	}
	for _, order := range orders {
		time.Sleep(workTime)
		retryInPlace(2*time.Second, func() error {
			if timing.Variant == "lease" {
				return writeUnderLease(order)
			}
			return write([]Order{order})
		})
	}
}

// runTimingVariant returns only if the choices name no variant.
func runTimingVariant() {
	check(json.Unmarshal([]byte(os.Args[1]), &timing))
	if timing.Variant == "" {
		return
	}
	if timing.Variant == "stop" && !timing.Faulty {
		go finishBatchAtStop()
	}

	committer := &Committer{client: newClient(consumerOptions("orders", "earliest")...)}
	for {
		records := committer.client.PollRecords(ctx, pollSize()).Records()
		var orders []Order
		for _, record := range records {
			var order Order
			if json.Unmarshal(record.Value, &order) == nil {
				orders = append(orders, order)
			}
		}
		isWorking.Lock()
		writeAsVariant(orders)
		committer.reach(records, true, false)
		isWorking.Unlock()
	}
}
