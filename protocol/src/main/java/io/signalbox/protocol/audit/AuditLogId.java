package io.signalbox.protocol.audit;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Identifies one of a tenant's audit log entities. The text form and entity id is {@code
 * tenant|number}. Identical entries always go to the same entity, so that it can count repetitions.
 */
public record AuditLogId(String tenant, int number) {
  /**
   * The number of audit log entities per tenant. One write stores all entries that reached an
   * entity since the last write.
   */
  public static final int LOGS_PER_TENANT = 4;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static AuditLogId parse(String text) {
    int bar = text.lastIndexOf('|');
    if (bar < 1) {
      throw new IllegalArgumentException("not an audit log id of the form tenant|number: " + text);
    }
    return new AuditLogId(text.substring(0, bar), Integer.parseInt(text.substring(bar + 1)));
  }

  /** Returns the entity that stores the entry. */
  public static AuditLogId of(AuditNote note) {
    int hash = (note.actor() + '|' + note.action() + '|' + note.target()).hashCode();
    return new AuditLogId(note.tenant(), Math.floorMod(hash, LOGS_PER_TENANT));
  }

  /** Returns the entity that stores this entity's entries while this one is set aside. */
  public AuditLogId substitute() {
    return new AuditLogId(tenant, number + LOGS_PER_TENANT);
  }

  @JsonValue
  public String text() {
    return tenant + "|" + number;
  }

  @Override
  public String toString() {
    return text();
  }
}
