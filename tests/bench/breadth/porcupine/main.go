// Checks a file of gets and puts with Porcupine, as the peer of `faultline check`.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

type fields struct{ Op, Key, Value string }

var store = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(fields).Key
			byKey[key] = append(byKey[key], operation)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		if asked := input.(fields); asked.Op == "put" {
			return true, asked.Value
		}
		return output.(fields).Value == state, state
	},
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: porcupine FILE")
	}
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}

	var history []porcupine.Operation
	for lines := json.NewDecoder(bufio.NewReader(file)); lines.More(); {
		var line struct {
			ClientId      int
			Input, Output fields
			Call, Return  int64
		}
		if err := lines.Decode(&line); err != nil {
			log.Fatal(err)
		}
		history = append(history, porcupine.Operation{
			ClientId: line.ClientId, Input: line.Input, Call: line.Call,
			Output: line.Output, Return: line.Return,
		})
	}
	fmt.Println("linearizable:", porcupine.CheckOperations(store, history))
}
