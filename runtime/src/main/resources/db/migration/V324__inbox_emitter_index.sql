drop index concurrently if exists inbox_emitter_idx;
create index concurrently inbox_emitter_idx on inbox (tenant, emitted_by) where emitted_by not in ('', '?');
