package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pcollections.PMap;
import org.pcollections.PSequence;

/**
 * Visits or replaces the JSON values inside any message, event or state. It descends into records,
 * optionals, lists and maps, including persistent collections, and leaves all other values
 * unchanged.
 */
@SuppressWarnings("ReferenceEquality") // Unchanged values are detected by identity.
public final class JsonValueWalker {
  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return RecordShape.of(type);
        }
      };

  private JsonValueWalker() {}

  /**
   * Returns the value with the function applied to every JSON value in it. Returns the same object
   * if nothing changed.
   */
  @SuppressWarnings("unchecked") // The result has the same class as the argument.
  public static <T> T map(T value, UnaryOperator<JsonNode> change) {
    return (T) mapAny(value, change);
  }

  /** Passes every JSON value inside the value to the visitor. */
  static void forEach(Object value, Consumer<JsonNode> visitor) {
    switch (value) {
      case JsonNode node -> visitor.accept(node);
      case Optional<?> option -> {
        if (option.isPresent()) {
          forEach(option.get(), visitor);
        }
      }
      case List<?> list -> {
        for (Object item : list) {
          forEach(item, visitor);
        }
      }
      case Map<?, ?> map -> {
        for (Object item : map.values()) {
          forEach(item, visitor);
        }
      }
      case Record record -> forEachComponent(record, visitor);
      default -> {
        // Other types contain no JSON values.
      }
    }
  }

  private static void forEachComponent(Record record, Consumer<JsonNode> visitor) {
    for (Component part : SHAPES.get(record.getClass()).parts()) {
      if (part.mayHold()) {
        forEach(part.read(record), visitor);
      }
    }
  }

  private static Object mapAny(Object value, UnaryOperator<JsonNode> change) {
    return switch (value) {
      case JsonNode node -> change.apply(node);
      case Optional<?> option when option.isPresent() -> {
        Object original = option.get();
        Object updated = mapAny(original, change);
        yield updated == original ? option : Optional.of(updated);
      }
      case PSequence<?> list -> mapPersistent(list, change);
      case List<?> list -> mapList(list, change);
      case PMap<?, ?> map -> mapPersistent(map, change);
      case Map<?, ?> map -> map(map, change);
      case Record record -> mapRecord(record, change);
      default -> value;
    };
  }

  private static Object mapList(List<?> list, UnaryOperator<JsonNode> change) {
    boolean changed = false;
    List<Object> copy = new ArrayList<>(list.size());
    for (Object original : list) {
      Object updated = mapAny(original, change);
      changed |= updated != original;
      copy.add(updated);
    }
    return changed ? copy : list;
  }

  private static Object map(Map<?, ?> map, UnaryOperator<JsonNode> change) {
    boolean changed = false;
    Map<Object, Object> copy = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      Object updated = mapAny(entry.getValue(), change);
      changed |= updated != entry.getValue();
      copy.put(entry.getKey(), updated);
    }
    return changed ? copy : map;
  }

  @SuppressWarnings("unchecked") // A changed item keeps its type.
  private static <E> Object mapPersistent(PSequence<E> list, UnaryOperator<JsonNode> change) {
    PSequence<E> current = list;
    int index = 0;
    for (Object original : list) {
      Object updated = mapAny(original, change);
      current = updated == original ? current : current.with(index, (E) updated);
      index++;
    }
    return current;
  }

  @SuppressWarnings("unchecked") // A changed value keeps its type.
  private static <K, V> Object mapPersistent(PMap<K, V> map, UnaryOperator<JsonNode> change) {
    PMap<K, V> current = map;
    for (Map.Entry<K, V> entry : map.entrySet()) {
      Object updated = mapAny(entry.getValue(), change);
      current = updated == entry.getValue() ? current : current.plus(entry.getKey(), (V) updated);
    }
    return current;
  }

  private static Object mapRecord(Record record, UnaryOperator<JsonNode> change) {
    RecordShape shape = SHAPES.get(record.getClass());
    if (!shape.mayHold()) {
      return record;
    }
    try {
      boolean changed = false;
      Object[] parts = new Object[shape.parts().size()];
      for (int i = 0; i < parts.length; i++) {
        Component part = shape.parts().get(i);
        Object original = part.read(record);
        Object updated = part.mayHold() ? mapAny(original, change) : original;
        changed |= updated != original;
        parts[i] = updated;
      }
      return changed ? shape.constructor().newInstance(parts) : record;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Could not create a copy of " + record.getClass() + ".", e);
    }
  }

  private record Component(Method accessor, boolean mayHold) {
    Object read(Record record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("Could not call " + accessor + ".", e);
      }
    }
  }

  private record RecordShape(Constructor<?> constructor, List<Component> parts, boolean mayHold) {
    static RecordShape of(Class<?> type) {
      try {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
            Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        List<Component> parts = new ArrayList<>();
        for (RecordComponent component : components) {
          component.getAccessor().setAccessible(true);
          parts.add(
              new Component(
                  component.getAccessor(), mayHold(component.getGenericType(), new HashSet<>())));
        }
        return new RecordShape(
            constructor, List.copyOf(parts), parts.stream().anyMatch(Component::mayHold));
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException("The record " + type + " has no canonical constructor.", e);
      }
    }

    /**
     * Decides from the declared type whether it can contain JSON, so that most components are never
     * read.
     *
     * @param seen the record types that are already being examined
     */
    private static boolean mayHold(Type type, Set<Type> seen) {
      return switch (type) {
        case ParameterizedType it
            when it.getRawType() instanceof Class<?> raw && isContainer(raw) ->
            Arrays.stream(it.getActualTypeArguments()).anyMatch(inner -> mayHold(inner, seen));
        case Class<?> it when it.isRecord() ->
            seen.add(it)
                && Arrays.stream(it.getRecordComponents())
                    .anyMatch(part -> mayHold(part.getGenericType(), seen));
        case Class<?> it -> mayHold(it);
        default -> true;
      };
    }

    private static boolean isContainer(Class<?> type) {
      return type == Optional.class
          || List.class.isAssignableFrom(type)
          || Map.class.isAssignableFrom(type);
    }

    private static boolean mayHold(Class<?> type) {
      return !type.isPrimitive()
          && !type.isEnum()
          && !type.isArray()
          && !CharSequence.class.isAssignableFrom(type)
          && !Number.class.isAssignableFrom(type)
          && !Temporal.class.isAssignableFrom(type)
          && !TemporalAmount.class.isAssignableFrom(type);
    }
  }
}
