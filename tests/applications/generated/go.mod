module generated

go 1.25.0

require (
	github.com/lib/pq v1.10.9
	github.com/twmb/franz-go v1.22.3
)
