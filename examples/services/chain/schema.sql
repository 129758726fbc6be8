create table ledger (key text primary key, order_id text not null, cents integer not null);
