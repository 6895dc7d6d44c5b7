-- An interrupted build leaves an invalid index, which is why it is dropped first.
drop index concurrently if exists action_by_answer;
create index concurrently action_by_answer on action (tenant, answer_run) where answer_run <> request;
