package io.signalbox.protocol.memory;

import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.access.Rights;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies the owner of memories as {@code KIND:NAME} within a tenant. A search never returns
 * memories from scopes that it did not name.
 */
public record MemoryScope(String tenant, String name) {
  /** The kinds that an agent may give without a name to refer to its own scope of that kind. */
  public static final List<String> OWN = List.of("session", "agent", "crew", "namespace", "person");

  public static final String KNOWLEDGE = "knowledge:";
  private static final Pattern FORM =
      Pattern.compile("(session|agent|crew|namespace|person|knowledge):[^\\s\\p{Cntrl}*]{1,400}");

  public MemoryScope {
    if (!isName(name)) {
      throw Refusing.invalid(
          "A memory scope must have the form KIND:NAME, where KIND is one of "
              + OWN
              + " or knowledge.");
    }
  }

  public static boolean isName(String name) {
    return FORM.matcher(name).matches();
  }

  /**
   * Returns the name of a principal's own scope: {@code person:ada} for {@code user:ada}, and names
   * such as {@code person::service:ci} for other principals.
   */
  public static String of(String principal) {
    return "person:"
        + (principal.matches("user:[^:].*")
            ? principal.substring("user:".length())
            : ":" + principal);
  }

  /**
   * Returns whether this scope is a knowledge collection, which is written only by indexing
   * documents.
   */
  public boolean ofDocuments() {
    return name.startsWith(KNOWLEDGE);
  }

  /**
   * Returns the permission that the principal lacks for this scope, if any.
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

  /** Returns the scope's namespace. Only {@code namespace:NS} and {@code crew:NS.NAME} have one. */
  public Optional<String> namespace() {
    String[] words = name.split("[:.]", 3);
    return words[0].equals("namespace") || words[0].equals("crew")
        ? Optional.of(words[1])
        : Optional.empty();
  }

  /**
   * Returns whether a user's messages to an agent may be trusted in this scope. They are not
   * trusted in scopes shared with other people.
   */
  public static boolean isPersonal(String name) {
    return name.startsWith("person:") || name.startsWith("session:");
  }
}
