drop index concurrently if exists inbox_order_idx;
create index concurrently inbox_order_idx on inbox (tenant, ordinal);
