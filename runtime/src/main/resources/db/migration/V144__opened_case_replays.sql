-- Whether the run was opened as a replay of the case. A request that failed leaves a row without it.
alter table suite_case_copy add column opened boolean not null default false;
