drop index concurrently if exists dead_letter_event_idx;
create index concurrently dead_letter_event_idx on dead_letter (tenant, source, event_id);
