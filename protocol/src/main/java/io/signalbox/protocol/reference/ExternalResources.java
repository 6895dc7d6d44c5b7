package io.signalbox.protocol.reference;

import java.util.Set;

/** The resources that exist outside a tenant's catalog, such as those from the settings. */
public interface ExternalResources {

  /** Returns the names of a tenant's resources of one kind. The method may block. */
  Set<String> names(String tenant, String kind);

  /**
   * Returns whether a resource exists although {@link #names} does not list it under that name. The
   * method may block.
   */
  default boolean hasUnlisted(String tenant, ResourceId id) {
    return false;
  }
}
