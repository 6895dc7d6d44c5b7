-- Only the journal row that records its deletion stays of a deleted run, session or conversation (decision 17). That
-- row takes over from entity_head, audit_entry and tombstone. It uses columns that Pekko ignores while meta_ser_id is
-- null, because a new column would keep offline archives from being attached again.
create view deletion_record as
select cast(persistence_id as text) as persistence_id, sequence_number as seq_nr,
  split_part(persistence_id, '|', 2) as tenant,
  cast(writer as text) as actor,
  cast(split_part(meta_ser_manifest, ' ', 1) as bigint) as ordinal,
  timezone('UTC', timestamp 'epoch' + cast(split_part(meta_ser_manifest, ' ', 2) as bigint) * interval '1 us') as at,
  coalesce(encode(meta_payload, 'hex'), '') as digest,
  -- A session that is used again has a row in entity_head again.
  (select true from entity_head h where h.persistence_id = j.persistence_id) is null as is_head
from event_journal_live j where meta_ser_manifest is not null;

-- The leaves of the newest checkpoint's tree.
create view chain_head as
select ordinal, persistence_id, seq_nr, digest, started_by from entity_head
union all
select ordinal, persistence_id, seq_nr, digest, '' from deletion_record where is_head;

-- The number of rows before an entity's latest deletion, or null if it was never deleted.
create function deleted_rows(entity text) returns bigint language sql stable as $$
  select coalesce(
    (select turns from tombstone where persistence_id = entity),
    (select seq_nr - 1 from deletion_record where persistence_id = entity order by seq_nr limit 1))
$$;
