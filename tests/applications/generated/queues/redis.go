package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime"
	"time"

	"github.com/redis/go-redis/v9"
)

var background = context.Background()

type redisQueue struct {
	*redis.Client
	recoverAt time.Time
	position  string
}

func newRedis() queue {
	options, _ := redis.ParseURL(os.Getenv("REDIS_URL"))
	return &redisQueue{Client: redis.NewClient(options), position: "0"}
}

func (r *redisQueue) publish(name, body string) error {
	if choices.Idempotent {
		const once = "if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[1], ARGV[1]) end return 1"
		return r.Eval(background, once, []string{name, "pushed"}, body).Err()
	}
	if choices.Habit == "pushes in the background" {
		go r.RPush(background, name, body)
		runtime.Gosched() // The push leaves before the ack, but has no reply yet.
		return nil
	}
	err := r.RPush(background, name, body).Err()
	if choices.Failover == "ignores" && redis.HasErrorPrefix(err, "OOM") {
		return nil
	}
	return err
}

func (r *redisQueue) consume(deliver func(message)) error {
	read := r.readList
	if choices.System == "stream" {
		r.XGroupCreateMkStream(background, "orders", "billing", "0")
		read = r.readStream
	}
	switch choices.Habit {
	case "starts at the end":
		r.XGroupSetID(background, "orders", "billing", "$")
	case "empties its queue":
		r.XTrimMaxLen(background, "orders", 0)
	case "has no group":
		read = r.readWithoutGroup
	}
	for {
		for choices.Duty == "wake-up" && time.Now().Before(r.recoverAt) {
			if count, err := r.LLen(background, "orders").Result(); count > 0 || err != nil {
				break
			}
			r.awaitWakeUp()
		}
		recovers := choices.Recovers && time.Now().After(r.recoverAt)
		if recovers {
			r.recoverAt = time.Now().Add(timer())
		}
		if err := read(deliver, recovers); err != nil && !errors.Is(err, redis.Nil) {
			if redis.HasErrorPrefix(err, "UNBLOCKED") {
				onFailover()
			}
			return err
		}
	}
}

func (r *redisQueue) readStream(deliver func(message), recovers bool) (err error) {
	var entries []redis.XMessage
	if recovers {
		entries, _, err = r.XAutoClaim(background, &redis.XAutoClaimArgs{Stream: "orders", Group: "billing",
			Consumer: "worker", MinIdle: timer(), Start: "0", Count: 1000}).Result()
	} else {
		var streams []redis.XStream
		streams, err = r.XReadGroup(background, &redis.XReadGroupArgs{Streams: []string{"orders", ">"},
			Group: "billing", Consumer: "worker", Count: 8, Block: 10 * time.Second,
			NoAck: choices.Ack == "none"}).Result()
		if err == nil {
			entries = streams[0].Messages
		}
	}

	for _, entry := range entries {
		body, _ := json.Marshal(entry.Values)
		ack := func() { r.XAck(background, "orders", "billing", entry.ID) }
		if choices.Ack == "none" {
			ack = func() {}
		}
		deliver(message{string(body), ack, func() {}})
	}
	return err
}

// readWithoutGroup deletes an entry in place of an ack.
func (r *redisQueue) readWithoutGroup(deliver func(message), _ bool) error {
	streams, err := r.XRead(background, &redis.XReadArgs{Streams: []string{"orders", r.position},
		Count: 1, Block: 10 * time.Second}).Result()
	if err == nil {
		entry := streams[0].Messages[0]
		r.position = entry.ID
		body, _ := json.Marshal(entry.Values)
		deliver(message{string(body), func() { r.XDel(background, "orders", entry.ID) }, func() {}})
	}
	return err
}

func (r *redisQueue) readList(deliver func(message), recovers bool) error {
	if choices.Ack == "none" {
		popped, err := r.BLPop(background, 10*time.Second, "orders").Result()
		if err == nil {
			deliver(message{popped[1], func() {}, func() {}})
		}
		return err
	}

	for recovers && r.LMove(background, "processing", "orders", "RIGHT", "LEFT").Err() == nil {
	}
	body, err := r.BLMove(background, "orders", "processing", "LEFT", "RIGHT", 10*time.Second).Result()
	if err == nil {
		deliver(message{body, func() { r.LRem(background, "processing", 1, body) }, func() {}})
	}
	return err
}
