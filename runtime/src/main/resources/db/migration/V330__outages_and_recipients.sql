-- An outage is one problem for all subjects of a team. Nodes of release 0.6 leave the defaults.
alter table problem
  add column other_subjects text[] not null default '{}',
  add column recipients     jsonb; -- those of the latest notice, each with the key of its notifications
alter table problem_occurrence
  add column other_subject text    not null default '',    -- empty: the problem's own subject
  add column is_given_up   boolean not null default false; -- a person has dismissed the run, and not only resolved the problem
