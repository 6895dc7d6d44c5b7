package io.signalbox.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Sorts the sets of {@link Set#of} and {@link Set#copyOf}, whose order differs in each JVM. A value
 * then has the same JSON on every node and after a restart.
 */
final class UnorderedSetSerializer extends StdSerializer<Set<?>> {
  /** One serializer for each of the JDK's classes, which depend on the number of elements. */
  static final List<UnorderedSetSerializer> ALL =
      List.of(
          new UnorderedSetSerializer(Set.of(1, 2)), new UnorderedSetSerializer(Set.of(1, 2, 3)));

  private UnorderedSetSerializer(Set<?> example) {
    super(example.getClass(), false);
  }

  @Override
  public boolean isEmpty(SerializerProvider provider, Set<?> set) {
    return set.isEmpty();
  }

  @Override
  public void serialize(Set<?> set, JsonGenerator generator, SerializerProvider provider)
      throws IOException {
    generator.writeStartArray(set, set.size());
    for (Object element : set.stream().sorted(Comparator.comparing(Object::toString)).toList()) {
      provider.defaultSerializeValue(element, generator);
    }
    generator.writeEndArray();
  }
}
