package io.signalbox.http.hooks;

import com.google.common.util.concurrent.Uninterruptibles;
import io.signalbox.http.core.ModuleClient;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.HookRefusal;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Finds the hooks of the settings and the stored ones, and gives both the same form. The settings
 * take precedence. A stored hook is read for each delivery, so a change applies on all nodes at
 * once. Methods block.
 */
public final class WebhookDirectory {
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** Deliveries have no credential, so they may occupy only this many of the catalog's places. */
  private final Semaphore lookups = new Semaphore(4, true);

  private final Map<String, WebhookSettings> configured;
  private final Catalog catalog;
  private final ConnectionDirectory connections;
  private final RefusalQueue refusals;
  private final ModuleClient<EventCommand, EventCommand.Reply> events;

  public WebhookDirectory(
      Map<String, WebhookSettings> configured,
      Catalog catalog,
      ConnectionDirectory connections,
      RefusalQueue refusals,
      ModuleClient<EventCommand, EventCommand.Reply> events) {
    this.events = events;
    this.refusals = refusals;
    this.configured = configured;
    this.catalog = catalog;
    this.connections = connections;
  }

  ConnectionDirectory connections() {
    return connections;
  }

  /** Returns the tenant that an address with only this name stands for. */
  String tenantOf(String name) {
    return Optional.ofNullable(configured.get(name)).map(WebhookSettings::tenant).orElse("default");
  }

  List<WebhookSettings> configured(String tenant) {
    return configured.values().stream().filter(it -> it.tenant().equals(tenant)).toList();
  }

  Optional<WebhookSettings> findConfigured(String tenant, String name) {
    return Optional.ofNullable(configured.get(name)).filter(it -> it.tenant().equals(tenant));
  }

  /** Finds the hook of a delivery. The sender is not verified yet, so no error names a secret. */
  Optional<WebhookSettings> find(String tenant, String name) {
    try {
      return findConfigured(tenant, name)
          .or(() -> findStored(tenant, name).map(it -> resolveOrReport(tenant, it)));
    } catch (RefusalException _) {
      throw RefusalException.busy(
          "The secret of this webhook cannot be used. Its owner sees why with GET /v1/hooks/NAME.");
    }
  }

  private WebhookSettings resolveOrReport(String tenant, CatalogResource stored) {
    try {
      return resolve(tenant, stored);
    } catch (RefusalException e) {
      if (e.refusal() instanceof Refusal.Conflict) {
        List<String> teams = HookKind.Definition.of(stored).teams();
        report(tenant, stored.name(), teams, RefusalQueue.HOOK_SECRET_UNUSABLE);
        noteRefusal(
            tenant,
            stored.name(),
            RefusalQueue.HOOK_SECRET_UNUSABLE,
            "The hook's secret could not be used.");
      }
      throw e;
    }
  }

  /** Makes a refused delivery a problem for each of the hook's teams. */
  void report(String tenant, String hook, List<String> teams, String code) {
    List<Optional<String>> told = teams.stream().map(Optional::of).toList();
    for (Optional<String> team : told.isEmpty() ? List.of(Optional.<String>empty()) : told) {
      refusals.addOfSender(tenant, new Owner("hook:" + hook, team, Optional.empty()), code);
    }
  }

  /** Keeps a refusal for the hook's owner. The detail must not quote the request. */
  void noteRefusal(String tenant, String hook, String code, String detail) {
    var refusal = new HookRefusal(NodeClock.now(), code, detail);
    events.target().tell(new EventCommand.NoteHookRefusal(tenant, hook, refusal));
  }

  /** Returns the last refusal of each of the tenant's hooks that has one. */
  Map<String, HookRefusal> findLastRefusals(String tenant) {
    var reply =
        events.ask(
            EventCommand.Reply.HookRefusals.class,
            it -> new EventCommand.ListHookRefusals(tenant, it));
    return Blocking.await(reply).byHook();
  }

  /** Returns whether the secret exists and is a public key. */
  boolean isPublicKey(String tenant, String secret) {
    try {
      return WebhookSettings.isPublicKey(connections.signingSecret(tenant, secret).value().text());
    } catch (RefusalException _) {
      return false;
    }
  }

  private Optional<CatalogResource> findStored(String tenant, String name) {
    ResourceNames.validOrNotFound("webhook", tenant);
    ResourceNames.validOrNotFound("webhook", name);
    if (!Uninterruptibles.tryAcquireUninterruptibly(lookups, MAX_WAIT)) {
      throw ProblemException.notReady("Too many webhooks are arriving. Retry later.", MAX_WAIT);
    }
    try {
      var found = ProblemException.emptyIfNotFound(catalog.get(tenant, ResourceId.HOOK, name));
      return Blocking.await(found).map(Catalog.Found::resource);
    } finally {
      lookups.release();
    }
  }

  /** Returns a stored hook with the value of its secret, or refuses with the reason. */
  WebhookSettings resolve(String tenant, CatalogResource stored) {
    HookKind.Definition hook = HookKind.Definition.of(stored);
    ConnectionDirectory.SigningSecret secret = connections.signingSecret(tenant, hook.secret());
    String value = secret.value().text();
    if (WebhookSettings.isPublicKey(value)) {
      throw refusePublicKey(hook.secret());
    }
    WebhookScheme scheme = WebhookScheme.of(hook.type(), value, hook.scheme());
    if (value.isBlank()
        || ((scheme.signature().decodesKey() || hook.type().requiresKey()) && !hasKey(value))) {
      throw RefusalException.conflict(
          "The secret '%s' is blank, or has no Base64 text after whsec_. Store another value."
              .formatted(hook.secret()));
    }
    return new WebhookSettings(
        stored.name(),
        hook.type(),
        scheme,
        value,
        tenant,
        hook.teams(),
        secret.storedBy(),
        Optional.empty());
  }

  static RefusalException refusePublicKey(String secret) {
    return RefusalException.conflict(
        "The secret '%s' %s".formatted(secret, WebhookSettings.PUBLIC_KEY_RULE));
  }

  private static boolean hasKey(String secret) {
    try {
      return WebhookScheme.decodeKey(secret).length > 0;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
