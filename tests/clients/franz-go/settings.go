// Draws options from the ranges that the library accepts. Times are capped to fit into a run, and
// intervals have a floor that keeps it cheap.

package main

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	partitions = 3
	forever    = 24 * time.Hour
)

var instance = cmp.Or(os.Getenv("INSTANCE"), "only")

// The choices of one goroutine.
type draw struct {
	*rand.Rand
	seed uint64
	name string
}

func newDraw(seed uint64, slot int) *draw {
	return (&draw{seed: seed}).lasting(fmt.Sprintf("%s-%d", instance, slot))
}

// Gives the same choices to each goroutine, and after each restart.
func (d *draw) lasting(name string) *draw {
	hash := fnv.New64a()
	fmt.Fprint(hash, d.seed, name)
	return &draw{rand.New(rand.NewPCG(d.seed, hash.Sum64())), d.seed, name}
}

func (d *draw) chance(probability float64) bool { return d.Float64() < probability }

func choose[T any](d *draw, values ...T) T { return values[d.IntN(len(values))] }

// Each order of magnitude is equally likely, and so is each end.
func (d *draw) within(low, high int) int {
	if d.chance(0.2) {
		return choose(d, low, high)
	}
	from, to := math.Log1p(float64(low)), math.Log1p(float64(high))
	return min(max(int(math.Round(math.Expm1(from+d.Float64()*(to-from)))), low), high)
}

func (d *draw) ms(low, high int) time.Duration {
	return time.Duration(d.within(low, high)) * time.Millisecond
}

func (d *draw) sleep(mostMs int) {
	time.Sleep(time.Duration(mostMs/10+d.IntN(mostMs*9/10)) * time.Millisecond)
}

// A client that stays shows whether it recovers.
func (d *draw) lifetime() time.Duration {
	if d.chance(0.2) {
		return forever
	}
	return time.Duration(choose(d, 0.2, 5, 20, 40) * d.Float64() * float64(time.Second))
}

func (d *draw) timeout() time.Duration {
	if d.chance(0.25) {
		return d.ms(1, 1000)
	}
	return d.ms(1000, 10_000)
}

type settings struct {
	d                 *draw
	options           []kgo.Opt
	shown             map[string]string
	backoff, recovers time.Duration
}

func (s *settings) add(name string, shown any, option kgo.Opt) {
	s.options = append(s.options, option)
	s.shown[name] = fmt.Sprint(shown)
}

func set[T any, O kgo.Opt](s *settings, name string, option func(T) O, value T) T {
	s.add(name, value, option(value))
	return value
}

// Mostly leaves the default, and returns whether it did not.
func maybe[T any, O kgo.Opt](s *settings, name string, option func(T) O, value T) bool {
	is := s.d.chance(0.4)
	if is {
		set(s, name, option, value)
	}
	return is
}

func (s *settings) flag(probability float64, name string, option kgo.Opt) bool {
	is := s.d.chance(probability)
	if is {
		s.add(name, true, option)
	}
	return is
}

func connection(d *draw) *settings {
	s := &settings{d: d, shown: map[string]string{}}
	// The default starts at 250 ms with a jitter of a fifth, and ends at 5 s.
	backoff, longest := 200*time.Millisecond, 5*time.Second
	if d.chance(0.5) {
		longest = d.ms(20, 2000)
		backoff = longest
		s.add("RetryBackoffFn", longest, kgo.RetryBackoffFn(func(int) time.Duration { return longest }))
	}
	overhead := set(s, "RequestTimeoutOverhead", kgo.RequestTimeoutOverhead, d.ms(1000, 10_000))
	dial := set(s, "DialTimeout", kgo.DialTimeout, d.ms(1000, 10_000))
	retries := set(s, "RetryTimeout", kgo.RetryTimeout, d.ms(100, 15_000))
	minAge := set(s, "MetadataMinAge", kgo.MetadataMinAge, d.ms(50, 5000))
	maxAge := set(s, "MetadataMaxAge", kgo.MetadataMaxAge, d.ms(5000, 30_000))
	maybe(s, "ConnIdleTimeout", kgo.ConnIdleTimeout, d.ms(500, 60_000))
	maybe(s, "RequestRetries", kgo.RequestRetries, d.within(0, 100))
	s.flag(0.5, "AlwaysRetryEOF", kgo.AlwaysRetryEOF())
	s.flag(0.3, "DisableClientMetrics", kgo.DisableClientMetrics())
	s.backoff = min(backoff, minAge)
	s.recovers = overhead + dial + retries + longest + minAge + maxAge
	return s
}

