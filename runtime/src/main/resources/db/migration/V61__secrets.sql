-- The current value of each stored secret. Its key is the content_key row 'secret|TENANT|NAME'.
-- The table resource lists the secret's versions, and holds nothing that derives from a value.
create table secret_value (
  tenant     text  not null,
  name       text  not null,
  ciphertext bytea not null,
  primary key (tenant, name)
);
