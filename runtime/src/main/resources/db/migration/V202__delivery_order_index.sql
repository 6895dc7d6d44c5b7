drop index concurrently if exists delivery_order_idx;
create index concurrently delivery_order_idx on delivery (tenant, run, target, ordinal) where taken_at is null;
