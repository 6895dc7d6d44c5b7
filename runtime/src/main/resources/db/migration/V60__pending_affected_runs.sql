-- A dismissed entry stays pending, so that its run is still suspended if it is started again.
drop index concurrently if exists affected_run_pending;
create index concurrently affected_run_pending on affected_run (number) where pending;
