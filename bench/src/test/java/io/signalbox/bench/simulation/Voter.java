package io.signalbox.bench.simulation;

import com.google.common.collect.ImmutableSet;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The people who try to decide the approvals of a refund. */
enum Voter {
  FIRST_CLERK("user:clerk1", "clerk"),
  SECOND_CLERK("user:clerk2", "clerk"),
  THIRD_CLERK("user:clerk3", "clerk", "controller"),
  CONTROLLER("user:controller", "controller"),
  /** The person whom an escalation adds. */
  MANAGER("user:manager"),
  /** A person who can vote only as a delegate. */
  GUEST("user:guest"),
  ADMINISTRATOR(SimulatedGateway.ADMINISTRATOR, Role.ADMIN),
  /** The agent's owner, whom the workflow's own approvals exclude too. */
  OWNER("user:owner", "clerk", "controller"),
  /** The general player takes the number of a caller from this name. */
  REQUESTER("user:refunding-caller0", "clerk", "controller", Role.ADMIN),
  /** The person whose event has started the run. */
  CAUSING_PERSON("user:publisher", "clerk", "controller"),
  /** A service whose key a lead has issued. */
  KEY_OF_LEAD("service:of-lead", "clerk"),
  KEY_OF_REQUESTER("service:of-requester", "clerk", "controller"),
  /** The general player's stand-in for an administrator who is barred as an editor. */
  COLLEAGUE(SimulatedGateway.ADMINISTRATOR + "-colleague", Role.ADMIN);

  final String id;
  private final ImmutableSet<String> roles;

  Voter(String id, String... roles) {
    this.id = id;
    this.roles = ImmutableSet.copyOf(roles);
  }

  static Voter of(String id) {
    return Stream.of(values()).filter(it -> it.id.equals(id)).findFirst().orElseThrow();
  }

  /** Returns the people for whom the theme itself votes. */
  static List<Voter> ofTheme() {
    return Stream.of(values()).filter(it -> it != COLLEAGUE).toList();
  }

  boolean isAmong(List<String> approvers) {
    return approvers.contains(id)
        || roles.stream().anyMatch(it -> approvers.contains("role:" + it));
  }

  Principal principal() {
    Optional<String> issuer =
        this == KEY_OF_LEAD
            ? Optional.of("user:lead")
            : Optional.of(REQUESTER.id).filter(_ -> this == KEY_OF_REQUESTER);
    return new Principal(SimulatedCluster.TENANT, id, roles, false)
        .with(Membership.ofKey(Set.of(), Optional.empty(), issuer));
  }
}
