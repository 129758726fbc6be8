// Copies `in` to `out` with a GroupTransactSession.

package main

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// New topics are copied from their start, by a new group.
func copyingGroup() string { return "copiers-" + instance + "-" + firstIDs() }

func transact(d *draw) {
	s := connection(d)
	s.batching()
	s.fetching()
	s.membership(choose(d.lasting("protocol"), classicProtocol, consumerProtocol), copyingGroup())
	set(s, "TransactionalID", kgo.TransactionalID, d.name)
	const longestTransactionMs = 30_000
	set(s, "TransactionTimeout", kgo.TransactionTimeout, d.ms(2000, longestTransactionMs))
	s.recovers += longestTransactionMs * time.Millisecond
	maybe(s, "ConcurrentTransactionsBackoff", kgo.ConcurrentTransactionsBackoff, d.ms(20, 1000))
	s.backoff = min(s.backoff, 20*time.Millisecond)
	s.options = append(s.options, kgo.ConsumeTopics("in"), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	c := announce(s, d.lifetime())
	newMember(s, c, nil)
	session, err := kgo.NewGroupTransactSession(s.options...)
	check(err)
	c.Client = session.Client()
	// This aborts what an earlier client has left open.
	err = c.call("ProducerID", promise{declares: []string{other}}, func(limit context.Context) error {
		_, _, err := c.ProducerID(limit)
		return err
	})
	declares := append(s.promiseErrors(), "ErrAborting")
	for err == nil && c.lives() {
		if records := c.poll(d, true, session.PollRecords); len(records) > 0 {
			err = copyRecords(d, c, session, records, declares)
		}
		d.sleep(500)
	}
	c.close()
}

// After an error the client cannot continue.
func copyRecords(d *draw, c *client, session *kgo.GroupTransactSession, records []*kgo.Record, declares []string) error {
	fails := promise{declares: []string{other}}
	if err := c.call("Begin", fails, func(context.Context) error { return session.Begin() }); err != nil {
		return err
	}
	kind := copied
	if d.chance(0.15) {
		kind = aborted
	}
	var delivered atomic.Int32
	var copies []*kgo.Record
	for _, record := range records {
		out := &kgo.Record{Topic: "out", Partition: record.Partition, Value: value(copyingGroup(), record.Offset, kind, 0)}
		copies = append(copies, out)
		c.send(ctx, session.Produce, out, declares, func(err error) {
			if err == nil {
				delivered.Add(1)
			}
		})
	}
	if kind == copied || d.chance(0.5) {
		c.do("Flush", func() { check(c.Flush(ctx)) })
		c.pending.Wait()
	}
	if !c.lives() && d.chance(0.5) {
		return nil // it is closed amid the transaction
	}
	// The application must abort if a record has failed.
	wish := kgo.TransactionEndTry(kind == copied && int(delivered.Load()) == len(copies))
	id := c.invoke("End", promise{declares: []string{other}, progress: true})
	hasCommitted, err := session.End(ctx, wish)
	id.endWith(err, hasCommitted)
	c.expect(!hasCommitted || wish == kgo.TryCommit, "an abort does not commit", "End returned true")
	if hasCommitted {
		for _, out := range copies {
			acknowledged(c, out)
		}
	}
	return err
}
