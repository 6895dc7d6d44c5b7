package io.signalbox.protocol.run;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sent;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * An envelope that holds a command and the id of its run. A node that is leaving the cluster hosts
 * no shards any more, so it sends its commands through another node. The actor registered under the
 * service key forwards it.
 */
public record RunMail(RunId run, RunCommand command) implements Sent {
  public static final ServiceKey<RunMail> KEY = ServiceKey.create(RunMail.class, "run-mail");
}
