package io.signalbox.agents.tool.secrets;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Predicates;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.PublicSecretFields;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Provides the values of secrets. A secret is either one string or several named values. A new
 * store has only the secrets of the node. A view for a tenant adds that tenant's stored secrets,
 * and the node's take precedence.
 */
public final class SecretStore {
  private static final Predicate<String> ANY = Predicates.alwaysTrue();
  private static final String SINGLE_VALUE = NodeSecrets.SINGLE_VALUE;
  private static final int MIN_LENGTH = 4;

  private final SecretsSettings settings;
  private final NodeSecrets node;
  private final Map<String, StoredSecret> stored;
  private final Predicate<String> isPermitted;

  public SecretStore(SecretsSettings settings, InstantSource clock) {
    this(settings, new NodeSecrets(settings, clock), Map.of(), _ -> false);
  }

  private SecretStore(
      SecretsSettings settings,
      NodeSecrets node,
      Map<String, StoredSecret> stored,
      Predicate<String> isPermitted) {
    this.settings = settings;
    this.node = node;
    this.stored = stored;
    this.isPermitted = isPermitted;
  }

  public Optional<UserConnectionStore> users() {
    return settings.users();
  }

  public TenantConnectionSource source() {
    return settings.stored();
  }

  /**
   * Returns the view for a definition whose author was checked when it was saved. It blocks if this
   * node has not loaded the tenant yet.
   */
  public SecretStore forTenant(String tenant) throws CallException {
    try {
      return with(Blocking.await(source().load(tenant)));
    } catch (RefusalException e) {
      throw CallException.failed(
              "communication", 503, "The stored secrets cannot be read: " + e.getMessage())
          .withCode(ErrorCode.UNAVAILABLE);
    }
  }

  /**
   * Returns the view for a run's call, without blocking. It resolves only the stored secrets that
   * the run permitted, or those that the tool's definition names. A tool's arguments come from its
   * caller, so they permit nothing.
   */
  public SecretStore forCall(Perform call) {
    var secrets = source().current(call.run().tenant()).secrets();
    return new SecretStore(settings, node, secrets, name -> isPermitted(call, name));
  }

  private static boolean isPermitted(Perform call, String name) {
    if (call.tool().isEmpty()) {
      JsonNode permitted = call.arguments().at("/secrets/stored");
      return permitted.valueStream().anyMatch(it -> name.equals(it.textValue()));
    }
    JsonNode config = call.tool().get().config();
    return name.equals(config.at("/credential/secret").textValue())
        || UpstreamAccess.of(config).secrets().contains(name);
  }

  /** Returns the view that resolves all of these stored secrets. */
  public SecretStore with(TenantConnections connections) {
    return new SecretStore(settings, node, connections.secrets(), ANY);
  }

  /**
   * Returns whether the node has the secret, without blocking. Before the first read it returns
   * true.
   */
  public boolean has(String name) {
    return node.has(name);
  }

  /** Returns whether the tenant of this view has stored the secret. */
  public boolean isStored(String name) {
    return stored.containsKey(name);
  }

  /** Returns the names of the node's secrets. */
  public Set<String> configuredNames() throws CallException {
    return Set.copyOf(node.all().keySet());
  }

  /** Returns whether a name resolves to one of these names of the node's secrets. */
  public static boolean isAmong(String name, Set<String> configured) {
    return configured.contains(name) || configured.contains(StoredSecret.environmentName(name));
  }

  /** Returns the value of a reference of the form {@code NAME} or {@code NAME.FIELD}. */
  public String value(String reference) throws CallException {
    var marker = SecretMarker.of(reference, "");
    var fields = fields(marker.secret());
    var field = marker.field().orElse(SINGLE_VALUE);
    var value = fields.get(field);
    if (value == null) {
      throw NodeSecrets.configurationError(
          field.equals(SINGLE_VALUE)
              ? "The call must name a value, because the secret '%s' has several values (%s). Select one, such as $secrets.%s.%s."
                  .formatted(
                      marker.secret(),
                      String.join(", ", fields.keySet()),
                      marker.secret(),
                      fields.keySet().stream().findFirst().orElse("value"))
              : "The call cannot be made because the secret '%s' has no value '%s'."
                  .formatted(marker.secret(), field));
    }
    return value;
  }

