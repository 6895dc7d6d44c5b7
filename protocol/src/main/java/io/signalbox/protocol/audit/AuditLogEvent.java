package io.signalbox.protocol.audit;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The events in the journal of an audit log entity. New fields must be optional. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "noted", value = AuditLogEvent.Noted.class),
})
public sealed interface AuditLogEvent {
  /**
   * An action or refusal was recorded. See {@link AuditNote}.
   *
   * @param result {@code done}, {@code refused} or {@code failed}
   * @param count the number of identical entries that this event represents
   * @param since the time of the first entry, if it represents several
   */
  record Noted(
      String id,
      String actor,
      String action,
      String target,
      String result,
      Optional<String> rule,
      Optional<String> run,
      Optional<String> onBehalfOf,
      Map<String, String> detail,
      long count,
      Optional<Instant> since)
      implements AuditLogEvent {
    public Noted {
      detail = Map.copyOf(detail);
    }

    /** Creates the event for an entry. */
    public static Noted of(String id, AuditNote note, long count, Optional<Instant> since) {
      return new Noted(
          id,
          note.actor(),
          note.action(),
          note.target(),
          note.result().text(),
          note.rule(),
          note.run(),
          note.onBehalfOf(),
          note.detail(),
          count,
          since);
    }
  }
}
