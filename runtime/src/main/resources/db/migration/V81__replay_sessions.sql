-- The replay to which a session belongs. It is null or empty for a real session.
alter table session_view add column replay text;
