-- The expressions are those of the view deletion_record.
drop index concurrently if exists deletion_record_ordinal;
create index concurrently deletion_record_ordinal on event_journal_live
  (cast(split_part(meta_ser_manifest, ' ', 1) as bigint))
  where meta_ser_manifest is not null;

drop index concurrently if exists deletion_record_at;
create index concurrently deletion_record_at on event_journal_live (split_part(persistence_id, '|', 2),
  timezone('UTC', timestamp 'epoch' + cast(split_part(meta_ser_manifest, ' ', 2) as bigint) * interval '1 us'))
  where meta_ser_manifest is not null;

drop index concurrently if exists deletion_record_actor;
create index concurrently deletion_record_actor on event_journal_live (writer)
  where meta_ser_manifest is not null;

-- A starting node lists the master keys in use, and looks for keys that an older one wraps.
drop index concurrently if exists content_key_master;
create index concurrently content_key_master on content_key (master) where wrapped is not null;
