create table orders (order_id text primary key);
create table outbox (position serial primary key, event text not null);
