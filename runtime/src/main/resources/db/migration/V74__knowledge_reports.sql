-- `reader` names the reader's version and the content that it last tried. An older node leaves it alone, so it then
-- no longer matches the digest. `report` describes the stored passages: format, encoding and skipped parts.
alter table library_document add column reader text, add column report jsonb;

-- The files of the folders that are not documents, with the reasons.
alter table library add column skipped jsonb;
