// The designs that only fixes.py chooses, each with a mistake or with its fix.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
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

// join writes the order that closes a ticket together with the one that has opened it.
func join(order Order) error {
	counted.Add(order)
	for _, first := range counted.All() {
		if order.Closes && !first.Closes && first.Ticket == order.Ticket {
			return send("invoices", "", encoded(map[string]string{"opened": first.ID, "closed": order.ID}))
		}
	}
	return nil
}

// sendImpatiently sends the value again whenever the producer takes long for it.
func sendImpatiently(key string, value []byte) error {
	for {
		result := make(chan error, 1)
		go func() { result <- send("invoices", key, value) }()
		select {
		case err := <-result:
			return err
		case <-time.After(workTime * 5):
		}
	}
}

// consumeWithOwnTransactions adds the offsets to each transaction by hand, as older libraries do.
func consumeWithOwnTransactions() {
	consumer := newClient(consumerOptions("orders", "earliest")...)
	producer = newClient(brokers(), kgo.TransactionalID("own"), kgo.TransactionTimeout(15*time.Minute),
		kgo.MaxVersions(kversion.V4_0_0()))
	for {
		records := consumer.PollRecords(ctx, 50).Records()
		member, generation := consumer.GroupMetadata()
		if choices.Habit == "own transactions without generation" {
			member, generation = "", -1
		}
		for _, record := range records {
			time.Sleep(time.Second)
			check(producer.BeginTransaction())
			process([]*kgo.Record{record})
			addOffset(record, member, generation)
			check(producer.EndTransaction(ctx, kgo.TryCommit))
		}
	}
}

func addOffset(record *kgo.Record, member string, generation int32) {
	id, epoch, err := producer.ProducerID(ctx)
	check(err)
	partitions := []kmsg.TxnOffsetCommitRequestTopicPartition{
		{Partition: record.Partition, Offset: record.Offset + 1, LeaderEpoch: -1}}
	request := kmsg.TxnOffsetCommitRequest{TransactionalID: "own", ProducerID: id, ProducerEpoch: epoch,
		Group: groupOf(record.Topic), MemberID: member, Generation: generation,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: record.Topic, Partitions: partitions}}}
	response, err := request.RequestWith(ctx, producer)
	check(err)
	check(kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode))
}
