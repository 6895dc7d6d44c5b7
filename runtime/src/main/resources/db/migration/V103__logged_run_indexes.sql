-- The last two indexes find rare values. They have no time, so equal keys are stored only once.
drop index concurrently if exists logged_run_newest;
create index concurrently logged_run_newest on model_call (tenant, run_started_at) where run_started_at is not null;
drop index concurrently if exists logged_run_target;
create index concurrently logged_run_target on model_call ((coalesce(run_target, requested_model)))
  where run_started_at is not null;
drop index concurrently if exists logged_run_status;
create index concurrently logged_run_status on model_call (run_status) where run_status <> 'completed';
