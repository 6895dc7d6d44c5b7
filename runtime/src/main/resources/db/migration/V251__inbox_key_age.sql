drop index concurrently if exists inbox_key_lookup;
create index concurrently inbox_key_lookup on inbox_key (key, shape, tenant, received_at);
