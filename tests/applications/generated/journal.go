// Journal is a set of orders. If it has a file, it survives a restart.
package main

import (
	"encoding/json"
	"os"
	"slices"
	"sync"
)

type Journal struct {
	mutex  sync.Mutex
	file   *os.File
	orders []Order
	saving string // The file is "rewritten" or "renamed" for each order. Otherwise it grows.
}

func OpenJournal(name string) *Journal {
	file, err := os.OpenFile(name+".jsonl", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	journal := &Journal{file: file}
	for decoder := json.NewDecoder(file); decoder.More(); {
		var order Order
		check(decoder.Decode(&order))
		journal.orders = append(journal.orders, order)
	}
	return journal
}

func (j *Journal) All() []Order {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.orders
}

func (j *Journal) Has(id string) bool {
	return slices.ContainsFunc(j.All(), func(order Order) bool { return order.ID == id })
}

// Add reports whether the order is new.
func (j *Journal) Add(order Order) bool {
	if j.Has(order.ID) {
		return false
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.orders = append(j.orders, order)
	if j.saving != "" {
		j.saveAll()
	} else if j.file != nil {
		check(json.NewEncoder(j.file).Encode(order))
	}
	return true
}

func (j *Journal) saveAll() {
	var text []byte
	for _, order := range j.orders {
		text = append(text, encoded(order)...)
	}
	if j.saving == "rewritten" {
		check(os.WriteFile(j.file.Name(), text, 0o644))
		return
	}
	check(os.WriteFile("next", text, 0o644))
	check(os.Rename("next", j.file.Name()))
}
