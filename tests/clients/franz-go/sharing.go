// Uses the consumer as a member of a share group.

package main

import (
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
)

type position struct {
	partition int32
	offset    int64
}

// The delivery count of each record whose acceptance or rejection the broker has confirmed.
var finished sync.Map

func share(d *draw) {
	s := connection(d)
	s.recovers += 2*brokersSession + set(s, "FetchMaxWait", kgo.FetchMaxWait, d.ms(100, 5000))
	set(s, "ShareGroup", kgo.ShareGroup, "sharers-"+instance)
	maybe(s, "ShareMaxRecords", kgo.ShareMaxRecords, int32(d.within(1, 1000)))
	maybe(s, "MaxConcurrentFetches", kgo.MaxConcurrentFetches, d.within(0, 3))
	s.flag(0.3, "ShareMaxRecordsStrict", kgo.ShareMaxRecordsStrict())
	var failures atomic.Int64
	s.options = append(s.options, kgo.ConsumeTopics("in"), kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
		if !results.Ok() {
			failures.Add(1)
		}
	}))
	c := announce(s, d.lifetime()).open(s)
	for c.lives() {
		records := c.poll(d, true, c.PollRecords)
		failuresBefore := failures.Load()
		ended := acknowledge(d, c, records)
		if d.chance(0.5) {
			err := c.call("FlushAcks", promise{timeout: d.timeout()}, c.FlushAcks)
			if err == nil && failures.Load() == failuresBefore {
				for _, record := range ended {
					finished.Store(position{record.Partition, record.Offset}, record.DeliveryCount())
				}
			}
		}
		d.sleep(500)
	}
	if d.chance(0.3) {
		c.call("LeaveGroupContext", promise{timeout: d.timeout(), declares: []string{other}}, c.LeaveGroupContext)
	}
	c.close()
}

// Returns the records that it has accepted or rejected. The next poll accepts those that it skips.
func acknowledge(d *draw, c *client, records []*kgo.Record) (ended []*kgo.Record) {
	for _, record := range records {
		// An earlier delivery, whose lock has expired, may have waited in this consumer.
		count, isFinished := finished.Load(position{record.Partition, record.Offset})
		c.expectOfLog(!isFinished || record.DeliveryCount() <= count.(int32),
			"a record is not delivered again after a confirmed acknowledgement",
			"%s offset %d came as delivery %d", placeOf(record), record.Offset, record.DeliveryCount())
		if d.chance(0.1) {
			record.Ack(kgo.AckRenew)
			d.sleep(200)
		}
		if d.chance(0.2) {
			continue
		}
		status := choose(d, kgo.AckAccept, kgo.AckAccept, kgo.AckAccept, kgo.AckReject, kgo.AckRelease)
		record.Ack(status)
		if status != kgo.AckRelease {
			ended = append(ended, record)
		}
	}
	return ended
}
