-- These tables can be large, so their indexes are built without blocking writes. Such a build cannot run in a
-- transaction, and an interrupted one leaves an invalid index, which is why each is dropped first.
drop index concurrently if exists idempotency_of_run;
create index concurrently idempotency_of_run on idempotency using gin (runs) where runs is not null;

drop index concurrently if exists idempotency_without_runs;
create index concurrently idempotency_without_runs on idempotency (tenant) where runs is null and status is not null;

-- These find the sessions and conversations that are named after a run.
drop index concurrently if exists entity_head_session;
create index concurrently entity_head_session on entity_head
  (split_part(persistence_id, '|', 2), split_part(persistence_id, '|', 4) text_pattern_ops)
  where persistence_id like 'session|%';

drop index concurrently if exists entity_head_conversation;
create index concurrently entity_head_conversation on entity_head
  (split_part(persistence_id, '|', 2), split_part(persistence_id, '|', 3))
  where persistence_id like 'conversation|%';
