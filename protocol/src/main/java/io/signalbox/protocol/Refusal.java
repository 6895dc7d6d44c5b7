package io.signalbox.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A failure that a caller can cause. The HTTP module maps each kind to one problem document. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "refusal")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "notFound", value = Refusal.NotFound.class),
  @JsonSubTypes.Type(name = "conflict", value = Refusal.Conflict.class),
  @JsonSubTypes.Type(name = "notAllowed", value = Refusal.NotAllowed.class),
  @JsonSubTypes.Type(name = "invalid", value = Refusal.Invalid.class),
  @JsonSubTypes.Type(name = "tooBusy", value = Refusal.TooBusy.class),
})
public sealed interface Refusal extends Sent {
  String detail();

  /** The id of an {@link ErrorCode}. It is absent in a refusal from a node that predates codes. */
  Optional<String> code();

  /** Returns a copy with a more specific code. */
  default Refusal withCode(ErrorCode specific) {
    Optional<String> id = specific.asField();
    return switch (this) {
      case NotFound it -> new NotFound(it.detail(), id);
      case Conflict it -> new Conflict(it.detail(), it.faults(), id);
      case NotAllowed it -> new NotAllowed(it.detail(), it.rule(), id);
      case Invalid it -> new Invalid(it.detail(), it.faults(), id);
      case TooBusy it -> new TooBusy(it.detail(), it.retryAfter(), id);
    };
  }

  /** The resource does not exist or is not visible to the caller (404). */
  record NotFound(String detail, Optional<String> code) implements Refusal {
    @JsonCreator
    public NotFound {}

    public NotFound(String detail) {
      this(detail, ErrorCode.NOT_FOUND.asField());
    }
  }

  /** The request conflicts with the current state, optionally at specific locations (409). */
  record Conflict(String detail, List<ValidationError> faults, Optional<String> code)
      implements Refusal {
    @JsonCreator
    public Conflict {
      faults = List.copyOf(faults);
    }

    public Conflict(String detail, List<ValidationError> faults) {
      this(detail, faults, ErrorCode.CONFLICT.asField());
    }

    public Conflict(String detail) {
      this(detail, List.of());
    }
  }

  /** The request is not permitted by the named rule (403). */
  record NotAllowed(String detail, String rule, Optional<String> code) implements Refusal {
    @JsonCreator
    public NotAllowed {}

    public NotAllowed(String detail, String rule) {
      this(detail, rule, ErrorCode.forRule(rule).asField());
    }
  }

  /** The request is well-formed but invalid. All validation errors are listed (422). */
  record Invalid(String detail, List<ValidationError> faults, Optional<String> code)
      implements Refusal {
    @JsonCreator
    public Invalid {
      faults = List.copyOf(faults);
    }

    public Invalid(String detail, List<ValidationError> faults) {
      this(detail, faults, ErrorCode.INVALID_REQUEST.asField());
    }
  }

  /** The request cannot be accepted now and may be retried after the given time (503). */
  record TooBusy(String detail, Duration retryAfter, Optional<String> code) implements Refusal {
    @JsonCreator
    public TooBusy {}

    public TooBusy(String detail, Duration retryAfter) {
      this(detail, retryAfter, ErrorCode.UNAVAILABLE.asField());
    }
  }
}
