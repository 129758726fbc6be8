create table accounts (service int, account int, balance int, primary key (service, account));
insert into accounts select 0, generate_series(1, 4), 1000;
insert into accounts select service, generate_series(1, 4), 0 from generate_series(1, 2) service;
create table inbox (service int, id text, primary key (service, id));
create table outbox (number serial primary key, service int, transfer text);
