// Uses the producer without transactions.

package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The errors of a promise that these options and Close allow.
func (s *settings) promiseErrors() []string {
	declares := []string{other, "ErrClientClosed"}
	if s.shown["RecordRetries"] != "" {
		declares = append(declares, "ErrRecordRetries")
	}
	if s.shown["RecordDeliveryTimeout"] != "" {
		declares = append(declares, "ErrRecordTimeout")
	}
	return declares
}

type producing func(context.Context, *kgo.Record, func(*kgo.Record, error))

// The library promises no time, because an idempotent producer waits for the broker's word.
func (c *client) send(limit context.Context, with producing, record *kgo.Record, declares []string, then func(error)) {
	id := c.invoke("Produce promise", promise{declares: declares, progress: true})
	var calls atomic.Int32
	c.pending.Add(1)
	with(limit, record, func(_ *kgo.Record, err error) {
		if calls.Add(1) > 1 {
			c.expect(false, "a promise is called once", "again with %v", err)
			return
		}
		id.end(err)
		then(err)
		c.pending.Done()
	})
}

func produce(d *draw) {
	s := connection(d)
	s.batching()
	kind, isDurable := once, true
	if s.flag(0.25, "DisableIdempotentWrite", kgo.DisableIdempotentWrite()) {
		kind = plain
		maybe(s, "MaxProduceRequestsInflightPerBroker", kgo.MaxProduceRequestsInflightPerBroker, d.within(1, 100))
		isDurable = !maybe(s, "RequiredAcks", kgo.RequiredAcks, choose(d, kgo.NoAck(), kgo.LeaderAck()))
	} else {
		s.flag(0.3, "AllowIdempotentProduceCancellation", kgo.AllowIdempotentProduceCancellation())
		s.flag(0.3, "StopProducerOnDataLossDetected", kgo.StopProducerOnDataLossDetected())
	}
	isManual := s.flag(0.15, "ManualFlushing", kgo.ManualFlushing())
	maybe(s, "MaxBufferedRecords", kgo.MaxBufferedRecords, d.within(1, 10_000))
	maybe(s, "MaxBufferedBytes", kgo.MaxBufferedBytes, d.within(1000, 1<<30))
	s.flag(0.5, "ManualPartitioner", kgo.RecordPartitioner(kgo.ManualPartitioner()))
	declares := append(s.promiseErrors(), "ErrMaxBuffered", "DeadlineExceeded")
	aborts := d.chance(0.3)
	if aborts {
		declares = append(declares, "ErrAborting")
	}
	c := announce(s, d.lifetime()).open(s)
	writer := fmt.Sprintf("%s/%d", d.name, time.Now().UnixNano())
	var number int64
	for c.lives() {
		for range d.within(1, 6) {
			number++
			record := &kgo.Record{
				Topic: "out", Partition: d.Int32N(partitions), Key: choose(d, nil, []byte{}, []byte("a")),
				Value: value(writer, number, kind, d.within(0, 600)),
			}
			limit, cancel := context.WithTimeout(ctx, choose(d, d.timeout(), forever, forever))
			c.send(limit, choose[producing](d, c.Produce, c.TryProduce), record, declares, func(err error) {
				cancel()
				if err == nil && isDurable && record.Offset >= 0 {
					acknowledged(c, record)
				}
			})
		}
		switch {
		case aborts && d.chance(0.05):
			// An end of its context would leave the client invalid.
			c.do("AbortBufferedRecords", func() { check(c.AbortBufferedRecords(ctx)) })
		case isManual || d.chance(0.2):
			c.call("Flush", promise{timeout: d.timeout()}, c.Flush)
		case d.chance(0.03):
			c.do("ForceMetadataRefresh", c.ForceMetadataRefresh)
		}
		d.sleep(600)
	}
	if d.chance(0.5) {
		c.call("Flush", promise{timeout: d.timeout()}, c.Flush)
	}
	c.close()
}

// Gives each partition a record now and then, so that a consumer can show that it works.
func feed(topics ...string) role {
	return func(d *draw) {
		s := connection(d)
		s.batching()
		s.options = append(s.options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
		c := announce(s, forever).open(s)
		for turn := 0; c.lives(); turn++ {
			record := &kgo.Record{Topic: topics[turn/partitions%len(topics)], Partition: int32(turn % partitions)}
			c.send(ctx, c.Produce, record, s.promiseErrors(), func(error) {})
			d.sleep(600)
		}
		c.close()
	}
}
