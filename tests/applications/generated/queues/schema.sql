create table invoices (order_id text);
create table unique_invoices (order_id text primary key);