  /** Returns a value for an HTTP header, without the white space around it. */
  public String headerValue(String reference) throws CallException {
    String value = value(reference).strip();
    if (!value.chars().allMatch(it -> it >= ' ' && it <= '~')) {
      throw NodeSecrets.configurationError(
          "The secret '%s' cannot be sent in a header, because it has a line break, a control character or a character outside ASCII. Store it again without that character."
              .formatted(reference));
    }
    return value;
  }

  /** Returns all values of a secret by name. A secret that is one string has the empty name. */
  public Map<String, String> fields(String name) throws CallException {
    var all = node.all();
    boolean usesExactName = all.containsKey(name) || all.isEmpty();
    var configured = usesExactName ? all.get(name) : all.get(StoredSecret.environmentName(name));
    var found = configured == null ? storedFields(name) : configured;
    for (var value : found.entrySet()) {
      if (value.getValue().length() < MIN_LENGTH
          && !PublicSecretFields.isPublic(found, value.getKey())) {
        throw NodeSecrets.configurationError(
            "The call cannot be made because the secret '%s' is too short to be masked in responses. It must have at least %d characters."
                .formatted(name, MIN_LENGTH));
      }
    }
    return found;
  }

  /** Fails if the secret of this reference is bound to origins, and the address has another one. */
  public void requireOrigin(String reference, URI address) throws CallException {
    requireDestination(reference, SecretOrigins.of(address));
  }

  /**
   * Fails if the secret of this reference is bound to origins, because a process can send it
   * anywhere.
   */
  public void requireUnbound(String reference) throws CallException {
    requireDestination(reference, "a process");
  }

  /** Fails if the secret of this reference is bound to origins, and this is none of them. */
  public void requireDestination(String reference, String destination) throws CallException {
    String name = SecretMarker.of(reference, "").secret();
    StoredSecret secret = stored.get(name);
    if (secret != null
        && !secret.origins().isEmpty()
        && !secret.origins().contains(destination)
        && !isAmong(name, configuredNames())) {
      throw CallException.forbidden(
              "The secret '%s' may be sent only to %s, not to %s. Correct the address, or store the secret with other origins."
                  .formatted(name, String.join(", ", secret.origins()), destination))
          .withCode(ErrorCode.PERMISSION_DENIED);
    }
  }

  private Map<String, String> storedFields(String name) throws CallException {
    StoredSecret secret = stored.get(name);
    if (secret == null) {
      String detail =
          "The call cannot be made because the secret '%s' is not configured: store it with PUT /v1/secrets/%s or `signalbox secrets set`, or set the environment variable %s%s, or put it under"
                  .formatted(name, name, settings.prefix(), StoredSecret.environmentName(name))
              + " signalbox.agents.tools.secrets.values"
              + settings.folder().map(it -> ", or create the file " + it.resolve(name)).orElse("");
      throw CallException.forbidden(detail).withCode(ErrorCode.SECRET_MISSING);
    }
    if (!isPermitted.test(name)) {
      throw CallException.forbidden(
              "The call may not send the stored secret '%s'. The workflow must declare it in use.secrets, and either belong to the secret's team or have an author with the permission %s. Grant it, or have an administrator deploy a new version."
                  .formatted(name, StoredSecret.permission(name)))
          .withCode(ErrorCode.PERMISSION_DENIED);
    }
    var fields = secret.value().map(it -> NodeSecrets.parse(it.text()));
    return fields.orElseThrow(
        () ->
            NodeSecrets.configurationError(
                "The secret '%s' cannot be decrypted with this node's master keys. Add its master key, or store the secret again."
                    .formatted(name)));
  }

  /**
   * Returns the name and the values of every secret that must be masked. A team's secret counts
   * only in a call that may send it, because its lead could otherwise rewrite other teams' results.
   */
  List<Map.Entry<String, Map<String, String>>> all() throws CallException {
    var all = new ArrayList<>(node.all().entrySet());
    for (var entry : stored.entrySet()) {
      String name = entry.getKey();
      var value = entry.getValue().value();
      if (value.isPresent()
          && (StoredSecret.teamOf(name).isEmpty()
              || (!isPermitted.equals(ANY) && isPermitted.test(name)))) {
        all.add(Map.entry(name, NodeSecrets.parse(value.get().text())));
      }
    }
    return all;
  }

  /**
   * The secrets in this node's settings, environment and folder. Values from the folder are cached
   * briefly, so a changed file takes effect without a restart.
   */
  private static final class NodeSecrets {
    private static final int MAX_FILE_BYTES = 64 * 1024;

