-- The services share one server, which keeps the example small. Each uses only its own tables.

-- orders
create table orders (id text primary key, status text, created timestamptz default now());
create table outbox (number serial primary key, event text);

-- seats. A cancelled reservation has no seat.
create table seats (seat int primary key);
create table reservations (id text primary key, seat int);

-- billing
create table invoices (id text primary key, price int, paid int default 0);
create table payments (id text primary key);
