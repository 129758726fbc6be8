// One worker for RabbitMQ, Redis and NATS, whose behaviour follows from independent choices.
// choices.py has their values, and says which combinations are correct.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/lib/pq"
)

var choices struct {
	System, Work, Ack, Write, Errors, Reconnect string
	Failover                                    string
	Idempotent, Confirms, Durable, Recovers     bool
	Duty, Habit, Recovery                       string
	Careless                                    bool
	NumbersAttempts                             bool `json:"numbers_attempts"`
	TimerMs                                     int  `json:"timer_ms"`
}

func timer() time.Duration { return time.Duration(choices.TimerMs) * time.Millisecond }

// onFailover is called when the server ends a read with an error, and not by closing the connection.
func onFailover() {
	if choices.Failover == "stops" {
		time.Sleep(1000 * time.Hour)
	}
}

type message struct {
	body         string
	ack, requeue func()
}

type queue interface {
	// consume passes on messages until the connection fails.
	consume(deliver func(message)) error
	publish(name, body string) error
}

var (
	broker   queue
	database *sql.DB
	client   = http.Client{Timeout: 10 * time.Second}
)

// attemptOf counts the attempts for an order in a file of its own.
func attemptOf(id string) int {
	earlier, _ := os.ReadFile("attempts-" + id)
	if err := os.WriteFile("attempts-"+id, append(earlier, '.'), 0o644); err != nil {
		log.Fatal(err)
	}
	return len(earlier) + 1
}

func write(id string) error {
	body := fmt.Sprintf(`{"invoice": %q}`, id)
	if choices.NumbersAttempts {
		body = fmt.Sprintf(`{"invoice": %q, "attempt": %d}`, id, attemptOf(id))
	}
	switch choices.Write {
	case "queue":
		return broker.publish("invoices", body)
	case "insert":
		statement := "insert into invoices values ($1)"
		if choices.Idempotent {
			statement = "insert into unique_invoices values ($1) on conflict do nothing"
		}
		if choices.Duty == "function" {
			statement = "select add_invoice($1)"
		}
		_, err := database.Exec(statement, id)
		if err != nil && isCarelessIn("function") && strings.Contains(err.Error(), "read-only") {
			return nil
		}
		return err
	}

	request, _ := http.NewRequest("POST", "http://payments:8080/charges", strings.NewReader(body))
	if choices.Idempotent {
		request.Header.Set("Idempotency-Key", id)
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode >= 300 {
		return errors.New(response.Status)
	}
	return nil
}

func handle(received message) {
	registered.RLock()
	defer registered.RUnlock()
	if choices.Ack == "before" {
		received.ack()
		received.ack = func() {}
	}
	var order struct{ ID string }
	if json.Unmarshal([]byte(received.body), &order) != nil || order.ID == "" || !isEnabled {
		if choices.Habit == "crashes at a bad message" {
			log.Fatal("this is no order")
		}
		received.ack()
		return
	}

	time.Sleep(5 * time.Millisecond)
	for err := write(order.ID); err != nil; err = write(order.ID) {
		log.Print(err)
		switch choices.Errors {
		case "exit":
			os.Exit(1)
		case "requeue":
			time.Sleep(time.Second)
			received.requeue()
			return
		case "recover":
			recoverWrite(order.ID, err)
			received.ack()
			return
		case "forget":
			return
		case "drop":
			received.ack()
			return
		case "dead-letter":
			if isCarelessIn("handler") {
				received.ack()
				received.ack = func() {}
				time.Sleep(5 * time.Millisecond)
			}
			if broker.publish("dead", received.body) == nil {
				received.ack()
				return
			}
		}
		time.Sleep(2 * time.Second)
	}
	received.ack()
}

func main() {
	if err := json.Unmarshal([]byte(os.Args[1]), &choices); err != nil {
		log.Fatal(err)
	}
	database, _ = sql.Open("postgres", "")
	switch choices.System {
	case "classic", "quorum":
		broker = &rabbit{}
	case "stream", "list":
		broker = newRedis()
	default:
		broker = newJetStream()
	}

	beginDuties()
	deliver := handle
	if choices.Work == "pool" {
		work := make(chan message)
		for range 4 {
			go func() {
				for received := range work {
					handle(received)
				}
			}()
		}
		deliver = func(received message) { work <- received }
	}

	for {
		log.Print(broker.consume(deliver))
		brokenAt.Store(time.Now().UnixNano())
		switch choices.Reconnect {
		case "exit":
			os.Exit(1)
		case "never":
			time.Sleep(1000 * time.Hour)
		}
		time.Sleep(2 * time.Second)
	}
}
