-- The owners of runs and sessions. Rows that an earlier version writes have none, and get theirs in the background.
alter table run_view add column owner text, add column owner_team text, add column end_user text;
alter table session_view add column owner text, add column owner_team text, add column end_user text;
