create table invoices (order_id text primary key, cents integer not null);
