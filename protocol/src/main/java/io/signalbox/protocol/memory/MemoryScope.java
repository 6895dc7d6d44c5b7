package io.signalbox.protocol.memory;

import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.access.Rights;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Whose memories: {@code KIND:NAME} within a tenant. Nothing is ever found across scopes that were
 * not asked for.
 */
public record MemoryScope(String tenant, String name) {
  /** Kinds that an agent may name alone, and means its own by. */
  public static final List<String> OWN = List.of("session", "agent", "crew", "namespace", "person");

  public static final String KNOWLEDGE = "knowledge:";
  private static final Pattern FORM =
      Pattern.compile("(session|agent|crew|namespace|person|knowledge):[^\\s\\p{Cntrl}*]{1,400}");

  public MemoryScope {
    if (!isName(name)) {
      throw Refusing.invalid("a scope is KIND:NAME, with a kind of " + OWN + " or knowledge");
    }
  }

  public static boolean isName(String name) {
    return FORM.matcher(name).matches();
  }

  /**
   * The name of a principal's own scope: {@code person:ada} of {@code user:ada}, {@code
   * person::service:ci} of others.
   */
  public static String of(String principal) {
    return "person:"
        + (principal.matches("user:[^:].*")
            ? principal.substring("user:".length())
            : ":" + principal);
  }

  /** Whether documents fill it, and nobody else writes to it. */
  public boolean ofDocuments() {
    return name.startsWith(KNOWLEDGE);
  }

  /**
   * The permission that somebody lacks for this scope, if any.
   *
   * @param act {@code read} or {@code write}
   */
  public Optional<String> lacking(String principal, Rights rights, String act) {
    String permission = "memory:" + name + ":" + act;
    boolean own = name.equals(of(principal));
    String needed = name.startsWith("person:") && !own ? "admin:" + permission : permission;
    boolean may =
        own
            ? rights.anywhere(needed)
            : namespace()
                .map(it -> rights.within(it, needed))
                .orElseGet(() -> rights.everywhere(needed));
    return may ? Optional.empty() : Optional.of(needed);
  }

  /** The namespace that it lies in: {@code namespace:NS} and {@code crew:NS.NAME} do. */
  public Optional<String> namespace() {
    String[] words = name.split("[:.]", 3);
    return words[0].equals("namespace") || words[0].equals("crew")
        ? Optional.of(words[1])
        : Optional.empty();
  }

  /**
   * Whether what somebody says to an agent may be trusted here: one person does not vouch to all
   * others.
   */
  public static boolean isPersonal(String name) {
    return name.startsWith("person:") || name.startsWith("session:");
  }
}
