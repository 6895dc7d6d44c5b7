package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import io.signalbox.cli.resource.SourceDocument;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One value of a LiteLLM file, which may be absent. Reading it does not mark it as imported. A
 * value of the wrong type causes an {@link UnusableSettingException}.
 */
record Setting(ImportLedger ledger, SourceDocument source, String path, JsonNode value) {
  private static final String ENVIRONMENT = "os.environ/";

  Setting get(String name) {
    String step = name.replace("~", "~0").replace("/", "~1");
    return new Setting(ledger, source, path + "/" + step, value.path(name));
  }

  /** Returns a setting that no file has. */
  Setting absent() {
    return new Setting(ledger, source, path, MissingNode.getInstance());
  }

  Setting or(Setting other) {
    return isSet() ? this : other;
  }

  boolean isSet() {
    return !value.isMissingNode() && !value.isNull() && !"".equals(value.textValue());
  }

  List<Setting> items() {
    require(!isSet() || value.isArray(), "must be a list");
    return IntStream.range(0, value.size())
        .mapToObj(it -> new Setting(ledger, source, path + "/" + it, value.get(it)))
        .toList();
  }

  List<String> texts() {
    return items().stream().map(Setting::requiredText).toList();
  }

  Map<String, Setting> fields() {
    require(!isSet() || value.isObject(), "must be a mapping");
    Map<String, Setting> fields = new LinkedHashMap<>();
    value.fieldNames().forEachRemaining(it -> fields.put(it, get(it)));
    return fields;
  }

  /** Returns the items, or none after reporting a value that is not a list. */
  List<Setting> itemsOrSkip() {
    return ledger.attempt(this, this::items).orElse(List.of());
  }

  List<Setting> children() {
    return value.isArray()
        ? items()
        : value.isObject() ? List.copyOf(fields().values()) : List.of();
  }

  /** Returns the environment variable that the value refers to. */
  Optional<String> variable() {
    var reference = Optional.ofNullable(value.textValue()).filter(it -> it.startsWith(ENVIRONMENT));
    Optional<String> name = reference.map(it -> it.substring(ENVIRONMENT.length()));
    boolean isVariable = name.stream().allMatch(it -> it.matches("[A-Za-z_]\\w{0,99}"));
    require(isVariable, "does not name an environment variable after " + ENVIRONMENT);
    return name;
  }

  /** Returns the text, or that of the environment variable to which it refers. */
  Optional<String> text() {
    require(!value.isContainerNode(), "must be a single value");
    Optional<String> variable = variable();
    if (variable.isEmpty()) {
      return Optional.of(value.asText()).filter(_ -> isSet());
    }
    Optional<String> text = ledger.findVariable(variable.get());
    require(
        text.isPresent(),
        "needs the environment variable %s. Set it and import again".formatted(variable.get()));
    return text;
  }

  String requiredText() {
    return text().orElseThrow(() -> unusable("is missing"));
  }

  Optional<BigDecimal> number() {
    Optional<String> text = text();
    String decimal = "(\\d{1,18}(\\.\\d{0,40})?|\\.\\d{1,40})([eE][-+]?\\d{1,2})?";
    boolean isDecimal = text.stream().allMatch(it -> it.matches(decimal));
    require(isDecimal, "must be a number that is not negative, without a unit or a separator");
    return text.map(BigDecimal::new);
  }

  /** Returns a whole number. */
  Optional<Long> count() {
    Optional<BigDecimal> number = number().map(BigDecimal::stripTrailingZeros);
    require(
        number.stream().allMatch(it -> it.scale() <= 0 && it.precision() - it.scale() < 16),
        "must be a whole number of at most 15 digits");
    return number.map(BigDecimal::longValue);
  }

  /** Returns a column of a database row as text, which is empty if the row lacks it. */
  String cell(String column) {
    return value.path(column).asText("");
  }

  /** LiteLLM stores times in UTC, without a zone. */
  Optional<Instant> time() {
    try {
      return text()
          .map(it -> it.replace(' ', 'T'))
          .map(it -> it.matches(".*(Z|[+-]\\d\\d:\\d\\d)") ? it : it + "Z")
          .map(it -> OffsetDateTime.parse(it).toInstant());
    } catch (DateTimeException _) {
      throw unusable("must be a time such as 2030-01-31T00:00:00");
    }
  }

  boolean isTrue() {
    String text = text().orElse("false").toLowerCase(Locale.ROOT);
    require(text.equals("true") || text.equals("false"), "must be true or false");
    return text.equals("true");
  }

  /** Marks a single value as imported, so that no field inside a value is marked by accident. */
  void carry(String resource) {
    if (!value.isEmpty()) {
      throw new IllegalStateException(path + " has parts, each of which must be marked.");
    }
    mark(Status.CARRIED, resource);
  }

  /** Marks the value as imported and returns it, for a resource that holds all of it. */
  JsonNode copyTo(String resource) {
    mark(Status.CARRIED, resource);
    return value.deepCopy();
  }

  void change(String explanation) {
    mark(Status.CHANGED, explanation);
  }

  void skip(String reason) {
    mark(Status.SKIPPED, reason);
  }

  void mark(Status status, String note) {
    if (!value.isMissingNode()) {
      ledger.record(toOutcome(status, note));
    }
  }

  SettingOutcome toOutcome(Status status, String note) {
    return new SettingOutcome(source.file(), source.lineOf(path), path, status, note);
  }

  void require(boolean holds, String problem) {
    if (!holds) {
      throw unusable(problem);
    }
  }

  UnusableSettingException unusable(String problem) {
    return new UnusableSettingException("The setting " + name() + " " + problem + ".");
  }

  /** Returns the last part of the path that is not a position in a list. */
  String name() {
    return path.replaceAll("(/\\d+)+$", "").replaceAll("(?s).*/", "");
  }

  @Override
  public String toString() {
    return path;
  }
}
