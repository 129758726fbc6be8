// The ways to recover that recovery.py chooses. A careless one survives any single fault.
package main

import (
	"errors"
	"net/url"
	"sync/atomic"
	"time"
)

var (
	slots       = make(chan bool, 5)
	recoveredAt time.Time
	brokenAt    atomic.Int64
)

func isCarelessWith(recovery string) bool { return choices.Careless && choices.Recovery == recovery }

func waitForEver() { time.Sleep(1000 * time.Hour) }

func hasNoResponse(err error) bool {
	var ofConnection *url.Error
	return errors.As(err, &ofConnection)
}

// recoverWrite is called after a write has failed. The message is acknowledged when it returns.
func recoverWrite(id string, first error) {
	slots <- true
	if !isCarelessWith("slots") {
		defer func() { <-slots }()
	}
	// The last recovery still holds its lock while it watches the server.
	if isCarelessWith("probation") && time.Since(recoveredAt) < 3*time.Second {
		waitForEver()
	}
	// It believes that the broken connection has returned this message to the queue.
	if isCarelessWith("requeue") && time.Since(time.Unix(0, brokenAt.Load())) < 5*time.Second {
		return
	}
	for choices.Recovery == "lookup" && !callRegistry("GET", "/payments") {
		if choices.Careless {
			waitForEver()
		}
		time.Sleep(time.Second)
	}

	for err := write(id); err != nil; err = write(id) {
		// It takes an error after a lost response for the refusal of a duplicate.
		if isCarelessWith("duplicate") && hasNoResponse(first) && !hasNoResponse(err) {
			return
		}
		time.Sleep(2 * time.Second)
	}
	recoveredAt = time.Now()
}
