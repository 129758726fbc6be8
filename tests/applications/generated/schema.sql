create table invoices (
  id serial, reference text, amount int, extra int, created timestamptz default now());
create table unique_invoices (id serial, reference text unique, amount int, extra int);
create table orders (reference text primary key, state text default 'new');
create table totals (id serial, account text unique, total int, changed timestamptz);
create table tickets (name text primary key, account text);
create table processed (reference text primary key);
create table outbox (id serial, reference text);
create table leases (reference text primary key, owner text, locked_until timestamptz);
insert into orders select 'order-' || number from generate_series(1000, 1119) as number;
