// The members that a program adds to its output, beside what its input has.
package main

import (
	"bytes"
	"os"
	"strings"
	"time"
)

var ranked *Journal // The orders that have a rank.

// withRank numbers the orders of an account. Only a journal with a file survives a restart.
func withRank(order Order) Order {
	ranked.Add(order)
	for _, other := range ranked.All() {
		if other.Account == order.Account {
			order.Extra++
		}
		if other.ID == order.ID {
			break
		}
	}
	return order
}

// attemptOf counts the attempts for an order in a file.
func attemptOf(order Order) int {
	file, err := os.OpenFile("attempts", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	defer file.Close()
	_, err = file.WriteString(order.ID + "\n")
	check(err)
	all, err := os.ReadFile("attempts")
	check(err)
	return bytes.Count(all, []byte(order.ID+"\n"))
}

// arrived is called once for each delivery of an order.
func arrived(order Order, sent time.Time) Order {
	order.sent = sent
	if strings.HasPrefix(choices.Extra, "rank") {
		return withRank(order)
	}
	return order
}

// stamped is called before each attempt to write an order.
func stamped(order Order) Order {
	switch choices.Extra {
	case "attempt":
		order.Extra = attemptOf(order)
	case "age":
		order.Extra = 1 + int(time.Since(order.sent).Seconds())
	}
	return order
}
