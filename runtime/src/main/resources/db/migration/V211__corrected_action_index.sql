drop index concurrently if exists action_by_correction;
create index concurrently action_by_correction on action (tenant, correction, at, id)
  where correction is not null;
