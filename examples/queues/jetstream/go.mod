module billing

go 1.27

require github.com/nats-io/nats.go v1.56.0
