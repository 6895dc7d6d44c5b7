package io.signalbox.protocol.encryption;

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
@JsonSerialize(using = ContentTextCodec.Serializer.class)
@JsonDeserialize(using = ContentTextCodec.Deserializer.class)
public @interface ErasableContent {
  /** Marks the strings inside an {@code Optional} or {@code Map} as content, but not a set. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
  @JacksonAnnotationsInside
  @JsonSerialize(contentUsing = ContentTextCodec.Serializer.class)
  @JsonDeserialize(contentUsing = ContentTextCodec.Deserializer.class)
  @interface Elements {}
}
