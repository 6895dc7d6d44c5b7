package io.signalbox.protocol.catalog;

import java.util.regex.Pattern;

/** The syntax of resource names, and its description for error messages. */
public final class ResourceNameSyntax {
  public static final Pattern PATTERN = Pattern.compile("[A-Za-z0-9._-]{1,128}");
  public static final String RULE =
      "must be 1 to 128 characters of A-Z, a-z, 0-9, dot, underscore and dash";

  private ResourceNameSyntax() {}
}
