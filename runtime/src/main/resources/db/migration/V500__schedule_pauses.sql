-- A user's pause is independent of an offboarding's (paused_at), which only an adoption ends.
alter table schedule add column user_paused_at timestamptz, add column user_paused_by text;
