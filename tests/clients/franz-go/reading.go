// Reads `out` back, and checks what the producers' documents promise about the log.

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// What holds for a writer's numbers in a partition.
const (
	plain   = "plain"   // nothing
	once    = "once"    // they rise
	copied  = "copied"  // they count from 0
	aborted = "aborted" // nobody sees them
)

func value(writer string, number int64, kind string, padding int) []byte {
	return fmt.Appendf(nil, "%s %d %s %s", writer, number, kind, strings.Repeat(".", padding))
}

type claim struct {
	producer *client
	value    string
}

// What has been read of a partition, and what the promises say is there.
type partitionLog struct {
	sync.Mutex
	next   int64
	read   map[int64]string
	unread map[int64][]claim
	last   map[string]int64
}

var logs [partitions]partitionLog

func init() {
	for index := range logs {
		l := &logs[index]
		l.read, l.unread, l.last = map[int64]string{}, map[int64][]claim{}, map[string]int64{}
	}
}

func acknowledged(producer *client, record *kgo.Record) {
	l := &logs[record.Partition]
	l.Lock()
	defer l.Unlock()
	l.unread[record.Offset] = append(l.unread[record.Offset], claim{producer, string(record.Value)})
	l.settle(record.Partition)
}

func (l *partitionLog) add(reader *client, record *kgo.Record) {
	var writer, kind string
	var number int64
	_, err := fmt.Sscan(string(record.Value), &writer, &number, &kind)
	check(err)
	l.Lock()
	defer l.Unlock()
	last, isKnown := l.last[writer]
	if !isKnown {
		last = -1
	}
	text := fmt.Sprintf("%s has %d of %s at offset %d, after %d", placeOf(record), number, writer, record.Offset, last)
	reader.expectOfLog(record.Offset >= l.next, "a consumer's offsets rise", "%s", text)
	reader.expectOfLog(kind != aborted, "aborted records are not read", "%s", text)
	reader.expectOfLog(kind != once || number > last, "idempotence writes once and in order", "%s", text)
	// The group of an earlier process may have begun with topics that are gone.
	isCounted := kind == copied && strings.HasSuffix(writer, firstIDs())
	reader.expectOfLog(!isCounted || number == last+1, "transactions copy exactly once", "%s", text)
	l.last[writer], l.read[record.Offset], l.next = number, string(record.Value), record.Offset+1
	l.settle(record.Partition)
}

func (l *partitionLog) settle(partition int32) {
	for offset, claims := range l.unread {
		if offset >= l.next {
			continue
		}
		for _, each := range claims {
			each.producer.expectOfLog(l.read[offset] == each.value, "an acknowledged record is at its offset",
				"out-%d has %.60q at offset %d, expected %.60q", partition, l.read[offset], offset, each.value)
		}
		delete(l.unread, offset)
	}
}

// Only a member is sure to get records, because the options of a producer may let none through.
func (c *client) poll(d *draw, isMember bool, from func(context.Context, int) kgo.Fetches) []*kgo.Record {
	timeout, most := d.ms(1, 2000), d.within(0, 100)
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	id := c.invoke("PollRecords", promise{timeout: timeout, declares: []string{other}, progress: isMember})
	fetches := from(limited, most)
	var failure error
	fetches.EachError(func(_ string, _ int32, err error) {
		if !errors.Is(err, limited.Err()) {
			failure = err
			c.note(err)
		}
	})
	records := fetches.Records()
	id.endWith(failure, len(records) > 0)
	c.expect(most == 0 || len(records) <= most, "a poll returns no more than it was asked for", "%d of %d", len(records), most)
	return records
}

func readBack(d *draw) {
	s := connection(d)
	s.fetching()
	starts := map[int32]kgo.Offset{}
	for index := range logs {
		starts[int32(index)] = kgo.NewOffset().At(logs[index].next) // only this goroutine writes it
	}
	s.options = append(s.options, kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"out": starts}))
	c := announce(s, d.lifetime()).open(s)
	for c.lives() {
		for _, record := range c.poll(d, false, c.PollRecords) {
			logs[record.Partition].add(c, record)
		}
		d.sleep(400)
	}
	c.close()
}
