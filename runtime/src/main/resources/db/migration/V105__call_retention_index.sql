-- Retention drops a chain when no call refers to it. Equal keys are stored once, so a call adds about 7 bytes.
drop index concurrently if exists model_call_chain;
create index concurrently model_call_chain on model_call (log_chain) where log_chain is not null;
