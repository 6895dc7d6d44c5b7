-- Whether the node is a member of a cluster. The first node to register is admitted before that.
alter table cluster_node add column joined boolean not null default false;
