package io.signalbox.agents.hands.openapi;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.Authorization;
import io.signalbox.agents.hands.web.Fetch;
import io.signalbox.agents.hands.web.Talk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads and caches OpenAPI documents. Only one thread at a time loads a given document. */
public final class Documents {
  private final OpenApiSettings settings;
  private final Kept kept;
  private final Readers readers;

  public Documents(OpenApiSettings settings) {
    this.settings = settings;
    this.kept = new Kept(settings);
    this.readers = new Readers(settings.atOnce());
  }

  /**
   * Returns an operation of the document at this address.
   *
   * @param asker distinguishes callers of one tenant that may see different documents at the same
   *     address
   */
  public Operation operation(
      Talk talk,
      URI address,
      String tenant,
      String asker,
      Authorization authorization,
      String operation)
      throws Setback {
    var entry = kept.entry(tenant, asker + " " + address, talk.now());
    talk.lock(entry.reading);
    try {
      var known = entry.operations.get(operation);
      if (known != null) {
        return known;
      }
      readers.enter(talk, tenant);
      try {
        var source =
            entry.text.isPresent()
                ? entry.text.get().open()
                : Source.of(load(talk, address, authorization), 2 * settings.maxBytes());
        if (entry.text.isEmpty()) {
          kept.put(entry, source.pack(), talk.now());
        }
        var read = Excerpt.read(address, source, operation);
        kept.put(entry, operation, read);
        return read.operation();
      } finally {
        readers.leave(tenant);
      }
    } finally {
      entry.reading.unlock();
    }
  }

  private byte[] load(Talk talk, URI address, Authorization authorization) throws Setback {
    return "file".equalsIgnoreCase(address.getScheme())
        ? file(address)
        : Fetch.get(talk.upTo(settings.maxBytes()), address, authorization, "the OpenAPI document")
            .toArray();
  }

  private byte[] file(URI address) throws Setback {
    try {
      var file = Path.of(address).toRealPath();
      for (var folder : settings.folders()) {
        if (file.startsWith(folder.toRealPath())) {
          if (Files.size(file) > settings.maxBytes()) {
            throw Document.broken("it is longer than " + settings.maxBytes() + " bytes");
          }
          return Files.readAllBytes(file);
        }
      }
      throw Document.broken(
          "it lies in no folder of signalbox.agents.hands.openapi.folders, which lists the folders"
              + " that may be read");
    } catch (IOException | IllegalArgumentException e) {
      throw Document.broken("the file cannot be read: " + e.getClass().getSimpleName());
    }
  }
}
