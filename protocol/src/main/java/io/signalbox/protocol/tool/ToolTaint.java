package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An administrator's declaration of how far a tool's results are trusted and what its arguments
 * control.
 *
 * @param trusted whether its results may determine the destination of effects
 * @param trustedFields the result fields that are trusted even if the rest is not
 * @param sensitive whether its results must not be disclosed externally
 * @param outside whether a call discloses data externally although it counts as a read
 * @param arguments the role of each argument: {@code destination}, {@code object}, {@code power},
 *     {@code address}, {@code detail} or {@code payload}; other roles are inferred from name and
 *     value
 * @param onTainted {@code ask}, {@code block} or {@code allow} when untrusted content steers a
 *     call; the tenant's policy applies if absent
 * @param knownRecipients the recipients that an administrator has confirmed for this tool; an entry
 *     such as {@code *@firm.example} confirms a domain, and {@code tool:NAME} the entries of a
 *     directory
 */
public record ToolTaint(
    boolean trusted,
    List<String> trustedFields,
    boolean sensitive,
    boolean outside,
    Map<String, String> arguments,
    Optional<String> onTainted,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> knownRecipients) {
  private static final String DIRECTORY_PREFIX = "tool:";

  /** The empty declaration, which trusts nothing. */
  public static final ToolTaint NONE =
      new ToolTaint(false, List.of(), false, false, Map.of(), Optional.empty(), List.of());

  public ToolTaint {
    trustedFields = List.copyOf(trustedFields);
    arguments = Map.copyOf(arguments);
    knownRecipients = knownRecipients == null ? List.of() : List.copyOf(knownRecipients);
  }

  /** Returns the names of the tools that list known recipients. */
  public List<String> directories() {
    var directories = knownRecipients.stream().filter(it -> it.startsWith(DIRECTORY_PREFIX));
    return directories.map(it -> it.substring(DIRECTORY_PREFIX.length())).toList();
  }

  /** Creates a declaration without known recipients. */
  public ToolTaint(
      boolean trusted,
      List<String> trustedFields,
      boolean sensitive,
      boolean outside,
      Map<String, String> arguments,
      Optional<String> onTainted) {
    this(trusted, trustedFields, sensitive, outside, arguments, onTainted, List.of());
  }
}
