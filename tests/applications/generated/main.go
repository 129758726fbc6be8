// The program of `./dev bench app generated`. Its argument is a JSON object of choices, which
// choices.py explains. This file has the ways to read, to work and to commit.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type Choices struct {
	Read, Start, Work, Cache, Write, Errors, Bad, Commit string
	Input, Extra, Habit                                  string
	Idempotent                                           bool
	TimerMs                                              int `json:"timer_ms"`
}

type Order struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Amount  int    `json:"amount"`
	Ticket  string `json:"ticket"`
	Closes  bool   `json:"closes"`
	Extra   int    `json:"extra,omitempty"` // See extras.go.
	sent    time.Time
}

const (
	workTime  = 20 * time.Millisecond
	batchSize = 7
	poolSize  = 4
)

var (
	choices Choices
	timer   time.Duration
	ctx     = context.Background()
)

func check(err error) {
	if err != nil && choices.Habit == "outlives its client" {
		log.Print(err)
		time.Sleep(1000 * time.Hour)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func brokers() kgo.Opt {
	return kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...)
}

func consumerOptions(topic, start string) []kgo.Opt {
	offset := kgo.NewOffset().AtStart()
	if start == "latest" {
		offset = kgo.NewOffset().AtEnd()
	}
	return []kgo.Opt{brokers(), kgo.ConsumerGroup(groupOf(topic)), kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(offset), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.SessionTimeout(15 * time.Second), kgo.DisableAutoCommit()}
}

func newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(options...)
	check(err)
	return client
}

func orderIn(record *kgo.Record) (order Order) {
	check(json.Unmarshal(record.Value, &order))
	return order
}

func pollSize() int {
	if choices.Read == "one" {
		return 1
	}
	return 50
}

func isBatching() bool { return strings.HasPrefix(choices.Work, "batch") }

// process returns when each record has been written, or has been dealt with as a failure.
func process(records []*kgo.Record) {
	var orders []Order
	for _, record := range records {
		var order Order
		err := json.Unmarshal(record.Value, &order)
		switch {
		case err != nil && choices.Bad == "drop-batch":
			fmt.Println("dropped a batch after", err)
			return
		case err != nil && choices.Bad == "skip":
			fmt.Println("skipped a record after", err)
		case err != nil:
			log.Fatal(err)
		case choices.Work != "filter" || order.Amount%3 == 0:
			orders = append(orders, arrived(order, record.Timestamp))
		}
	}
	if writesWholeBatch() {
		time.Sleep(workTime)
		handle(orders)
		return
	}

	// The orders of one account stay in one lane, and so keep their order.
	lanes := make([][]Order, poolSize)
	for _, order := range orders {
		lane := 0
		if choices.Work == "pool" {
			lane = int(order.Account[len(order.Account)-1]) % poolSize
		}
		lanes[lane] = append(lanes[lane], order)
	}
	var pool sync.WaitGroup
	for _, lane := range lanes {
		pool.Go(func() {
			for _, order := range lane {
				time.Sleep(workTime)
				handleUnlessSeen(order)
			}
		})
	}
	pool.Wait()
}

var seen *Journal

func handleUnlessSeen(order Order) {
	if choices.Cache != "none" && seen.Has(order.ID) {
		return
	}
	if choices.Habit == "marks first" && isMarked(order) {
		return
	}
	if choices.Cache == "before" {
		seen.Add(order)
	}
	handle([]Order{order})
	if choices.Cache == "after" {
		seen.Add(order)
	}
}

// Committer commits at the moment that the choices name. A failed commit only repeats work.
type Committer struct {
	client *kgo.Client
	mutex  sync.Mutex
	due    []*kgo.Record
}

func (c *Committer) commit(records []*kgo.Record) {
	if err := c.client.CommitRecords(ctx, records...); err != nil {
		fmt.Println("the commit failed:", err)
		c.later(records)
	}
}

func (c *Committer) later(records []*kgo.Record) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.due = append(c.due, records...)
}

