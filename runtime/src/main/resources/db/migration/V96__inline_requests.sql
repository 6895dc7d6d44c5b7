-- A small request that opens a thread has no segments and no heads. This column holds the blocks of all its parts.
alter table model_request add column content bytea, set (toast_tuple_target = 8160);
alter table model_request alter column content set storage external;
