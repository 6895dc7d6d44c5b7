-- Audit entries of administrative changes that the journal may not have yet.
create table audit_outbox (
  id        text primary key,
  -- A JSON array. It is text because jsonb rejects some characters.
  notes     text not null,
  stored_at timestamptz not null default now(),
  -- The row is left to this node until the time is due or the node has ended.
  node      text not null,
  due_at    timestamptz not null
);
