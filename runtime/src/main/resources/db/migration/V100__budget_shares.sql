-- The call log's total for each share of a budget that a node holds. It settles the shares of a lost node.
create table budget_share_usage (
  tenant      text   not null,
  share       bigint not null,
  calls       bigint not null,
  tokens      bigint not null,
  cost_micros bigint not null,
  millis      bigint not null,
  primary key (tenant, share)
) with (fillfactor = 50);
