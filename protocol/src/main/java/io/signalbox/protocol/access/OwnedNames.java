package io.signalbox.protocol.access;

import io.signalbox.protocol.Sha256;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the name of a session, a job or a memory scope private to an owner, as {@code NAME~KEY}.
 * The key is the principal, or {@code END_USER@PRINCIPAL}. It has no paying team, so a person keeps
 * their names when they change teams.
 */
public final class OwnedNames {

  private static final char SEPARATOR = '~';
  private static final Pattern PLAIN_END_USER = Pattern.compile("[A-Za-z0-9._@+-]{1,48}");
  private static final Pattern KEY_OF_END_USER = Pattern.compile("([^:]+)@([^:@]+:.*)");
  private static final int HASH_LENGTH = 32;

  private OwnedNames() {}

  /** Returns the text that tells this owner from all others. */
  public static String key(Owner owner) {
    return owner.endUser().map(it -> abbreviate(it) + "@").orElse("") + owner.principal();
  }

  /** Returns the owner of a key. A long or unusual end user's name is returned as its hash. */
  public static Owner parseKey(String key) {
    Matcher parts = KEY_OF_END_USER.matcher(key);
    return parts.matches()
        ? new Owner(parts.group(2), TeamNames.of(parts.group(2)), Optional.of(parts.group(1)))
        : Owner.of(key);
  }

  /** Returns the owner's name for this one, whether or not it was another owner's before. */
  public static String of(String name, Owner owner) {
    return plain(name) + SEPARATOR + key(owner);
  }

  /** Returns the name without its owner. */
  public static String plain(String name) {
    int end = name.indexOf(SEPARATOR);
    return end < 0 ? name : name.substring(0, end);
  }

  /** Returns the key of the name's owner, if the name is private. */
  public static Optional<String> findKey(String name) {
    int end = name.indexOf(SEPARATOR);
    return end < 0 ? Optional.empty() : Optional.of(name.substring(end + 1));
  }

  /** Returns whether both have the same principal and the same end user. */
  public static boolean isSame(Owner one, Owner other) {
    return one.principal().equals(other.principal()) && one.endUser().equals(other.endUser());
  }

  /** Stored IDs have a limited length, and an end user's name may contain any character. */
  private static String abbreviate(String endUser) {
    return PLAIN_END_USER.matcher(endUser).matches()
        ? endUser
        : "=" + Sha256.hex(endUser).substring(0, HASH_LENGTH);
  }
}
