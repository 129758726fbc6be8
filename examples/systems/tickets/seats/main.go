// Seats reserves a seat for an order, and takes a reservation back.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"

	_ "github.com/lib/pq"
)

var mistake = os.Getenv("MISTAKE")
var errRefused = errors.New("the seat is taken, or the order is cancelled")

type request struct {
	ID   string
	Seat int
}

func offer(tx *sql.Tx, last request) error {
	_, err := tx.Exec("insert into seats select generate_series(1, $1)", last.Seat)
	return err
}

func reserve(tx *sql.Tx, order request) error {
	if mistake != "check-then-act" {
		if _, err := tx.Exec("select from seats where seat = $1 for update", order.Seat); err != nil {
			return err
		}
	}
	var others int
	query := "select count(*) from reservations where seat = $1 or id = $2"
	if err := tx.QueryRow(query, order.Seat, order.ID).Scan(&others); err != nil {
		return err
	}
	if others > 0 {
		return errRefused
	}
	_, err := tx.Exec("insert into reservations values ($1, $2)", order.ID, order.Seat)
	return err
}

func cancel(tx *sql.Tx, order request) error {
	// The row stays, so that a reservation which is still on its way is refused.
	statement := "insert into reservations values ($1) on conflict (id) do update set seat = null"
	if mistake == "early-cancel" {
		statement = "delete from reservations where id = $1"
	}
	_, err := tx.Exec(statement, order.ID)
	return err
}

func inTransaction(db *sql.DB, r *http.Request, step func(*sql.Tx, request) error) error {
	var body request
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		return err
	}
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := step(tx, body); err != nil {
		return err
	}
	return tx.Commit()
}

func main() {
	db, err := sql.Open("postgres", "postgresql://shop@db/shop?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	handle := func(route string, step func(*sql.Tx, request) error) {
		http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
			if err := inTransaction(db, r, step); errors.Is(err, errRefused) {
				w.WriteHeader(http.StatusConflict)
			} else if err != nil {
				log.Print("error: ", err)
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
	}
	handle("POST /seats", offer)
	handle("POST /reserve", reserve)
	handle("POST /cancel", cancel)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
