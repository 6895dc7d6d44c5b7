package io.signalbox.runtime.knowledge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.memory.Knowledge.Document;
import io.signalbox.protocol.memory.Knowledge.Sources;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.runtime.memory.MemorySettings;
import io.signalbox.runtime.memory.MemoryStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores knowledge collections. A document's old passages are replaced by its new ones in one
 * transaction.
 */
public final class Libraries implements Knowledge {
  static final int MOST_DOCUMENTS = 10_000;
  private static final String NOTE =
      """
      insert into library_document as d values (?, ?, ?, ?, ?, ?, now(), nullif(?, ''))
      on conflict (tenant, library, name) do update set source = excluded.source, digest = excluded.digest, read_at = now(),
        trouble = excluded.trouble, passages = case when excluded.trouble is null then excluded.passages else d.passages end
      """;
  private final Database database;
  private final MemoryStore memories;
  private final MemorySettings settings;
  private final Readers readers;

  /** Identifies one collection of one tenant. */
  record Id(String tenant, String name) {
    MemoryScope scope() {
      return new MemoryScope(tenant, MemoryScope.KNOWLEDGE + name);
    }
  }

  public Libraries(Database database, MemoryStore memories, MemorySettings settings) {
    this.database = database;
    this.memories = memories;
    this.settings = settings;
    this.readers = new Readers(settings);
  }

  @Override
  public Library put(String tenant, String name, Sources sources) {
    sources.folders().forEach(it -> allowed(tenant, it));
    var begin = memories.replacing(new Id(tenant, name).scope(), "", List.of());
    database.orBusy(
        c -> {
          Sql.update(
              c,
              "insert into library values (?, ?, cast(? as jsonb), now()) on conflict (tenant,"
                  + " name) do update set sources = excluded.sources, due = now(), looked_at ="
                  + " null",
              tenant,
              name,
              Json.tree(sources).toString());
          return begin.in(c);
        });
    return get(tenant, name);
  }

  /** Returns the allowed root folder that contains the given folder. */
  Path allowed(String tenant, String folder) {
    return settings.folders().getOrDefault(tenant, List.of()).stream()
        .filter(Path.of(folder).toAbsolutePath().normalize()::startsWith)
        .findFirst()
        .orElseThrow(
            () ->
                Refusing.invalid(
                    "The folder "
                        + folder
                        + " is in none of the folders allowed by"
                        + " signalbox.runtime.memories.folders."
                        + tenant
                        + "."));
  }

  @Override
  public Library get(String tenant, String name) {
    return database
        .orBusy(
            c ->
                Sql.all(
                    c,
                    "select sources, looked_at from library where tenant = ? and name = ?",
                    row ->
                        new Library(
                            name,
                            Sql.read(row.getString(1), Sources.class),
                            Sql.time(row, "looked_at"),
                            Sql.all(
                                c,
                                "select name, passages, read_at, trouble from library_document"
                                    + " where tenant = ? and library = ? order by name limit ?",
                                it ->
                                    new Document(
                                        it.getString(1),
                                        it.getInt(2),
                                        Sql.time(it, "read_at").orElseThrow(),
                                        Optional.ofNullable(it.getString(4))),
                                tenant,
                                name,
                                MOST_DOCUMENTS)),
                    tenant,
                    name))
        .stream()
        .findFirst()
        .orElseThrow(Libraries::missing);
  }

  private static Refusing missing() {
    return Refusing.missing("The knowledge collection does not exist.");
  }

  @Override
  public void delete(String tenant, String name) {
    database.orBusy(
        c -> {
          if (Sql.update(c, "delete from library where tenant = ? and name = ?", tenant, name)
              == 0) {
            throw missing();
          }
          return memories.forgetAll(c, new Id(tenant, name).scope());
        });
  }

  @Override
  public Document upload(String tenant, String name, String document, byte[] content) {
    var _ = get(tenant, name);
    return new Document(
        document,
        take(new Id(tenant, name), "", document, content),
        Instant.now(),
        Optional.empty());
  }

  @Override
  public void remove(String tenant, String name, String document) {
    var gone = memories.replacing(new Id(tenant, name).scope(), document, List.of());
    database.orBusy(
        c -> {
          if (Sql.update(
                  c,
                  "delete from library_document where tenant = ? and library = ? and name = ?",
                  tenant,
                  name,
                  document)
              == 0) {
            throw Refusing.missing("There is no such document in this knowledge collection.");
          }
          return gone.in(c);
        });
  }

  /** Indexes a document and returns its number of passages. */
  int take(Id library, String source, String document, byte[] content) {
    List<Note> notes =
        readers.read(document, content).stream()
            .map(
                it -> {
                  ObjectNode from = Json.object().put("document", document).put("page", it.page());
                  return new Note(
                      it.text(),
                      document.substring(document.lastIndexOf('/') + 1),
                      Note.UNTRUSTED,
                      Instant.now(),
                      Optional.of(
                          document + "#" + (it.heading().isEmpty() ? it.page() : it.heading())),
                      Optional.empty(),
                      Note.USUAL,
                      it.heading().isEmpty() ? from : from.put("heading", it.heading()));
                })
            .toList();
    var replace = memories.replacing(library.scope(), document, notes);
    database.orBusy(
        c -> {
          Sql.update(
              c,
              NOTE,
              library.tenant(),
              library.name(),
              document,
              source,
              digest(content),
              notes.size(),
              "");
          return replace.in(c);
        });
    return notes.size();
  }

  void troubled(Id library, String source, String document, String digest, String why) {
    database.orBusy(
        c ->
            Sql.update(
                c, NOTE, library.tenant(), library.name(), document, source, digest, 0, why));
  }

  static String digest(byte[] content) {
    return Hashing.sha256().hashBytes(content).toString();
  }
}
