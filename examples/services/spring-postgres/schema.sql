create table invoices (id serial primary key, order_id text unique not null, created timestamptz default now());
