package io.signalbox.protocol.seal;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a string that contains user or model content. Like every JSON value, it is stored encrypted
 * and can be erased. All other strings of an event stay readable permanently.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
@JacksonAnnotationsInside
@JsonSerialize(using = ContentText.Writing.class)
@JsonDeserialize(using = ContentText.Reading.class)
public @interface Content {
  /** Marks the strings inside an {@code Optional} or {@code Map} as content. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
  @JacksonAnnotationsInside
  @JsonSerialize(contentUsing = ContentText.Writing.class)
  @JsonDeserialize(contentUsing = ContentText.Reading.class)
  @interface Inside {}
}
