module generated

go 1.27

require (
	github.com/lib/pq v1.12.3
	github.com/twmb/franz-go v1.22.6
)