func (c *Committer) commitDue() {
	c.mutex.Lock()
	due := c.due
	c.due = nil
	c.mutex.Unlock()
	if len(due) > 0 {
		c.commit(due)
	}
}

func (c *Committer) reach(records []*kgo.Record, atOnce, onTimer bool) {
	if atOnce || onTimer {
		c.later(records)
	}
	if atOnce {
		c.commitDue()
	}
}

func consume() {
	options := consumerOptions("orders", choices.Start)
	var wasRevoked atomic.Bool
	if choices.Commit == "on-revoke" {
		options = append(options, kgo.OnPartitionsRevoked(
			func(_ context.Context, client *kgo.Client, revoked map[string][]int32) {
				if len(revoked) > 0 && client.CommitUncommittedOffsets(ctx) == nil {
					wasRevoked.Store(true)
				}
			}))
	}
	client := newClient(options...)
	committer := &Committer{client: client}
	if strings.HasPrefix(choices.Commit, "timer") {
		go func() {
			for range time.Tick(timer) {
				committer.commitDue()
			}
		}()
	}
	// A transaction of the database has the ids of its orders, and the offsets follow it.
	commitsAfter := choices.Commit != "before" && !strings.HasPrefix(choices.Commit, "timer")

	var held []*kgo.Record
	var due time.Time
	next := map[int32]int64{}
	for {
		wait, cancel := ctx, func() {}
		if len(held) > 0 {
			wait, cancel = context.WithDeadline(ctx, due)
		}
		polled := client.PollRecords(wait, pollSize()).Records()
		cancel()
		if wasRevoked.Swap(false) {
			held = nil
		}
		committer.reach(polled, choices.Commit == "before", choices.Commit == "timer-fetched")

		// After a rebalance the client fetches records again that this process already has.
		for _, record := range polled {
			if len(held) == 0 {
				due = time.Now().Add(timer)
			}
			if record.Offset >= next[record.Partition] {
				next[record.Partition] = record.Offset + 1
				held = append(held, record)
			}
		}

		isFull := choices.Work == "batch-size" && len(held) >= batchSize
		if len(held) > 0 && (!isBatching() || isFull || !time.Now().Before(due)) {
			committer.reach(held, choices.Commit == "before-on-timer" && !isFull, false)
			isWorking.Lock()
			process(held)
			committer.reach(held, commitsAfter, choices.Commit == "timer-finished")
			isWorking.Unlock()
			held = nil
		} else if len(held) == 0 && commitsAfter {
			committer.commitDue()
		}
	}
}

func consumeInTransactions() {
	session, err := kgo.NewGroupTransactSession(append(consumerOptions("orders", choices.Start),
		kgo.TransactionalID("generated"), kgo.TransactionTimeout(10*time.Second))...)
	check(err)
	producer = session.Client()
	for {
		records := session.PollRecords(ctx, pollSize()).Records()
		if len(records) == 0 {
			continue
		}
		check(session.Begin())
		process(records)
		_, err := session.End(ctx, kgo.TryCommit)
		check(err)
	}
}

func main() {
	check(json.Unmarshal([]byte(os.Args[1]), &choices))
	timer = time.Duration(choices.TimerMs) * time.Millisecond
	seen = OpenJournal("seen")
	ranked = &Journal{}
	if strings.HasPrefix(choices.Extra, "rank") && choices.Extra != "rank-in-memory" {
		ranked = OpenJournal("ranked")
		_, ranked.saving, _ = strings.Cut(choices.Extra, "-")
	}
	openOutput()
	startRecovery()

	runTimingVariant()
	if strings.HasPrefix(choices.Habit, "position") {
		consumeFromPosition()
	}
	if strings.HasPrefix(choices.Habit, "event outbox") {
		go relayOutbox()
	}
	if strings.HasPrefix(choices.Habit, "own transactions") {
		consumeWithOwnTransactions()
	}
	if choices.Input == "http" {
		serve()
	}
	if choices.Commit == "transaction" && choices.Write == "topic" {
		consumeInTransactions()
	}
	consume()
}
