package io.signalbox.protocol.precondition;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The {@code If-Match} and {@code If-None-Match} headers of a request that changes a stored
 * resource (RFC 9110, section 13). The resource's store checks them in the transaction of the
 * change, while it holds a lock that every change of that resource takes.
 *
 * @param kind the kind that the request addresses; what it changes in passing is not checked
 */
public record Precondition(String kind, Optional<String> ifMatch, Optional<String> ifNoneMatch) {
  /** Allows every change. */
  public static final Precondition NONE = new Precondition("", Optional.empty(), Optional.empty());

  /** The precondition of the request that this thread serves. */
  public static final ScopedValue<Precondition> CURRENT = ScopedValue.newInstance();

  /** The kinds that the catalog does not store under a name of their own. */
  public static final String OWNER = "owner";

  public static final String WORKFLOW_VERSION = "workflow-version";
  public static final String SEARCH = "search";
  public static final String HOLD = "hold";
  public static final String RETENTION = "retention";

  /**
   * A proxy that compresses a response weakens its tag or adds the coding to it. The gateway issues
   * neither form, so both still name exactly one version.
   */
  private static final Pattern DECORATION =
      Pattern.compile("^(W/)?\"|(-(gzip|br|zstd|deflate))?\"$");

  /**
   * Reads the tag of the stored resource, or nothing if there is none.
   *
   * @param <E> the failure of the store
   */
  @FunctionalInterface
  public interface TagReader<E extends Exception> {
    Optional<String> read() throws E;
  }

  /** Returns the precondition of this thread's request. Call it before leaving the thread. */
  public static Precondition current() {
    return CURRENT.orElse(NONE);
  }

  /**
   * Returns the quoted entity tag for the values that identify a version. A reader can test guesses
   * against a tag, so none of them may depend on a secret.
   */
  public static String tagOf(Object... values) {
    String[] texts = Stream.of(values).map(Object::toString).toArray(String[]::new);
    return '"' + Sha256.hexOfLines(texts).substring(0, 20) + '"';
  }

  /** Returns the refusal that is answered with 412. */
  public static RefusalException failure(String detail) {
    return RefusalException.conflict(detail).withCode(ErrorCode.PRECONDITION_FAILED);
  }

  /** Refuses the change unless it holds. The tag is read only if the request depends on it. */
  public <E extends Exception> void check(String storedKind, TagReader<E> reader) throws E {
    if (!kind.equals(storedKind) || (ifMatch.isEmpty() && ifNoneMatch.isEmpty())) {
      return;
    }
    Optional<String> stored = reader.read();
    if (ifMatch.isPresent() && !matches(ifMatch.get(), stored)) {
      throw failure(
          stored.isEmpty()
              ? "The resource does not exist, so If-Match fails. It may have been deleted."
              : "The resource has changed since the version that If-Match names. Read it again, and repeat the change with its new ETag.");
    }
    if (ifNoneMatch.isPresent() && matches(ifNoneMatch.get(), stored)) {
      throw failure("The resource already exists, so If-None-Match fails. Choose another name.");
    }
  }

  private static boolean matches(String header, Optional<String> stored) {
    List<String> tags = Arrays.stream(header.split(",")).map(Precondition::opaquePart).toList();
    return stored.isPresent()
        && (header.strip().equals("*") || tags.contains(opaquePart(stored.get())));
  }

  private static String opaquePart(String tag) {
    return DECORATION.matcher(tag.strip()).replaceAll("");
  }
}
