-- The owner of a call or a thread is its caller, the team that pays, and an end user. The team is null if it follows
-- from the caller, as that of a service does, so the rows of earlier versions need no change.
alter table model_thread add column team text, add column end_user text;
alter table model_call add column team text, add column end_user text;
alter table model_usage add column team text, add column end_user text;
alter table model_thread_usage add column team text, add column end_user text;