    private final SecretsSettings settings;
    private final InstantSource clock;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private volatile Map<String, Map<String, String>> secrets = Map.of();
    private volatile Instant readAt = Instant.MIN;

    /** The field name under which a secret with only one value is stored. */
    static final String SINGLE_VALUE = "";

    NodeSecrets(SecretsSettings settings, InstantSource clock) {
      this.settings = settings;
      this.clock = clock;
    }

    /**
     * Returns whether the secret existed at the last read, without blocking. Before the first read
     * it returns true, and the call that needs a missing secret reports the error.
     */
    boolean has(String name) {
      if (isStale() && refreshing.compareAndSet(false, true)) {
        Thread.startVirtualThread(
            () -> {
              try {
                all();
              } catch (CallException _) {
                // The call that needs a secret reports this error.
              } finally {
                refreshing.set(false);
              }
            });
      }
      return readAt.equals(Instant.MIN)
          || secrets.containsKey(name)
          || secrets.containsKey(StoredSecret.environmentName(name));
    }

    private boolean isStale() {
      return readAt.equals(Instant.MIN)
          || (settings.folder().isPresent()
              && !clock.instant().isBefore(readAt.plus(settings.refresh())));
    }

    /** Returns all secrets by name. */
    Map<String, Map<String, String>> all() throws CallException {
      return isStale() ? reload() : secrets;
    }

    private synchronized Map<String, Map<String, String>> reload() throws CallException {
      if (isStale()) {
        secrets = load();
        readAt = clock.instant();
      }
      return secrets;
    }

    private Map<String, Map<String, String>> load() throws CallException {
      var all = new TreeMap<String, Map<String, String>>();
      try {
        if (settings.folder().isPresent()) {
          for (var entry : entries(settings.folder().get())) {
            all.put(String.valueOf(entry.getFileName()), fieldsOf(entry));
          }
        }
      } catch (IOException e) {
        throw configurationError(
            "The folder of secrets cannot be read: " + e.getClass().getSimpleName());
      }
      settings.environment().forEach((name, value) -> all.put(name, parse(value)));
      settings.values().forEach((name, value) -> all.put(name, parse(value)));
      if (all.size() > settings.maxSecrets()) {
        throw configurationError(
            "There are %d secrets, more than signalbox.agents.tools.secrets.max-secrets = %d."
                .formatted(all.size(), settings.maxSecrets()));
      }
      return all;
    }

    private static Map<String, String> fieldsOf(Path entry) throws IOException {
      if (!Files.isDirectory(entry)) {
        return parse(readFile(entry));
      }
      var fields = new TreeMap<String, String>();
      for (var file : entries(entry)) {
        if (Files.isRegularFile(file)) {
          fields.put(String.valueOf(file.getFileName()), readFile(file));
        }
      }
      return fields;
    }

    /** Skips names that begin with a dot, which Kubernetes uses for its own files. */
    private static List<Path> entries(Path folder) throws IOException {
      try (Stream<Path> entries = Files.list(folder)) {
        return entries
            .filter(it -> SecretMarker.NAME.matcher(String.valueOf(it.getFileName())).matches())
            .sorted()
            .toList();
      }
    }

    private static String readFile(Path file) throws IOException {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException(file + " is longer than " + MAX_FILE_BYTES + " bytes");
      }
      return Files.readString(file).replaceFirst("\\r?\\n\\z", "");
    }

    /** A JSON object has one value per field. Any other text is a single value. */
    static Map<String, String> parse(String value) {
      if (value.stripLeading().startsWith("{")) {
        try {
          var tree = Json.MAPPER.readTree(value);
          var fields = new TreeMap<String, String>();
          tree.forEachEntry(
              (name, it) -> fields.put(name, it.isTextual() ? it.textValue() : it.toString()));
          return fields.isEmpty() ? Map.of(SINGLE_VALUE, value) : fields;
        } catch (JsonProcessingException _) {
          // A secret that is not JSON may still begin with a brace.
          return Map.of(SINGLE_VALUE, value);
        }
      }
      return Map.of(SINGLE_VALUE, value);
    }

    static CallException configurationError(String reason) {
      return CallException.failed("configuration", 400, reason).withCode(ErrorCode.SECRET_INVALID);
    }
  }
}
