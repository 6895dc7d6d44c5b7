-- The pseudonyms of a thread. The values are not stored. The rows are deleted with their thread.
create table thread_pseudonym (
  thread    uuid  not null,
  digest    bytea not null, -- of the value; an HMAC with the thread's key, if it has one
  kind      text  not null,
  pseudonym text  not null,
  primary key (thread, digest, kind)
);
