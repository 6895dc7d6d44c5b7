-- How a suite treats texts that differ from the recorded ones.
alter table suite add column text_rules json not null default '{}';

-- Codes for what limits the result of a trial. They hold no content of its case.
alter table evaluation_trial add column notes text[] not null default '{}';

-- Whether decisions on texts can change the result of a trial.
alter table evaluation_trial add column reviewed boolean not null default false;

-- The decisions of persons and judges on texts that differ.
create table text_decisions (
  holder  text  primary key, -- the ID of the content key of a case, or of a replay without a case
  content bytea not null     -- encrypted with that key
);
