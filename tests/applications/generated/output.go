// The ways to write.
package main

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	_ "github.com/lib/pq"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	producer *kgo.Client
	database *sql.DB
	caller   = http.Client{Timeout: 5 * time.Second}
	counted  *Journal // The orders in the totals, or in a join.
)

func openOutput() {
	producer = newClient(brokers(), kgo.RecordDeliveryTimeout(10*time.Second))
	var err error
	database, err = sql.Open("postgres", os.Getenv("DATABASE_URL"))
	check(err)

	counted = &Journal{}
	if choices.Idempotent {
		counted = OpenJournal("counted")
	}
}

// writesWholeBatch reports whether one message has all orders of a batch.
func writesWholeBatch() bool {
	hasMessages := choices.Write == "topic" || choices.Write == "http"
	failsWhole := choices.Errors == "exit" || choices.Errors == "drop" || choices.Errors == "retry"
	return isBatching() && hasMessages && failsWhole && !choices.Idempotent && choices.Cache == "none"
}

func encoded(value any) []byte {
	text, err := json.Marshal(value)
	check(err)
	return text
}

func send(topic, key string, value []byte) error {
	return producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: []byte(key), Value: value}).FirstErr()
}

func post(order Order, body []byte) error {
	request, err := http.NewRequest("POST", "http://payments:8080/charges", bytes.NewReader(body))
	check(err)
	if choices.Write == "put" {
		request.Method, request.URL.Path = "PUT", "/accounts/"+order.Account
	}
	if choices.Idempotent {
		request.Header.Set("Idempotency-Key", order.ID)
	}
	response, err := caller.Do(request)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return statusError(response.StatusCode)
	}
	return nil
}

func statementFor(order Order) (string, []any) {
	switch {
	case choices.Write == "insert" && choices.Idempotent:
		return "insert into unique_invoices (reference, amount, extra) values ($1, $2, $3) " +
			"on conflict do nothing", []any{order.ID, order.Amount, order.Extra}
	case choices.Write == "insert":
		return "insert into invoices (reference, amount, extra) values ($1, $2, $3)",
			[]any{order.ID, order.Amount, order.Extra}
	case choices.Work == "aggregate":
		return "insert into totals (account, total) values ($1, $2) on conflict (account) " +
			"do update set total = totals.total + $2, changed = now()", []any{order.Account, order.Amount}
	case choices.Write == "update":
		return "update orders set state = 'paid' where reference = $1", []any{order.ID}
	case order.Closes:
		return "delete from tickets where name = $1", []any{order.Ticket}
	}
	return "insert into tickets values ($1, $2) on conflict do nothing", []any{order.Ticket, order.Account}
}

func store(order Order) error {
	statement, arguments := statementFor(order)
	if choices.Commit != "transaction" {
		_, err := database.Exec(statement, arguments...)
		return err
	}

	transaction, err := database.Begin()
	if err != nil {
		return err
	}
	defer transaction.Rollback()
	result, err := transaction.Exec("insert into processed values ($1) on conflict do nothing", order.ID)
	if err != nil {
		return err
	}
	if rows, _ := result.RowsAffected(); rows == 0 {
		return nil
	}
	if _, err := transaction.Exec(statement, arguments...); err != nil {
		return err
	}
	return transaction.Commit()
}

func totalAfter(order Order) (total int) {
	counted.Add(order)
	for _, other := range counted.All() {
		if other.Account == order.Account {
			total += other.Amount
		}
	}
	return total
}

func write(orders []Order) error {
	orders = slices.Clone(orders)
	for index := range orders {
		orders[index] = stamped(orders[index])
	}
	order := orders[0]
	if strings.HasPrefix(choices.Habit, "event") {
		return storeWithEvent(order)
	}
	switch choices.Habit {
	case "joins":
		return join(order)
	case "sends again":
		return sendImpatiently(order.Account, encoded(order))
	}
	message := map[string]any{"invoice": order, "at": time.Now().Format(time.RFC3339Nano)}
	if writesWholeBatch() {
		message = map[string]any{"count": len(orders), "invoices": orders}
	} else if choices.Work == "aggregate" && choices.Write == "topic" {
		message = map[string]any{"total": totalAfter(order)}
	}

	switch choices.Write {
	case "topic":
		return send("invoices", order.Account, encoded(message))
	case "http", "put":
		return post(order, encoded(message))
	}
	return store(order)
}