func (s *settings) batching() {
	d := s.d
	s.recovers += set(s, "ProduceRequestTimeout", kgo.ProduceRequestTimeout, d.ms(100, 10_000))
	maybe(s, "ProducerLinger", kgo.ProducerLinger, d.ms(0, 1000))
	maybe(s, "ProducerBatchMaxBytes", kgo.ProducerBatchMaxBytes, int32(d.within(1024, 1_000_000)))
	maybe(s, "RecordRetries", kgo.RecordRetries, d.within(0, 100))
	maybe(s, "RecordDeliveryTimeout", kgo.RecordDeliveryTimeout, d.ms(2000, 30_000))
	maybe(s, "UnknownTopicRetries", kgo.UnknownTopicRetries, choose(d, -1, 0, 1, 10))
	codecs := []kgo.CompressionCodec{
		kgo.NoCompression(), kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(),
		kgo.ZstdCompression(),
	}
	codec := choose(d, codecs...)
	s.add("ProducerBatchCompression", codec, kgo.ProducerBatchCompression(codec))
	s.flag(0.2, "StreamingCompression", kgo.StreamingCompression())
}

func (s *settings) fetching() {
	d := s.d
	s.recovers += set(s, "FetchMaxWait", kgo.FetchMaxWait, d.ms(100, 5000))
	// With 0 the broker responds at once, and the client fetches without a pause.
	maybe(s, "FetchMinBytes", kgo.FetchMinBytes, int32(d.within(1, 100_000)))
	maybe(s, "FetchMaxBytes", kgo.FetchMaxBytes, int32(d.within(1, 50<<20)))
	maybe(s, "FetchMaxPartitionBytes", kgo.FetchMaxPartitionBytes, int32(d.within(1, 1<<20)))
	maybe(s, "MaxConcurrentFetches", kgo.MaxConcurrentFetches, d.within(0, 3))
	s.flag(0.2, "DisableFetchSessions", kgo.DisableFetchSessions())
	s.flag(0.2, "KeepRetryableFetchErrors", kgo.KeepRetryableFetchErrors())
}

type protocol int

const (
	classicProtocol protocol = iota
	consumerProtocol
)

// The broker sets the session of KIP-848 and of share groups, and this is its default.
const brokersSession = 45 * time.Second

// The group belongs to this instance, so each of its two members gets a partition.
func (s *settings) membership(p protocol, group string) {
	d := s.d
	set(s, "ConsumerGroup", kgo.ConsumerGroup, group)
	session := set(s, "SessionTimeout", kgo.SessionTimeout, d.ms(6000, 15_000))
	s.backoff = min(s.backoff, set(s, "HeartbeatInterval", kgo.HeartbeatInterval, d.ms(200, 2000)))
	const longestRebalanceMs = 30_000
	set(s, "RebalanceTimeout", kgo.RebalanceTimeout, d.ms(5000, longestRebalanceMs))
	if d.lasting("static " + d.name).chance(0.3) {
		set(s, "InstanceID", kgo.InstanceID, d.name)
	}
	balancer := choose(d.lasting("balancer"), kgo.RangeBalancer(), kgo.RoundRobinBalancer(),
		kgo.StickyBalancer(), kgo.CooperativeStickyBalancer(), kgo.CooperativeStickyBalancer())
	if p == consumerProtocol {
		session = brokersSession
		balancer = choose(d, kgo.RangeBalancer(), kgo.StickyBalancer(), kgo.CooperativeStickyBalancer())
		s.flag(1, "ServerSideBalancer", kgo.ServerSideBalancer())
	}
	s.add("Balancers", balancer.ProtocolName(), kgo.Balancers(balancer))
	// A lost member's session ends, and a rebalance waits for the slowest of the others.
	s.recovers += 2*session + longestRebalanceMs*time.Millisecond
}
