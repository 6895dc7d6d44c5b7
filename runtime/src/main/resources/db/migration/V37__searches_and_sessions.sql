-- Searches for runs that people keep for themselves, and the conversations of each agent.

create table saved_search (
  tenant    text  not null,
  principal text  not null,
  id        text  not null,
  title     text  not null,
  query     jsonb not null,
  primary key (tenant, principal, id)
);

create table session_view (
  tenant  text        not null,
  agent   text        not null,
  id      text        not null,
  last_at timestamptz not null,
  primary key (tenant, agent, id)
);
insert into session_view (tenant, agent, id, last_at)
  select split_part(h.persistence_id, '|', 2), split_part(h.persistence_id, '|', 3),
         substring(h.persistence_id from '^(?:[^|]*[|]){3}(.*)$'), to_timestamp(j.write_timestamp / 1000.0)
  from entity_head h
  join event_journal_live j on j.persistence_id = h.persistence_id and j.sequence_number = h.seq_nr
  where h.persistence_id like 'session|%'
    and not exists (select from content_key k where k.persistence_id = h.persistence_id and k.wrapped is null);
create index session_view_last_idx on session_view (tenant, agent, last_at, id);
