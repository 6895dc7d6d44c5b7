-- The people behind a run that an event, a schedule or a lead's service key started.
alter table run_view add column caused_by jsonb;
alter table action add column caused_by jsonb;

-- The lead who received the secret of a service's key.
alter table api_key add column issued_by text;

-- A schedule runs for the author of its version until another principal adopts it.
alter table schedule add column paused_at timestamptz, add column adopted_by text;
