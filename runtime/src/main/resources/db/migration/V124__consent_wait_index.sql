-- An interrupted build leaves an invalid index, which is why it is dropped first.
drop index concurrently if exists run_view_awaits_consent_idx;
create index concurrently run_view_awaits_consent_idx on run_view (tenant)
  where jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "connection ")');
