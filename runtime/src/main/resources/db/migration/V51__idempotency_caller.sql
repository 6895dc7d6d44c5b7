-- The principal that claimed an Idempotency-Key. Nodes of earlier versions do not record it.
alter table idempotency add column caller text;
