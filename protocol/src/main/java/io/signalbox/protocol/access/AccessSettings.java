package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * A tenant's settings for access control, which the catalog stores as one resource.
 *
 * @param memberDefault whether keys without an exclusive role have the built-in role {@code member}
 * @param separated whether owners limit what callers see and change
 */
public record AccessSettings(
    boolean memberDefault, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean separated) {
  /** The resource kind under which the settings are stored. */
  public static final String KIND = "access-settings";

  /** The name of a tenant's only resource of that kind. */
  public static final String NAME = "tenant";

  /** Returns the settings from which these roles were derived. */
  public static AccessSettings of(TenantRoles roles) {
    return new AccessSettings(roles.memberDefault(), roles.teams().separated());
  }
}
