// Knows whether `in` and `out` are still the topics that the process began with. A run may delete a
// topic and create it again, and then no promise about its offsets holds.

package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func presentIDs() string {
	for {
		library, err := kgo.NewClient(options(kgo.ClientID("topic-ids"))...)
		check(err)
		limited, cancel := context.WithTimeout(ctx, 2*time.Second)
		topics, err := kadm.NewClient(library).ListTopics(limited, "in", "out")
		cancel()
		library.Close()
		if err == nil && topics.Has("in") && topics.Has("out") && topics.Error() == nil {
			return fmt.Sprintf("%.6s.%.6s", topics["in"].ID, topics["out"].ID)
		}
		time.Sleep(500 * time.Millisecond)
	}
}

var (
	firstIDs = sync.OnceValue(presentIDs)
	doubted  sync.Map
)

func (c *client) expectOfLog(holds bool, promise, format string, arguments ...any) {
	if holds {
		return
	}
	if _, isKnown := doubted.LoadOrStore(promise, true); !isKnown {
		go func() { c.expect(presentIDs() != firstIDs(), promise, format, arguments...) }()
	}
}
