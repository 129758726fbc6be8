// The designs that only fixes.py chooses, each with a mistake or with its fix.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func groupOf(topic string) string {
	if choices.Habit == "new group" {
		return fmt.Sprint("reader-", time.Now().UnixNano())
	}
	return "reader-of-" + topic
}

// isMarked notes the order in the database, and reports whether it was there already.
func isMarked(order Order) bool {
	result, err := database.Exec("insert into processed values ($1) on conflict do nothing", order.ID)
	check(err)
	rows, _ := result.RowsAffected()
	return rows == 0
}

// storeWithEvent writes a row and its event, or leaves the event to relayOutbox.
func storeWithEvent(order Order) error {
	const row = "insert into processed values ($1) on conflict do nothing"
	if choices.Habit == "event after row" {
		if _, err := database.Exec(row, order.ID); err != nil {
			return err
		}
		go send("invoices", "", []byte(order.ID))
		return nil
	}
	_, err := database.Exec("with kept as ("+row+") insert into outbox (reference) values ($1)", order.ID)
	return err
}

func relayOutbox() {
	for {
		var number int
		var reference string
		if database.QueryRow("select * from outbox order by id limit 1").Scan(&number, &reference) != nil {
			time.Sleep(time.Second)
			continue
		}
		publish := func() { check(send("invoices", "", []byte(reference))) }
		remove := func() { database.Exec("delete from outbox where id = $1", number) }
		inOrder(publish, remove, choices.Habit == "event outbox cleared first")
	}
}

func inOrder(work, note func(), notesFirst bool) {
	if notesFirst {
		work, note = note, work
	}
	work()
	note()
}

// consumeFromPosition has no group, and keeps its position in the first partition in a file.
func consumeFromPosition() {
	var next int64
	if text, err := os.ReadFile("position"); err == nil {
		check(json.Unmarshal(text, &next))
	}
	start := map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset().At(next)}}
	client := newClient(brokers(), kgo.ConsumePartitions(start), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for {
		for _, record := range client.PollRecords(ctx, 1).Records() {
			time.Sleep(5 * workTime)
			save := func() {
				check(os.WriteFile("next", encoded(record.Offset+1), 0o644))
				check(os.Rename("next", "position"))
			}
			inOrder(func() { process([]*kgo.Record{record}) }, save, choices.Habit == "position first")
		}
	}
}
