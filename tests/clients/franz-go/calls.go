// Prints the events that the rules check: ../README.md.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The library passes on errors of the broker and of the network without listing them. They have
// this type. It does not cover the errors below.
const other = "error"

// The library documents when it returns each of these.
var sentinels = []struct {
	name string
	err  error
}{
	{"DeadlineExceeded", context.DeadlineExceeded},
	{"Canceled", context.Canceled},
	{"ErrAborting", kgo.ErrAborting},
	{"ErrClientClosed", kgo.ErrClientClosed},
	{"ErrMaxBuffered", kgo.ErrMaxBuffered},
	{"ErrRecordRetries", kgo.ErrRecordRetries},
	{"ErrRecordTimeout", kgo.ErrRecordTimeout},
}

// With these the broker says that the client has made a mistake.
var mistakes = []*kerr.Error{
	kerr.CorruptMessage, kerr.InvalidRecord, kerr.InvalidRequest, kerr.OutOfOrderSequenceNumber,
	kerr.UnsupportedVersion,
}

func typesOf(err error) []string {
	if _, is := errors.AsType[*kgo.ErrDataLoss](err); is {
		return []string{"ErrDataLoss"}
	}
	if _, is := errors.AsType[*kgo.ErrGroupSession](err); is {
		return []string{"ErrGroupSession", other}
	}
	// A dial that has timed out also counts as DeadlineExceeded.
	if _, is := errors.AsType[*net.OpError](err); is {
		return []string{"OpError", other}
	}
	for _, each := range sentinels {
		if errors.Is(err, each.err) {
			return []string{each.name}
		}
	}
	if code, is := errors.AsType[*kerr.Error](err); is {
		if slices.Contains(mistakes, code) {
			return []string{code.Message}
		}
		return []string{code.Message, other}
	}
	return []string{other}
}

type event map[string]any

var (
	output             sync.Mutex
	lastID, lastClient atomic.Int64
)

func emit(kind string, members event) {
	rest, err := json.Marshal(members)
	check(err)
	output.Lock()
	defer output.Unlock()
	fmt.Printf("{\"type\":%q,%s\n", kind, rest[1:])
}

// The life of one kgo.Client, from `open` to `close`.
type client struct {
	*kgo.Client
	name      string
	endsAt    time.Time
	hasFailed atomic.Bool
	// The library may call promises for a short time after Close.
	pending sync.WaitGroup
}

var release = sync.OnceValue(func() string {
	if build, is := debug.ReadBuildInfo(); is {
		for _, module := range build.Deps {
			if module.Path == "github.com/twmb/franz-go" {
				return "franz-go " + strings.TrimPrefix(module.Version, "v")
			}
		}
	}
	return "franz-go"
})

// The library's client is made afterwards, because its callbacks need the name.
func announce(s *settings, lifetime time.Duration) *client {
	c := &client{name: fmt.Sprintf("c%d", lastClient.Add(1)), endsAt: time.Now().Add(lifetime)}
	servers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	s.options = append(s.options, kgo.SeedBrokers(servers...), kgo.ClientID(c.name))
	if os.Getenv("FRANZ_GO_DEBUG") != "" {
		prefix := func() string { return c.name + " " }
		s.options = append(s.options, kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelDebug, prefix)))
	}
	emit("open", event{
		"client": c.name, "library": release(), "backoff_ms": s.backoff.Milliseconds(),
		"recovers_ms": s.recovers.Milliseconds(), "settings": s.shown,
	})
	return c
}

func (c *client) open(s *settings) *client {
	var err error
	c.Client, err = kgo.NewClient(s.options...)
	check(err)
	return c
}

func (c *client) lives() bool { return !c.hasFailed.Load() && time.Now().Before(c.endsAt) }

// A client does not go on by itself with a topic that was created again.
func (c *client) note(err error) {
	if errors.Is(err, kerr.UnknownTopicID) {
		c.hasFailed.Store(true)
	}
}

// What the documents promise of a call.
type promise struct {
	timeout  time.Duration // 0: none
	declares []string
	order    string
	progress bool
}

type call struct {
	id     int64
	client *client
}

func (c *client) invoke(function string, p promise) call {
	id := lastID.Add(1)
	members := event{"id": id, "client": c.name, "f": function, "declares": append([]string{}, p.declares...)}
	if p.timeout > 0 {
		members["timeout_ms"] = p.timeout.Milliseconds()
	}
	if p.order != "" {
		members["order"] = c.name + "/" + p.order
	}
	if p.progress {
		members["progress"] = true
	}
	emit("invoke", members)
	return call{id, c}
}

func (k call) end(err error) { k.endWith(err, true) }

func (k call) endWith(err error, hasProgressed bool) {
	id := k.id
	k.client.note(err)
	switch {
	case err != nil:
		emit("fail", event{"id": id, "error": typesOf(err), "text": err.Error()})
	case hasProgressed:
		emit("ok", event{"id": id})
	default:
		emit("ok", event{"id": id, "progress": false})
	}
}

// Calls a function with a context that ends after the promised timeout.
func (c *client) call(function string, p promise, run func(context.Context) error) error {
	limited := ctx
	if p.timeout > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, p.timeout)
		defer cancel()
		p.declares = append([]string{"DeadlineExceeded"}, p.declares...)
	}
	id := c.invoke(function, p)
	err := run(limited)
	id.end(err)
	return err
}

// Calls a function that has no timeout and no error. It must return on a healthy cluster.
func (c *client) do(function string, run func()) {
	id := c.invoke(function, promise{progress: true})
	run()
	id.endWith(nil, false)
}

func (c *client) tell(kind string, partitions map[string][]int32) {
	names := []string{}
	for topic, numbers := range partitions {
		for _, number := range numbers {
			names = append(names, place{topic, number}.String())
		}
	}
	slices.Sort(names)
	emit(kind, event{"client": c.name, "partitions": slices.Compact(names)})
}

func (c *client) expect(holds bool, promise, format string, arguments ...any) {
	if !holds {
		emit("broken", event{"client": c.name, "promise": promise, "text": fmt.Sprintf(format, arguments...)})
	}
}

func (c *client) close() {
	c.do("Close", c.CloseAllowingRebalance)
	id := c.invoke("the callbacks after Close", promise{timeout: 5 * time.Second})
	c.pending.Wait()
	id.end(nil)
	emit("close", event{"client": c.name})
}

type place struct {
	topic     string
	partition int32
}

func placeOf(record *kgo.Record) place { return place{record.Topic, record.Partition} }

func (p place) String() string { return fmt.Sprintf("%s-%d", p.topic, p.partition) }
