-- Failures are rare, so listing them would otherwise read the whole log. A successful call adds nothing to this index.
drop index concurrently if exists model_call_failed;
create index concurrently model_call_failed on model_call (tenant, started_at) where status <> 200;
