-- What reviews remember from one run to the next. The subject is a digest. The record becomes null when one of the
-- runs that wrote it is erased or deleted, and the row stays, so that an open request is not forgotten.
create table review_record (
  tenant text not null,
  subject text not null,
  record json,
  runs text[] not null,
  primary key (tenant, subject)
);
create index review_record_runs_idx on review_record using gin (runs) with (fastupdate = off);
