-- The model calls whose replies wait for a decision on a local tool call, or for their client to come back for them.
create table held_reply (
  tenant   text        not null,
  run      text        not null,
  call     bigint      not null, -- the call's number in a job, or 0
  request  text,                 -- a digest of the caller and the request, if the same request joins this call
  response text,                 -- the id of the reply's row in model_call, if it is known
  waiter   text        not null, -- the HTTP exchange that began to wait last
  held_at  timestamptz not null,
  primary key (tenant, run, call)
);
create index held_reply_request on held_reply (tenant, request) where request is not null;
create index held_reply_age on held_reply (held_at);

-- Set once a reply that was held or rewritten has been handed out: the call's number in its job, or 0.
alter table model_call add column delivered_call bigint;
-- True once a client has had the calls that a held reply was allowed to make.
alter table model_call add column approval_used boolean;
