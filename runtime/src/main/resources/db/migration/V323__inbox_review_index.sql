drop index concurrently if exists inbox_review_idx;
create index concurrently inbox_review_idx on inbox (coalesce(reviewed_at, received_at));
