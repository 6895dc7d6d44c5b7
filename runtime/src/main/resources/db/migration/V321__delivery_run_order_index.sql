drop index concurrently if exists delivery_run_order_idx;
create index concurrently delivery_run_order_idx on delivery (tenant, run, ordinal) where taken_at is null;
