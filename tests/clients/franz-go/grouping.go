// Uses the consumer as a member of a group, with either protocol.

package main

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A member, and where it is in its partitions. The library rebalances on its own goroutine.
type groupMember struct {
	*client
	isBlocking bool // no rebalance between a poll and AllowRebalance
	inCallback atomic.Bool

	sync.Mutex
	next map[place]int64
	// The polls are numbered. Those from this one on may not return the partition.
	goneFrom map[place]int
	polls    int
}

func newMember(s *settings, c *client, onRevoked func(*kgo.Client)) *groupMember {
	m := &groupMember{client: c, next: map[place]int64{}, goneFrom: map[place]int{}}
	s.options = append(s.options, kgo.OnPartitionsAssigned(m.callback("assigned", nil)),
		kgo.OnPartitionsRevoked(m.callback("revoked", onRevoked)), kgo.OnPartitionsLost(m.callback("lost", nil)))
	return m
}

func (m *groupMember) callback(kind string, then func(*kgo.Client)) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, library *kgo.Client, partitions map[string][]int32) {
		m.expect(!m.inCallback.Swap(true), "rebalance callbacks do not overlap", "%s %v", kind, partitions)
		defer m.inCallback.Store(false)
		m.tell(kind, partitions)
		if then != nil {
			then(library)
		}
		m.Lock()
		defer m.Unlock()
		for topic, numbers := range partitions {
			for _, number := range numbers {
				delete(m.next, place{topic, number})
				delete(m.goneFrom, place{topic, number})
				if kind != "assigned" {
					m.goneFrom[place{topic, number}] = m.polls + 1
				}
			}
		}
	}
}

// Without BlockRebalanceOnPoll, a poll that overlaps a callback may return the old partitions, so
// the rules are not told of its records.
func (m *groupMember) pollChecked(d *draw) []*kgo.Record {
	m.Lock()
	m.polls++
	m.Unlock()
	records := m.poll(d, true, m.PollRecords)
	m.Lock()
	defer m.Unlock()
	returned := map[string][]int32{}
	for _, record := range records {
		at := placeOf(record)
		returned[at.topic] = append(returned[at.topic], at.partition)
		from, isGone := m.goneFrom[at]
		m.expect(!isGone || m.polls < from, "a poll after the callback has no revoked partition", "%s", at)
		if expected, isKnown := m.next[at]; isKnown && m.isBlocking {
			const text = "%s returned offset %d, expected %d"
			m.expectOfLog(record.Offset >= expected, "a consumer's offsets rise", text, at, record.Offset, expected)
			m.expectOfLog(record.Offset <= expected, "a consumer skips no record", text, at, record.Offset, expected)
		}
		m.next[at] = record.Offset + 1
	}
	if m.isBlocking && len(records) > 0 {
		m.tell("records", returned)
	}
	return records
}

func (m *groupMember) commit(d *draw, records []*kgo.Record) {
	p := promise{timeout: d.timeout(), declares: []string{other}}
	switch d.IntN(3) {
	case 0:
		m.call("CommitRecords", p, func(limit context.Context) error { return m.CommitRecords(limit, records...) })
	case 1:
		m.call("CommitUncommittedOffsets", p, m.CommitUncommittedOffsets)
	default:
		offsets := m.UncommittedOffsets()
		if len(offsets) == 0 {
			return
		}
		id := m.invoke("CommitOffsets onDone", promise{declares: []string{other, "ErrClientClosed", "Canceled"}, order: "commits"})
		m.pending.Add(1)
		m.CommitOffsets(ctx, offsets, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, _ *kmsg.OffsetCommitResponse, err error) {
			id.end(err)
			m.pending.Done()
		})
	}
}

func (m *groupMember) pauseBriefly(d *draw, at place) {
	paused := map[string][]int32{at.topic: {at.partition}}
	m.do("PauseFetchPartitions", func() { m.PauseFetchPartitions(paused) })
	m.AllowRebalance()
	for _, record := range m.pollChecked(d) {
		m.expect(placeOf(record) != at, "a paused partition is quiet", "%s returned a record", at)
	}
	m.do("ResumeFetchPartitions", func() { m.ResumeFetchPartitions(paused) })
}

func (m *groupMember) goBackTo(record *kgo.Record) {
	offset := kgo.EpochOffset{Epoch: record.LeaderEpoch, Offset: record.Offset}
	m.do("SetOffsets", func() {
		m.SetOffsets(map[string]map[int32]kgo.EpochOffset{record.Topic: {record.Partition: offset}})
	})
	m.Lock()
	defer m.Unlock()
	m.next[placeOf(record)] = record.Offset
}

func (m *groupMember) dropAndAdd(d *draw, topic string) {
	m.AllowRebalance()
	m.do("PurgeTopicsFromConsuming", func() { m.PurgeTopicsFromConsuming(topic) })
	m.Lock()
	for partition := range int32(partitions) {
		delete(m.next, place{topic, partition})
	}
	m.Unlock()
	d.sleep(2000)
	m.do("AddConsumeTopics", func() { m.AddConsumeTopics(topic) })
}

func beMember(p protocol) role {
	return func(d *draw) {
		s := connection(d)
		s.fetching()
		s.membership(p, "group-"+instance)
		topics := choose(d, []string{"in"}, []string{"in", "out"})
		if s.flag(0.25, "ConsumeRegex", kgo.ConsumeRegex()) {
			topics = []string{"^(in|out)$"}
		}
		s.add("ConsumeTopics", topics, kgo.ConsumeTopics(topics...))
		if !s.flag(0.5, "DisableAutoCommit", kgo.DisableAutoCommit()) {
			maybe(s, "AutoCommitInterval", kgo.AutoCommitInterval, d.ms(200, 10_000))
			s.flag(0.3, "GreedyAutoCommit", kgo.GreedyAutoCommit())
		}
		isBlocking := s.flag(0.6, "BlockRebalanceOnPoll", kgo.BlockRebalanceOnPoll())
		// A poll waits for a callback if rebalances are blocked, and its timeout would not hold.
		commitsOnRevoke, timeout := !isBlocking && d.chance(0.7), d.timeout()
		c := announce(s, d.lifetime())
		m := newMember(s, c, func(library *kgo.Client) {
			if commitsOnRevoke {
				p := promise{timeout: timeout, declares: []string{other}}
				c.call("CommitUncommittedOffsets", p, library.CommitUncommittedOffsets)
			}
		})
		m.isBlocking = isBlocking
		c.open(s)
		for m.lives() {
			if records := m.pollChecked(d); len(records) > 0 {
				switch step := d.IntN(100); {
				case step < 35:
					m.commit(d, records)
				case step < 42:
					m.pauseBriefly(d, placeOf(records[0]))
				case step < 49 && isBlocking:
					m.goBackTo(records[0])
				case step >= 98:
					m.dropAndAdd(d, records[0].Topic)
				case step >= 96:
					m.do("ForceRebalance", m.ForceRebalance)
				}
			}
			m.AllowRebalance()
			d.sleep(400)
		}
		if d.chance(0.3) {
			m.call("LeaveGroupContext", promise{timeout: d.timeout(), declares: []string{other}}, m.LeaveGroupContext)
		}
		m.close()
	}
}
