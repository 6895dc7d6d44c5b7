package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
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
public final class Values {
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return Shape.of(type);
        }
      };

  private Values() {}

  /**
   * Returns the value with the function applied to every JSON value in it. Returns the same object
   * if nothing changed.
   */
  @SuppressWarnings("unchecked") // The result has the same class as the argument.
  public static <T> T map(T value, UnaryOperator<JsonNode> change) {
    return (T) any(value, change);
  }

  /** Passes every JSON value inside the value to the visitor. */
  static void each(Object value, Consumer<JsonNode> look) {
    switch (value) {
      case JsonNode node -> look.accept(node);
      case Optional<?> option -> {
        if (option.isPresent()) {
          each(option.get(), look);
        }
      }
      case List<?> list -> {
        for (Object item : list) {
          each(item, look);
        }
      }
      case Map<?, ?> map -> {
        for (Object item : map.values()) {
          each(item, look);
        }
      }
      case Record record -> eachPart(record, look);
      default -> {
        // Other types contain no JSON values.
      }
    }
  }

  private static void eachPart(Record record, Consumer<JsonNode> look) {
    for (Part part : SHAPES.get(record.getClass()).parts()) {
      if (part.mayHold()) {
        try {
          each(part.accessor().invoke(record), look);
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException(
              "Could not read the components of " + record.getClass() + ".", e);
        }
      }
    }
  }

  private static Object any(Object value, UnaryOperator<JsonNode> change) {
    return switch (value) {
      case JsonNode node -> change.apply(node);
      case Optional<?> option when option.isPresent() -> {
        Object was = option.get();
        Object is = any(was, change);
        yield is == was ? option : Optional.of(is);
      }
      case PSequence<?> list -> persistent(list, change);
      case List<?> list -> list(list, change);
      case PMap<?, ?> map -> persistent(map, change);
      case Map<?, ?> map -> map(map, change);
      case Record record -> record(record, change);
      default -> value;
    };
  }

  private static Object list(List<?> list, UnaryOperator<JsonNode> change) {
    boolean changed = false;
    List<Object> all = new ArrayList<>(list.size());
    for (Object was : list) {
      Object is = any(was, change);
      changed |= is != was;
      all.add(is);
    }
    return changed ? all : list;
  }

  private static Object map(Map<?, ?> map, UnaryOperator<JsonNode> change) {
    boolean changed = false;
    Map<Object, Object> all = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      Object is = any(entry.getValue(), change);
      changed |= is != entry.getValue();
      all.put(entry.getKey(), is);
    }
    return changed ? all : map;
  }

  @SuppressWarnings("unchecked") // A changed item keeps its type.
  private static <E> Object persistent(PSequence<E> list, UnaryOperator<JsonNode> change) {
    PSequence<E> now = list;
    int index = 0;
    for (Object was : list) {
      Object is = any(was, change);
      now = is == was ? now : now.with(index, (E) is);
      index++;
    }
    return now;
  }

  @SuppressWarnings("unchecked") // A changed value keeps its type.
  private static <K, V> Object persistent(PMap<K, V> map, UnaryOperator<JsonNode> change) {
    PMap<K, V> now = map;
    for (Map.Entry<K, V> entry : map.entrySet()) {
      Object is = any(entry.getValue(), change);
      now = is == entry.getValue() ? now : now.plus(entry.getKey(), (V) is);
    }
    return now;
  }

  private static Object record(Record record, UnaryOperator<JsonNode> change) {
    Shape shape = SHAPES.get(record.getClass());
    if (!shape.mayHold()) {
      return record;
    }
    try {
      boolean changed = false;
      Object[] parts = new Object[shape.parts().size()];
      for (int i = 0; i < parts.length; i++) {
        Part part = shape.parts().get(i);
        Object was = part.accessor().invoke(record);
        Object is = part.mayHold() ? any(was, change) : was;
        changed |= is != was;
        parts[i] = is;
      }
      return changed ? shape.constructor().newInstance(parts) : record;
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(
          "Could not create a copy of " + record.getClass() + ".", e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Could not read the components of " + record.getClass() + ".", e);
    }
  }

  private record Part(Method accessor, boolean mayHold) {}

  private record Shape(Constructor<?> constructor, List<Part> parts, boolean mayHold) {
    static Shape of(Class<?> type) {
      try {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
            Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        List<Part> parts = new ArrayList<>();
        for (RecordComponent component : components) {
          component.getAccessor().setAccessible(true);
          parts.add(
              new Part(
                  component.getAccessor(), mayHold(component.getGenericType(), new HashSet<>())));
        }
        return new Shape(constructor, List.copyOf(parts), parts.stream().anyMatch(Part::mayHold));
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
            when it.getRawType() instanceof Class<?> raw && isLookedThrough(raw) ->
            Arrays.stream(it.getActualTypeArguments()).anyMatch(inner -> mayHold(inner, seen));
        case Class<?> it when it.isRecord() ->
            seen.add(it)
                && Arrays.stream(it.getRecordComponents())
                    .anyMatch(part -> mayHold(part.getGenericType(), seen));
        case Class<?> it -> mayHold(it);
        default -> true;
      };
    }

    private static boolean isLookedThrough(Class<?> type) {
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
