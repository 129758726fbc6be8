// Runs a workload of ../README.md with franz-go: WORKLOAD [SEED], or `list`.
package main

import (
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

// A call of a role opens a client, uses it and closes it.
type role func(*draw)

var workloads = map[string][]role{
	"producing":      {produce, produce, readBack},
	"transacting":    {feed("in"), transact, transact, readBack},
	"classic-group":  {feed("in", "out"), beMember(classicProtocol), beMember(classicProtocol)},
	"consumer-group": {feed("in", "out"), beMember(consumerProtocol), beMember(consumerProtocol)},
	"sharing":        {feed("in"), share, share},
	"administering":  {administer, administer},
}

var copiers = map[string]func(){"idempotent": idempotent, "transactional": transactional, "group": group}

func main() {
	names := slices.Sorted(maps.Keys(workloads))
	arguments := os.Args[1:]
	switch {
	case len(arguments) == 1 && arguments[0] == "list":
		fmt.Println(strings.Join(names, "\n"))
	case len(arguments) == 1 && copiers[arguments[0]] != nil:
		copiers[arguments[0]]()
	case len(arguments) == 2 && workloads[arguments[0]] != nil:
		seed, err := strconv.ParseUint(arguments[1], 10, 64)
		check(err)
		firstIDs()
		for slot, play := range workloads[arguments[0]] {
			go repeat(play, newDraw(seed, slot))
		}
		select {}
	default:
		log.Fatalf("expected `list`, or WORKLOAD SEED with one of %s", strings.Join(names, ", "))
	}
}

func repeat(play role, d *draw) {
	for {
		play(d)
		d.sleep(1000)
	}
}
