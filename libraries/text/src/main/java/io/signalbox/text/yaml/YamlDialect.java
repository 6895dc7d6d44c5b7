package io.signalbox.text.yaml;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.events.ScalarEvent;

/** The rules for reading YAML. In both, {@code on}, {@code no}, dates and times are strings. */
public enum YamlDialect {
  /** Reads exactly one document with the core schema, and refuses merge keys and repeated keys. */
  STRICT,
  /** Reads the first document. A tagged scalar, or a number such as {@code 007}, is a string. */
  LENIENT;

  private static final Pattern UNAMBIGUOUS = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?");
  private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]{1,40}");
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]{1,40}|[0-9]{1,40}(\\.[0-9]{0,40})?)([eE][-+]?[0-9]{1,3})?");

  /** Returns the JSON of a scalar, unless it is a string. */
  Optional<String> literal(ScalarEvent scalar) {
    if (!scalar.isPlain() || (this == LENIENT && scalar.getTag() != null)) {
      return Optional.empty();
    }
    String text = scalar.getValue();
    return switch (this == LENIENT ? text.toLowerCase(Locale.ROOT) : text) {
      case "", "~", "null", "Null", "NULL" -> Optional.of("null");
      case "true", "True", "TRUE" -> Optional.of("true");
      case "false", "False", "FALSE" -> Optional.of("false");
      default ->
          this == STRICT ? number(text) : Optional.of(text).filter(UNAMBIGUOUS.asMatchPredicate());
    };
  }

  private static Optional<String> number(String text) {
    if (INTEGER.matcher(text).matches()) {
      return Optional.of(new BigInteger(text).toString());
    }
    return Optional.of(text)
        .filter(it -> FLOAT.matcher(it).matches() && Double.isFinite(Double.parseDouble(it)))
        .map(BigDecimal::new)
        .map(it -> it.unscaledValue() + "E" + -it.scale());
  }
}
