package io.signalbox.protocol.quota;

import io.signalbox.protocol.Sent;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** A command for a tenant's quota entity, which another node forwards for a leaving node. */
public record QuotaMail(String tenant, QuotaCommand command) implements Sent {
  public static final ServiceKey<QuotaMail> KEY = ServiceKey.create(QuotaMail.class, "quota-mail");
}
