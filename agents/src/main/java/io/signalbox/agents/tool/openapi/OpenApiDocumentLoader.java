package io.signalbox.agents.tool.openapi;

import io.signalbox.agents.tool.http.DocumentFetcher;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.support.CallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads and caches OpenAPI documents. Only one thread at a time loads a given document. */
public final class OpenApiDocumentLoader {
  private final OpenApiSettings settings;
  private final OpenApiDocumentCache cache;
  private final DocumentParseLimiter parseLimiter;

  public OpenApiDocumentLoader(OpenApiSettings settings) {
    this.settings = settings;
    this.cache = new OpenApiDocumentCache(settings);
    this.parseLimiter = new DocumentParseLimiter(settings.maxConcurrentLoads());
  }

  /**
   * Returns an operation of the document at this address.
   *
   * @param credentialKey distinguishes callers of one tenant that may see different documents at
   *     the same address
   */
  public OpenApiOperation operation(
      HttpCallScope http,
      URI address,
      String tenant,
      String credentialKey,
      RequestAuthorization authorization,
      String operation)
      throws CallException {
    var entry = cache.entry(tenant, credentialKey + " " + address, http.now());
    http.lock(entry.lock);
    try {
      var cached = entry.operations.get(operation);
      if (cached != null) {
        return cached;
      }
      parseLimiter.acquire(http, tenant);
      try {
        var source =
            entry.text.isPresent()
                ? entry.text.get().decompress()
                : OpenApiSource.of(load(http, address, authorization), 2 * settings.maxBytes());
        if (entry.text.isEmpty()) {
          cache.put(entry, source.compress(), http.now());
        }
        var parsed = OperationExtractor.extract(address, source, operation);
        cache.put(entry, operation, parsed);
        return parsed.operation();
      } finally {
        parseLimiter.release(tenant);
      }
    } finally {
      entry.lock.unlock();
    }
  }

  private byte[] load(HttpCallScope http, URI address, RequestAuthorization authorization)
      throws CallException {
    return "file".equalsIgnoreCase(address.getScheme())
        ? readFile(address)
        : DocumentFetcher.get(
                http.withMaxBytes(settings.maxBytes()),
                address,
                authorization,
                "the OpenAPI document")
            .toArray();
  }

  private byte[] readFile(URI address) throws CallException {
    try {
      var file = Path.of(address).toRealPath();
      for (var folder : settings.folders()) {
        if (file.startsWith(folder.toRealPath())) {
          if (Files.size(file) > settings.maxBytes()) {
            throw OpenApiDocument.unusable("it is longer than " + settings.maxBytes() + " bytes");
          }
          return Files.readAllBytes(file);
        }
      }
      throw OpenApiDocument.unusable(
          "it lies in no folder of signalbox.agents.tools.openapi.folders, which lists the folders"
              + " that may be read");
    } catch (IOException | IllegalArgumentException e) {
      throw OpenApiDocument.unusable("the file cannot be read: " + e.getClass().getSimpleName());
    }
  }
}
