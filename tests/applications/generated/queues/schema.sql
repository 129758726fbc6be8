create table invoices (order_id text);
create table unique_invoices (order_id text primary key);
create function add_invoice(id text) returns void language sql
  as 'insert into unique_invoices values (id) on conflict do nothing';
