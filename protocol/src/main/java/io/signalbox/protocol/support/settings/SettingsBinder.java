package io.signalbox.protocol.support.settings;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CaseFormat;
import com.google.common.base.Throwables;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Reads a section of the settings into a record, which validates itself. The component {@code
 * maxBackoff} is read from the key {@code max-backoff}, and a component that is a record from a
 * section of its own. A blank text is an empty {@code Optional}. An error of the configuration
 * library or of the record's constructor is thrown unchanged.
 */
public final class SettingsBinder {
  private final Config section;
  private final Map<String, Object> given = new HashMap<>();

  /** Creates a binder for a record of which some components need more than one key's value. */
  public SettingsBinder(Config section) {
    this.section = section;
  }

  /** Reads every component from the section. */
  public static <T extends Record> T bind(Config section, Class<T> type) {
    return new SettingsBinder(section).bind(type);
  }

  /** Gives a component its value, so that it is not read. */
  public SettingsBinder with(String component, Object value) {
    given.put(component, value);
    return this;
  }

  /** Reads the components that have no value yet. */
  public <T extends Record> T bind(Class<T> type) {
    RecordComponent[] components = type.getRecordComponents();
    if (!Stream.of(components).map(RecordComponent::getName).toList().containsAll(given.keySet())) {
      throw new IllegalStateException(type + " lacks one of the components " + given.keySet());
    }
    Object[] values =
        Stream.of(components)
            .map(it -> given.containsKey(it.getName()) ? given.get(it.getName()) : read(it))
            .toArray();
    try {
      var constructor =
          type.getDeclaredConstructor(
              Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException thrown) {
        Throwables.throwIfUnchecked(thrown.getTargetException());
      }
      throw new IllegalStateException("The settings cannot be bound to " + type + ".", e);
    }
  }

  private Object read(RecordComponent component) {
    SettingKey named = component.getAnnotation(SettingKey.class);
    String key =
        named != null
            ? named.value()
            : CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, component.getName());
    if (component.getType().isRecord()) {
      return bind(section.getConfig(key), component.getType().asSubclass(Record.class));
    }
    boolean isSize = component.isAnnotationPresent(ByteSize.class);
    return switch (component.getGenericType().getTypeName().replaceAll("(\\w+\\.)+", "")) {
      case "boolean" -> section.getBoolean(key);
      case "int" -> isSize ? Math.toIntExact(section.getBytes(key)) : section.getInt(key);
      case "long" -> isSize ? section.getBytes(key).longValue() : section.getLong(key);
      case "double" -> section.getDouble(key);
      case "Duration" -> section.getDuration(key);
      case "String" -> section.getString(key);
      case "Path" -> Path.of(section.getString(key));
      case "URI" -> URI.create(section.getString(key));
      case "Optional<String>" -> ifSet(key).map(section::getString);
      case "Optional<Integer>" -> ifSet(key).map(section::getInt);
      case "Optional<Duration>" -> ifSet(key).map(section::getDuration);
      case "List<String>" -> section.getStringList(key);
      case "Set<String>" -> Set.copyOf(section.getStringList(key));
      case "Map<String, String>" -> strings(section.getConfig(key));
      default -> throw new IllegalStateException("No setting has the type of " + component + ".");
    };
  }

  private Optional<String> ifSet(String key) {
    return Optional.of(key).filter(it -> !section.getString(it).isBlank());
  }

  /** Reads a section of texts whose names the operator chooses. */
  public static Map<String, String> strings(Config section) {
    Map<String, String> values = new TreeMap<>();
    Set<String> names = section.root().keySet();
    names.forEach(it -> values.put(it, section.getString(ConfigUtil.joinPath(it))));
    return values;
  }

  /** Reads a section of sections whose names the operator chooses. */
  public static <T> Map<String, T> sections(Config section, BiFunction<String, Config, T> reader) {
    Map<String, T> values = new TreeMap<>();
    for (String name : section.root().keySet()) {
      values.put(name, reader.apply(name, section.getConfig(ConfigUtil.joinPath(name))));
    }
    return values;
  }

  /** Refuses a key of the section that reference.conf does not declare under this path. */
  public static void requireKnownKeys(Config section, String path) {
    Set<String> known = ConfigFactory.defaultReferenceUnresolved().getObject(path).keySet();
    for (String key : section.root().keySet()) {
      checkArgument(known.contains(key), "%s: unknown key %s", path, key);
    }
  }
}
