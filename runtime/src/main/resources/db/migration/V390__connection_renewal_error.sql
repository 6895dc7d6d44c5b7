-- Why the latest renewal of a connection's tokens was refused.
alter table user_connection add column renewal_error text;
