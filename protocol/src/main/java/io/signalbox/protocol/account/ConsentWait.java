package io.signalbox.protocol.account;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView;
import java.util.Optional;

/** The consent for which a call is held. The journal and the API name it by its {@link #rule}. */
public record ConsentWait(String server, String principal) {
  /** The kind of this wait in a run's view. */
  public static final String KIND = RunEvent.CallHeld.CONNECTION_KIND;

  private static final String PREFIX = KIND + ":";

  /** Returns the wait that the rule of a held call stands for, if it is one for consent. */
  public static Optional<ConsentWait> parse(String rule) {
    int slash = rule.indexOf('/');
    return rule.startsWith(PREFIX) && slash > 0
        ? Optional.of(
            new ConsentWait(rule.substring(PREFIX.length(), slash), rule.substring(slash + 1)))
        : Optional.empty();
  }

  /** Returns the first consent that the run waits for. */
  public static Optional<ConsentWait> of(RunView run) {
    return run.waitingFor().stream()
        .flatMap(it -> it.id().flatMap(ConsentWait::parse).stream())
        .findFirst();
  }

  /** Returns whether the run is a single tool call, whose caller gets the link in the response. */
  public static boolean isDirectCall(WorkflowRef workflow) {
    return workflow.namespace().equals("signalbox") && workflow.name().equals("call-tool");
  }

  /** Returns the rule, such as {@code connection:tracker/user:carol}. */
  public String rule() {
    return PREFIX + server + "/" + principal;
  }

  /** Returns the page at which the principal connects. It refuses everybody else. */
  public String link(String tenant, String publicUrl) {
    return publicUrl + new ConnectionKey(tenant, principal, server).consentPath();
  }

  /** Says what ends the wait. A service cannot open a link. */
  public String remedy(String tenant, String publicUrl) {
    return Owner.of(principal).isPerson()
        ? "%s must connect an account of %s at %s"
            .formatted(principal, server, link(tenant, publicUrl))
        : "%s needs a token for %s, or a person must lend it a connection"
            .formatted(principal, server);
  }
}
