-- A filter of the call log would otherwise read every call of the tenant when few recent calls match.
drop index concurrently if exists model_call_caller;
create index concurrently model_call_caller on model_call (caller, started_at);
drop index concurrently if exists model_call_model;
create index concurrently model_call_model on model_call (model, started_at);
drop index concurrently if exists model_call_requested;
create index concurrently model_call_requested on model_call (requested_model, started_at)
  where requested_model <> model;
drop index concurrently if exists model_call_failed;
create index concurrently model_call_failed on model_call (tenant, started_at) where status <> 200;
