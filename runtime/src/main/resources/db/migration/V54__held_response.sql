-- True while a guardrail holds the call's response, until it is approved and delivered.
alter table model_call add column response_held boolean;
