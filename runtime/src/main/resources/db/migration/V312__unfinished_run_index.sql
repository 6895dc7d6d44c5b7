drop index concurrently if exists problem_occurrence_unfinished;
create index concurrently problem_occurrence_unfinished on problem_occurrence (problem)
  where viewed_run is not null and namespace <> 'signalbox' and not is_finished and dismissed_at < at;
