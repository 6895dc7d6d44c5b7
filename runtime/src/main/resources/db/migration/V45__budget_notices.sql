-- The notices that budgets have given, so that each is sent once per period.
create table budget_notice (
  tenant  text not null,
  budget  text not null,
  kind    text not null check (kind in ('threshold', 'unpriced')),
  period  text not null,
  subject text not null,
  ends_at timestamptz,
  primary key (tenant, budget, kind, period, subject)
);

-- A message about a budget carries its notice. It has no run, and `approval` holds a random id.
alter table notification add column notice json;
alter table notification drop constraint notification_what_check;
alter table notification add constraint notification_what_check
  check (what in ('asked', 'escalated', 'settled', 'budget')) not valid;
