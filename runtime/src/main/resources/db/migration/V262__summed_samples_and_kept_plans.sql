-- A sample with several calls holds the sum of their times and costs. All of them have succeeded.
alter table call_sample add column calls integer not null default 1;

-- Every poll calls this function, and planning its query costs more than executing it.
alter function view_backlog set plan_cache_mode = force_generic_plan set enable_sort = off;
