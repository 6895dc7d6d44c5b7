package io.signalbox.http.core;

import java.util.regex.Pattern;

/**
 * Says whose things a route touches, and so which check of owners precedes its handler. A route
 * below the path of a run, an approval, a memory scope or a definition must have a rule for it.
 */
public enum OwnerRule {
  /** The route touches nothing that has an owner. */
  NONE,
  /** The handler limits itself to what {@link ApiCall#visibility} allows. */
  HANDLER,
  /** The route shows every owner's content, so separated teams may not use it. */
  OVERSEERS,
  /** The route reads the run in its path. */
  RUN_READ,
  /** The route stops, continues or deletes the run in its path. */
  RUN_CONTROL,
  /** The route speaks for the owner of the run in its path. */
  RUN_FULL,
  /** The approval in the path has the namespace of its run. The handler checks the owner. */
  APPROVAL,
  /** The memory scope in the path may be a knowledge base. The handler checks other scopes. */
  MEMORY,
  /** Only the owners of the definition in the path may use the route. */
  DEFINITION,
  /**
   * The route answers with definitions, which gain the field {@code ownership}. A caller that may
   * only use one can read its interface.
   */
  DEFINITION_SHOW,
  /** The route creates the definition if it is missing. */
  DEFINITION_CREATE,
  /** The route creates the definition if it is missing, and answers with it. */
  DEFINITION_IMPORT,
  /** The route stores its body, which may name an owner, as a draft of the definition. */
  DEFINITION_DRAFT,
  /** The route stores its body, which may name an owner, and answers with the definition. */
  DEFINITION_SAVE;

  private static final Pattern DEFINITION_PATH =
      Pattern.compile(
          "/v1/(agents|crews|knowledge|openapi-services|suites|tools|workflows)((/\\{namespace})?/\\{name}(/.*)?)?");

  /** Returns whether the route's path names a run. */
  public boolean concernsRun() {
    return this == RUN_READ || this == RUN_CONTROL || this == RUN_FULL;
  }

  /** Returns whether this is one of the rules for the owners of definitions. */
  public boolean concernsDefinition() {
    return name().startsWith(DEFINITION.name());
  }

  /** A route that only uses a definition leaves the check to its handler and the catalog. */
  boolean fits(String pattern) {
    return concernsRun() == pattern.startsWith("/v1/runs/{id}")
        && (this == APPROVAL) == pattern.startsWith("/v1/approvals/{id}")
        && (this == MEMORY) == pattern.startsWith("/v1/memory/{scope}")
        && (this == HANDLER || concernsDefinition() == DEFINITION_PATH.matcher(pattern).matches());
  }
}
