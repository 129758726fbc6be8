// Uses the admin client, with several requests under way.

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

func errorOf[T any](_ T, err error) error { return err }

// The topic and the group may exist or not.
func requests(d *draw, admin *kadm.Client) map[string]func(context.Context) error {
	topic, group := fmt.Sprint("scratch-", d.IntN(3)), fmt.Sprint("scratch-", d.IntN(3))
	count, replicas := 1+d.IntN(2), int16(1+d.IntN(3))
	var starts kadm.Offsets
	for partition := range 1 + d.Int32N(partitions) {
		starts.AddOffset("in", partition, 0, -1)
	}
	retention := []kadm.AlterConfig{{Name: "retention.ms", Value: new("3600000")}}
	type limit = context.Context
	return map[string]func(limit) error{
		"CreateTopics":          func(l limit) error { return errorOf(admin.CreateTopics(l, int32(count), replicas, nil, topic)) },
		"DeleteTopics":          func(l limit) error { return errorOf(admin.DeleteTopics(l, topic)) },
		"UpdatePartitions":      func(l limit) error { return errorOf(admin.UpdatePartitions(l, count+2, topic)) },
		"Metadata":              func(l limit) error { return errorOf(admin.Metadata(l)) },
		"DescribeTopicConfigs":  func(l limit) error { return errorOf(admin.DescribeTopicConfigs(l, topic, "in")) },
		"DescribeBrokerConfigs": func(l limit) error { return errorOf(admin.DescribeBrokerConfigs(l, 1)) },
		"AlterTopicConfigs":     func(l limit) error { return errorOf(admin.AlterTopicConfigs(l, retention, topic)) },
		"ListEndOffsets":        func(l limit) error { return errorOf(admin.ListEndOffsets(l, "in", "out")) },
		"ListOffsetsAfterMilli": func(l limit) error { return errorOf(admin.ListOffsetsAfterMilli(l, 1, topic, "in")) },
		"DeleteRecords":         func(l limit) error { return errorOf(admin.DeleteRecords(l, starts)) },
		"ElectLeaders": func(l limit) error {
			return errorOf(admin.ElectLeaders(l, kadm.ElectPreferredReplica, starts.TopicsSet()))
		},
		"DescribeAllLogDirs": func(l limit) error { return errorOf(admin.DescribeAllLogDirs(l, nil)) },
		"DescribeProducers":  func(l limit) error { return errorOf(admin.DescribeProducers(l, starts.TopicsSet())) },
		"ListTransactions":   func(l limit) error { return errorOf(admin.ListTransactions(l, nil, nil)) },
		"ListGroups":         func(l limit) error { return errorOf(admin.ListGroups(l)) },
		"DescribeGroups":     func(l limit) error { return errorOf(admin.DescribeGroups(l, group, "absent")) },
		"DeleteGroups":       func(l limit) error { return errorOf(admin.DeleteGroups(l, group, "absent")) },
		"FetchOffsets":       func(l limit) error { return errorOf(admin.FetchOffsets(l, group)) },
		"CommitOffsets":      func(l limit) error { return errorOf(admin.CommitOffsets(l, group, starts)) },
		"Lag":                func(l limit) error { return errorOf(admin.Lag(l, group)) },
	}
}

func administer(d *draw) {
	s := connection(d)
	c := announce(s, d.lifetime()).open(s)
	admin := kadm.NewClient(c.Client)
	room := make(chan struct{}, 1+d.IntN(4))
	for c.lives() {
		all := requests(d, admin)
		function := choose(d, slices.Sorted(maps.Keys(all))...)
		p := promise{timeout: d.timeout(), declares: []string{other, "ErrClientClosed"}}
		// These succeed on a healthy cluster, whatever the others have done.
		p.progress = p.timeout >= time.Second && (function == "Metadata" || function == "ListEndOffsets")
		room <- struct{}{}
		c.pending.Go(func() {
			c.call(function, p, all[function])
			<-room
		})
		d.sleep(500)
	}
	c.close()
}
