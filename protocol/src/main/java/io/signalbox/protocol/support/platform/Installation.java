package io.signalbox.protocol.support.platform;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The platform of a node and the optional parts on its class path. */
public record Installation(Platform platform, Set<OptionalPart> parts) {
  private static final Installation CURRENT =
      detect(Platform.current(), Installation.class.getClassLoader());

  public Installation {
    parts = Set.copyOf(parts);
  }

  public static Installation current() {
    return CURRENT;
  }

  /** Looks for the parts without loading any of their classes. */
  static Installation detect(Platform platform, ClassLoader loader) {
    return new Installation(
        platform,
        Stream.of(OptionalPart.values())
            .filter(part -> loader.getResource(part.markerResource()) != null)
            .collect(Collectors.toSet()));
  }

  /** Returns why the part cannot be used and how to add it, or nothing if it can be used. */
  public Optional<String> whyUnavailable(OptionalPart part) {
    if (!part.existsFor(platform)) {
      return Optional.of(part.subject() + " is not available for " + platform.id() + ".");
    }
    if (parts.contains(part)) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s is not installed on this node. To add the optional part \"%s\", unpack"
                + " signalbox-%s-VERSION-%s.tar.gz into the installation folder and restart the"
                + " node. `./signalbox package` builds that archive.")
            .formatted(part.subject(), part.id(), part.id(), platform.id()));
  }
}
