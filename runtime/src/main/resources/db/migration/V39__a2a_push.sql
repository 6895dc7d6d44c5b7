-- Who is to hear of an A2A task's states.
create table a2a_push (
  tenant   text not null,
  task     text not null,
  id       text not null,
  push     text not null,
  -- what the receiver has taken last: the run's end, or the questions that were open
  told     text not null default '',
  attempts integer not null default 0,
  due_at   timestamptz not null default now(),
  done     boolean not null default false,
  primary key (tenant, task, id)
);
create index a2a_push_due_idx on a2a_push (done, due_at);
