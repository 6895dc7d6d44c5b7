package io.signalbox.scim;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.scim.ScimResponses;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A filter of RFC 7644, section 3.4.2.2, which tests a resource or one element of a list. */
sealed interface ScimFilter {
  boolean matches(JsonNode node);

  /** Returns the equalities of simple attributes that every match fulfils. */
  default List<Comparison> equalities() {
    return List.of();
  }

  record And(List<ScimFilter> terms) implements ScimFilter {
    @Override
    public boolean matches(JsonNode node) {
      return terms.stream().allMatch(it -> it.matches(node));
    }

    @Override
    public List<Comparison> equalities() {
      return terms.stream().flatMap(it -> it.equalities().stream()).toList();
    }
  }

  record Or(List<ScimFilter> terms) implements ScimFilter {
    @Override
    public boolean matches(JsonNode node) {
      return terms.stream().anyMatch(it -> it.matches(node));
    }
  }

  record Not(ScimFilter term) implements ScimFilter {
    @Override
    public boolean matches(JsonNode node) {
      return !term.matches(node);
    }
  }

  record Present(List<Step> path) implements ScimFilter {
    @Override
    public boolean matches(JsonNode node) {
      return select(path, node).anyMatch(it -> !"".equals(it.textValue()));
    }
  }

  /** Matches if any value of the attribute does. The operator is never {@code ne}. */
  record Comparison(List<Step> path, String operator, JsonNode value) implements ScimFilter {
    private static final Set<String> TIMES = Set.of("created", "lastModified");

    ScimAttribute attribute() {
      return path.getLast().attribute();
    }

    @Override
    public List<Comparison> equalities() {
      return operator.equals("eq") && path.size() == 1 ? List.of(this) : List.of();
    }

    @Override
    public boolean matches(JsonNode node) {
      String expected = text(value);
      return select(path, node).map(this::text).anyMatch(actual -> compare(actual, expected));
    }

    private boolean compare(String actual, String expected) {
      return switch (operator) {
        case "co" -> actual.contains(expected);
        case "sw" -> actual.startsWith(expected);
        case "ew" -> actual.endsWith(expected);
        case "gt" -> actual.compareTo(expected) > 0;
        case "ge" -> actual.compareTo(expected) >= 0;
        case "lt" -> actual.compareTo(expected) < 0;
        case "le" -> actual.compareTo(expected) <= 0;
        default -> actual.equals(expected);
      };
    }

    /** Returns a text whose order is that of the values. */
    private String text(JsonNode node) {
      String text = node.asText();
      if (!TIMES.contains(attribute().name())) {
        return attribute().is(ScimAttribute.Trait.CASE_EXACT)
            ? text
            : text.toLowerCase(Locale.ROOT);
      }
      try {
        return "%020d".formatted(OffsetDateTime.parse(text).toInstant().toEpochMilli());
      } catch (DateTimeParseException _) {
        throw ScimResponses.badRequest(
            "invalidFilter", "%s is not a time such as \"2030-01-31T00:00:00Z\".".formatted(node));
      }
    }
  }

  /** One attribute of a path, with the filter that selects some of its elements. */
  record Step(ScimAttribute attribute, Optional<ScimFilter> filter) {
    Step(ScimAttribute attribute) {
      this(attribute, Optional.empty());
    }

    boolean selects(JsonNode element) {
      return filter.isEmpty() || filter.get().matches(element);
    }
  }

  private static Stream<JsonNode> select(List<Step> path, JsonNode node) {
    Stream<JsonNode> values = Stream.of(node);
    for (Step step : path) {
      var elements = values.flatMap(it -> ScimAttribute.elements(it.path(step.attribute().name())));
      values = elements.filter(step::selects);
    }
    return values;
  }
}
