drop index concurrently if exists problem_occurrence_subject;
create index concurrently problem_occurrence_subject on problem_occurrence (problem, other_subject);
