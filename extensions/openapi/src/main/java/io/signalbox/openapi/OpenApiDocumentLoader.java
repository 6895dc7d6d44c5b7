package io.signalbox.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.DocumentFetcher;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.ComputePool;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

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
        var stored = entry.text;
        byte[] loaded = stored.isEmpty() ? load(http, address, authorization) : new byte[0];
        var source =
            compute(
                tenant,
                () ->
                    stored.isPresent()
                        ? stored.get().decompress()
                        : OpenApiSource.of(loaded, 2 * settings.maxBytes()));
        if (stored.isEmpty()) {
          cache.put(entry, compute(tenant, source::compress), http.now());
        }
        var parsed = compute(tenant, () -> OperationExtractor.extract(address, source, operation));
        cache.put(entry, operation, parsed);
        return parsed.operation();
      } finally {
        parseLimiter.release(tenant);
      }
    } finally {
      entry.lock.unlock();
    }
  }

  private static <T> T compute(String tenant, ComputePool.Work<T, CallException> work)
      throws CallException {
    try {
      return ComputePool.SHARED.call(tenant, ComputePool.TIMEOUT, work);
    } catch (TimeoutException _) {
      throw CallException.failed(
          "timeout", 408, "The OpenAPI document could not be read in time. Retry later.");
    }
  }

  private byte[] load(HttpCallScope http, URI address, RequestAuthorization authorization)
      throws CallException {
    if ("file".equalsIgnoreCase(address.getScheme())) {
      return readFile(address);
    }
    var limited = http.withMaxBytes(settings.maxBytes());
    return DocumentFetcher.get(limited, address, authorization, "the OpenAPI document").toArray();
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

  /**
   * Limits how many documents are parsed concurrently. One tenant may use half of the permits, and
   * further callers wait.
   */
  private static final class DocumentParseLimiter {
    private final Semaphore nodePermits;
    private final int perTenant;
    private final Map<String, Semaphore> tenants = new ConcurrentHashMap<>();

    DocumentParseLimiter(int maxConcurrent) {
      this.nodePermits = new Semaphore(maxConcurrent, true);
      this.perTenant = Math.max(1, maxConcurrent / 2);
    }

    void acquire(HttpCallScope http, String tenant) throws CallException {
      var tenantPermits = permitsOf(tenant);
      http.acquire(tenantPermits);
      try {
        http.acquire(nodePermits);
      } catch (CallException e) {
        tenantPermits.release();
        throw e;
      }
    }

    void release(String tenant) {
      nodePermits.release();
      permitsOf(tenant).release();
    }

    private Semaphore permitsOf(String tenant) {
      return tenants.computeIfAbsent(tenant, _ -> new Semaphore(perTenant, true));
    }
  }

  /**
   * Caches documents up to a total size, of which one tenant may use half. The least recently used
   * document is evicted first, and every document expires.
   */
  private static final class OpenApiDocumentCache {
    /**
     * The bytes of memory that one byte of an operation's text needs as a parsed tree with
     * validators.
     */
    private static final int EXPANSION_FACTOR = 40;

    /** The fixed memory cost of an operation. */
    private static final int OPERATION_OVERHEAD_BYTES = 32 << 10;

    private final OpenApiSettings settings;
    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /** One cached document. A thread holds the lock while it reads the document. */
    static final class Entry {
      final ReentrantLock lock = new ReentrantLock();
      final Map<String, OpenApiOperation> operations = new HashMap<>();
      Optional<OpenApiSource.Compressed> text = Optional.empty();
      private final String tenant;
      private Instant expiresAt = Instant.MAX;
      private long bytes;

      private Entry(String tenant) {
        this.tenant = tenant;
      }
    }

    OpenApiDocumentCache(OpenApiSettings settings) {
      this.settings = settings;
    }

    /** Returns the document's entry, which is empty if it is new or has expired. */
    synchronized Entry entry(String tenant, String document, Instant now) {
      entries.values().removeIf(it -> !now.isBefore(it.expiresAt));
      var entry = entries.computeIfAbsent(tenant + " " + document, _ -> new Entry(tenant));
      if (entries.size() > settings.maxCached()) {
        entries.values().remove(entries.values().iterator().next());
      }
      return entry;
    }

    synchronized void put(Entry entry, OpenApiSource.Compressed text, Instant now) {
      entry.text = Optional.of(text);
      entry.expiresAt = now.plus(settings.cacheTtl());
      entry.bytes += text.size();
      evictToFit(entry.tenant);
    }

    synchronized void put(Entry entry, String name, OperationExtractor.Extracted extracted) {
      entry.operations.put(name, extracted.operation());
      entry.bytes += OPERATION_OVERHEAD_BYTES + (long) extracted.bytes() * EXPANSION_FACTOR;
      evictToFit(entry.tenant);
    }

    private void evictToFit(String tenant) {
      var all = entries.values();
      while (totalBytes(all.stream().filter(it -> it.tenant.equals(tenant)).toList())
          > settings.cacheSize() / 2) {
        all.remove(all.stream().filter(it -> it.tenant.equals(tenant)).findFirst().orElseThrow());
      }
      while (totalBytes(all) > settings.cacheSize()) {
        all.remove(all.iterator().next());
      }
    }

    private static long totalBytes(Collection<Entry> entries) {
      return entries.stream().mapToLong(it -> it.bytes).sum();
    }
  }

  /**
   * Extracts from a document the parts that one operation's request needs. Schemas that exceed the
   * size limit are omitted, and the service validates their values.
   */
  private static final class OperationExtractor {
    /**
     * The limit in bytes of source text. The parsed tree and its validators need many times as much
     * memory.
     */
    static final int MAX_BYTES = 1 << 19;

    private static final Set<String> DOCUMENT_POINTERS =
        Set.of(
            "/swagger",
            "/openapi",
            "/host",
            "/basePath",
            "/schemes",
            "/consumes",
            "/produces",
            "/security",
            "/servers",
            "/securityDefinitions",
            "/components/securitySchemes");

    private static final List<String> OPERATION_FIELDS =
        List.of(
            "operationId",
            "parameters",
            "requestBody",
            "servers",
            "security",
            "schemes",
            "consumes",
            "produces");

    /** Fields whose references are not followed, because a request does not use them. */
    private static final Set<String> IGNORED_FIELDS =
        Set.of("example", "examples", "links", "callbacks", "headers", "discriminator");

    private final OpenApiSource source;
    private final ObjectNode root = Json.object();
    private final Set<String> requested = new HashSet<>();
    private int remainingBytes = MAX_BYTES;

    private OperationExtractor(OpenApiSource source) {
      this.source = source;
    }

    /**
     * Extracts the operation with this id, or with this method and path, such as {@code GET
     * /pets/{id}}.
     */
    static Extracted extract(URI address, OpenApiSource source, String id) throws CallException {
      var extractor = new OperationExtractor(source);
      extractor.copy(DOCUMENT_POINTERS);
      var document = OpenApiDocument.of(address, extractor.root);
      var found = OperationFinder.find(source, id);
      var item = found.item();
      var wanted = new HashSet<>(Set.of(item + "/parameters", item + "/servers"));
      OPERATION_FIELDS.forEach(it -> wanted.add(found.pointer() + "/" + it));
      if (!extractor.copy(wanted)) {
        throw OpenApiDocument.unusable(
            "the definition of '" + id + "' is longer than " + MAX_BYTES + " bytes");
      }
      extractor.copyReferenced(extractor.root);
      var accept = ResponseMediaTypeFinder.find(source, found.pointer());
      OpenApiOperation operation = new OpenApiOperationReader(document, found, accept).read(id);
      return new Extracted(operation, MAX_BYTES - extractor.remainingBytes);
    }

    /**
     * An extracted operation.
     *
     * @param bytes the size of the source text that it was built from
     */
    record Extracted(OpenApiOperation operation, int bytes) {}

    private void copyReferenced(JsonNode from) throws CallException {
      var next = new HashSet<String>();
      collectReferences(from, false, next);
      while (!next.isEmpty()) {
        copy(next);
        var further = new HashSet<String>();
        next.forEach(it -> collectReferences(root.at(it), false, further));
        next = further;
      }
    }

    /** Collects the pointers that are referenced and not yet copied. */
    private void collectReferences(JsonNode node, boolean keysAreNames, Set<String> pointers) {
      if (!keysAreNames && node.path("$ref").isTextual()) {
        OpenApiRefResolver.pointer(node.path("$ref").asText())
            .filter(it -> root.at(it).isMissingNode() && requested.add(it))
            .ifPresent(pointers::add);
      }
      for (var member : node.properties()) {
        if (keysAreNames || !IGNORED_FIELDS.contains(member.getKey())) {
          collectReferences(
              member.getValue(), !keysAreNames && member.getKey().equals("properties"), pointers);
        }
      }
      if (node.isArray()) {
        node.forEach(it -> collectReferences(it, false, pointers));
      }
    }

    /**
     * Copies the values at these pointers to the same positions in the excerpt. Returns whether all
     * of them fit within the size limit.
     */
    private boolean copy(Set<String> wanted) throws CallException {
      var visitor = new CopyVisitor(wanted);
      source.visit(visitor);
      return visitor.complete;
    }

    private final class CopyVisitor implements OpenApiSource.Visitor {
      private final Set<String> wanted;
      private final Set<String> ancestors = new HashSet<>();
      private final String prefix;
      private boolean inside;
      private boolean past;
      private int found;
      private boolean complete = true;

      CopyVisitor(Set<String> wanted) {
        this.wanted = wanted;
        this.prefix = commonPrefix(wanted);
        for (var pointer : wanted) {
          for (int i = pointer.lastIndexOf('/'); i > 0; i = pointer.lastIndexOf('/', i - 1)) {
            ancestors.add(pointer.substring(0, i));
          }
        }
      }

      /** Returns the pointer prefix that contains all wanted values. The scan can stop after it. */
      private static String commonPrefix(Set<String> wanted) {
        var first = wanted.iterator().next();
        int end = first.lastIndexOf('/');
        while (end > 0 && !allStartWith(wanted, first.substring(0, end + 1))) {
          end = first.lastIndexOf('/', end - 1);
        }
        return first.substring(0, end + 1);
      }

      private static boolean allStartWith(Set<String> wanted, String within) {
        return wanted.stream().allMatch(it -> it.startsWith(within));
      }

      private void trackPosition(String pointer) {
        boolean within = pointer.startsWith(prefix);
        past |= inside && !within;
        inside |= within;
      }

      @Override
      public boolean shouldEnter(String pointer) {
        trackPosition(pointer);
        return ancestors.contains(pointer) && !wanted.contains(pointer);
      }

      /** An array that contains a wanted value is copied whole. */
      @Override
      public void visitValue(String pointer, JsonParser parser) throws IOException {
        trackPosition(pointer);
        if (!wanted.contains(pointer) && !ancestors.contains(pointer)) {
          return;
        }
        int start = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        parser.finishToken();
        int length = (int) parser.currentLocation().getByteOffset() - start;
        found++;
        if (length > remainingBytes) {
          complete = false;
          return;
        }
        remainingBytes -= length;
        var parent = root;
        var keysAreNames = List.of(pointer.substring(1).split("/", -1));
        for (var name : keysAreNames.subList(0, keysAreNames.size() - 1)) {
          parent = parent.withObjectProperty(OpenApiRefResolver.unescape(name));
        }
        parent.set(OpenApiRefResolver.unescape(keysAreNames.getLast()), source.tree(start, length));
      }

      @Override
      public boolean isDone() {
        return past || found == wanted.size();
      }
    }

    /**
     * Finds the media types of an operation's response without reading the rest of its responses.
     */
    private static final class ResponseMediaTypeFinder implements OpenApiSource.Visitor {
      private final String responses;
      private final List<String> types = new ArrayList<>();
      private String response;
      private Optional<String> referencedResponse = Optional.empty();
      private boolean done;

      private ResponseMediaTypeFinder(String responses, String response) {
        this.responses = responses;
        this.response = response;
      }

      /** Returns the media types of the first successful response. */
      static List<String> find(OpenApiSource source, String operation) throws CallException {
        var finder = new ResponseMediaTypeFinder(operation + "/responses", "");
        source.visit(finder);
        if (finder.types.isEmpty() && finder.referencedResponse.isPresent()) {
          finder = new ResponseMediaTypeFinder("", finder.referencedResponse.get());
          source.visit(finder);
        }
        return finder.types;
      }

      @Override
      public boolean shouldEnter(String pointer) {
        if (!responses.isEmpty() && pointer.startsWith(responses + "/")) {
          var status = pointer.substring(responses.length() + 1);
          if (status.startsWith("2") || status.equals("default")) {
            if (!status.contains("/")) {
              response = pointer;
            }
          }
        }
        var content = response + "/content";
        return (responses + "/").startsWith(pointer + "/")
            || (content + "/").startsWith(pointer + "/");
      }

      @Override
      public void visitValue(String pointer, JsonParser parser) throws IOException {
        var content = response + "/content/";
        if (!response.isEmpty() && pointer.startsWith(content)) {
          types.add(OpenApiRefResolver.unescape(pointer.substring(content.length())));
        } else if (!response.isEmpty()
            && referencedResponse.isEmpty()
            && pointer.equals(response + "/$ref")
            && parser.currentToken() == JsonToken.VALUE_STRING) {
          referencedResponse = OpenApiRefResolver.pointer(parser.getText());
        }
        done |= !types.isEmpty() && !pointer.startsWith(content);
      }

      @Override
      public boolean isDone() {
        return done;
      }
    }
  }
}
