-- A request that was made before its client received an outcome is no deliberate repetition.
alter table action add column told_at timestamptz;
