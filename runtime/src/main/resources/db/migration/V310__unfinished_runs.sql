-- A problem holds its unfinished runs. Nodes of release 0.6 leave the defaults, which count a run as unfinished.
alter table problem_occurrence
  add column top_run      text,                                 -- the topmost run that awaits this one; null: the run itself
  add column is_finished  boolean     not null default false,   -- that run can never need a repair again
  add column dismissed_at timestamptz not null default 'epoch'; -- a later failure ends the dismissal
