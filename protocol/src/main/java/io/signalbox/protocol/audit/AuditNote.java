package io.signalbox.protocol.audit;

import io.signalbox.protocol.Sent;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An audit entry for an action or refusal outside any run, such as a login, an administrative
 * change or a rejected request. Runs record their actions in their own journals.
 *
 * @param tenant the tenant whose trail contains it; {@link #NOBODY} if the tenant is not known
 * @param actor for example {@code user:carol}; {@code unknown} if the credential identified no
 *     principal
 * @param action for example {@code key.create} or {@code login}
 * @param target the object of the action, such as {@code key:key_12} or {@code route:POST /v1/runs}
 * @param rule the deciding rule, if any
 * @param run the run concerned, if any
 * @param onBehalfOf the principal for which an agent or service acted
 * @param detail further details, which never contain secrets and are truncated if too long
 */
public record AuditNote(
    String tenant,
    String actor,
    String action,
    String target,
    Result result,
    Optional<String> rule,
    Optional<String> run,
    Optional<String> onBehalfOf,
    Map<String, String> detail)
    implements Sent {
  /** The trail for entries that belong to no tenant. No tenant can have this name. */
  public static final String NOBODY = "-";

  private static final int LONGEST = 500;
  private static final int MOST = 16;

  /** The outcome of the action. */
  public enum Result {
    DONE,
    REFUSED,
    FAILED;

    /** Returns the stored name. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public AuditNote {
    actor = cut(actor);
    action = cut(action);
    target = cut(target);
    rule = rule.map(AuditNote::cut);
    run = run.map(AuditNote::cut);
    onBehalfOf = onBehalfOf.map(AuditNote::cut);
    Map<String, String> kept = new TreeMap<>();
    detail.entrySet().stream()
        .limit(MOST)
        .forEach(entry -> kept.put(cut(entry.getKey()), cut(entry.getValue())));
    detail = Map.copyOf(kept);
  }

  /** Creates an entry for a successful action. */
  public static AuditNote done(String tenant, String actor, String action, String target) {
    return new AuditNote(
        tenant,
        actor,
        action,
        target,
        Result.DONE,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of());
  }

  /** Creates an entry for an action that the given rule refused. */
  public static AuditNote refused(
      String tenant, String actor, String action, String target, String rule) {
    return new AuditNote(
        tenant,
        actor,
        action,
        target,
        Result.REFUSED,
        Optional.of(rule),
        Optional.empty(),
        Optional.empty(),
        Map.of());
  }

  /** Creates an entry for a failed action. */
  public static AuditNote failed(
      String tenant, String actor, String action, String target, String why) {
    return done(tenant, actor, action, target).ended(Result.FAILED).with("why", why);
  }

  /** Returns a copy with one more detail. */
  public AuditNote with(String name, String value) {
    Map<String, String> more = new TreeMap<>(detail);
    more.put(name, value);
    return new AuditNote(tenant, actor, action, target, result, rule, run, onBehalfOf, more);
  }

  /** Returns a copy that refers to the given run. */
  public AuditNote about(String id) {
    return new AuditNote(
        tenant, actor, action, target, result, rule, Optional.of(id), onBehalfOf, detail);
  }

  /** Returns a copy for an action taken on behalf of the given principal. */
  public AuditNote forWhom(String principal) {
    return new AuditNote(
        tenant, actor, action, target, result, rule, run, Optional.of(principal), detail);
  }

  private AuditNote ended(Result how) {
    return new AuditNote(tenant, actor, action, target, how, rule, run, onBehalfOf, detail);
  }

  private static String cut(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
  }
}
