// The program as a service that takes its orders over HTTP.
package main

import (
	"encoding/json"
	"log"
	"net/http"
	"time"
)

func takeOrder(response http.ResponseWriter, request *http.Request) {
	var order Order
	if json.NewDecoder(request.Body).Decode(&order) != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}

	orders := []Order{arrived(order, time.Now())}
	switch {
	case choices.Commit == "before":
		time.AfterFunc(workTime, func() { handle(orders) })
	case choices.Errors != "refuse":
		handle(orders)
	case write(orders) != nil:
		response.WriteHeader(http.StatusServiceUnavailable)
	}
}

func serve() { log.Fatal(http.ListenAndServe(":8000", http.HandlerFunc(takeOrder))) }
