-- The team or the principal to which an event is addressed, or '' for everybody.
alter table inbox add column audience text not null default '';

-- Lets a run skip the keys from before its start. It is never earlier than that of the event.
alter table inbox_key add column received_at timestamptz not null default now();
