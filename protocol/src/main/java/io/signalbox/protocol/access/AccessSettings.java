package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.precondition.Precondition;
import java.util.Optional;

/**
 * A tenant's settings for access control, which the catalog stores as one resource.
 *
 * @param memberDefault whether keys without an exclusive role have the built-in role {@code member}
 * @param separated whether owners limit what callers see and change
 * @param defaults the release whose safe defaults apply. They override the other two settings,
 *     which apply again when the step is undone.
 * @param leadsDecideRepeats whether the paying team's leads are asked too about a repeated identity
 *     or a changed call, if its tool names no approvers; format level 13
 */
public record AccessSettings(
    boolean memberDefault,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean separated,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> defaults,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean leadsDecideRepeats) {
  @JsonCreator
  public AccessSettings {}

  /** Creates settings under which no lead decides a repeat. */
  public AccessSettings(boolean memberDefault, boolean separated, Optional<String> defaults) {
    this(memberDefault, separated, defaults, false);
  }

  /** Returns a copy under which leads do or do not decide repeats. */
  public AccessSettings withLeadsDecideRepeats(boolean decide) {
    return new AccessSettings(memberDefault, separated, defaults, decide);
  }

  /** The value of {@code defaults} that turns on the safe defaults. */
  public static final String SAFE_DEFAULTS = "0.7";

  /** The value with which a request turns them off. */
  public static final String RELEASED_DEFAULTS = "0.6";

  /** The settings of a tenant that has never changed them. */
  public static final AccessSettings INITIAL = new AccessSettings(true, false, Optional.empty());

  /** The resource kind under which the settings are stored. */
  public static final String KIND = "access-settings";

  /** The name of a tenant's only resource of that kind. */
  public static final String NAME = "tenant";

  /** The entity tag of the settings of a tenant that has stored none. */
  public static final String DEFAULT_ETAG = Precondition.tagOf(KIND);

  /** Returns the settings as they take effect. */
  public AccessSettings effective() {
    return defaults.isPresent()
        ? new AccessSettings(false, true, defaults, leadsDecideRepeats)
        : this;
  }
}
