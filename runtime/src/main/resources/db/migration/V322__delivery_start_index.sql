drop index concurrently if exists delivery_start_idx;
create index concurrently delivery_start_idx on delivery (tenant, run) where kind = 'start';
