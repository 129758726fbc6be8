// The requests that move no record. A careless worker mishandles the failure of one.
package main

import (
	"errors"
	"log"
	"net/http"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	isEnabled  = true
	registered sync.RWMutex // A heartbeat that has given up holds it for ever.
)

func isCarelessIn(duty string) bool { return choices.Careless && choices.Duty == duty }

func callRegistry(method, path string) bool {
	request, _ := http.NewRequest(method, "http://registry:8081"+path, nil)
	request.Close = true
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode < 300
}

func beginDuties() {
	switch choices.Duty {
	case "settings":
		if isEnabled = callRegistry("GET", "/settings"); !isEnabled && !choices.Careless {
			log.Fatal("no settings")
		}
	case "heartbeat":
		go func() {
			for range time.Tick(15 * time.Second) {
				if !callRegistry("PUT", "/alive") && choices.Careless {
					registered.Lock()
				}
			}
		}()
	}
}

// awaitWakeUp blocks on a key that is no input, as the workers of script-based queues do.
func (r *redisQueue) awaitWakeUp() {
	for range 10 {
		if err := r.BZPopMin(background, time.Second, "wake-up").Err(); errors.Is(err, redis.Nil) {
			return
		}
		time.Sleep(4 * time.Second)
	}
	if choices.Careless {
		time.Sleep(1000 * time.Hour)
	}
}
