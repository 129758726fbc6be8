module seats

go 1.22

require github.com/lib/pq v1.10.9
