drop index concurrently if exists subscription_reminder_idx;
create index concurrently subscription_reminder_idx on subscription (remind_at) where remind_at is not null;
