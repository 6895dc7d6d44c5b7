package io.signalbox.agents.hands.openapi;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.openapi.Refs.At;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads one operation of a document according to the document's OpenAPI version. */
final class OperationReader {
  private static final Pattern PLACE = Pattern.compile("\\{([^{}]+)}");

  /** OpenAPI 3.0.3, Parameter Object: a parameter of such a name "SHALL be ignored". */
  private static final Set<String> IGNORED = ignored();

  private final Document document;
  private final Finder.Found found;
  private final List<String> answers;
  private final At item;
  private final At operation;
  private final SchemaReader schemas;

  /**
   * Creates a reader for a document that contains everything the operation needs.
   *
   * @param answers the response media types, for OpenAPI 3
   */
  OperationReader(Document document, Finder.Found found, List<String> answers) {
    this.document = document;
    this.found = found;
    this.answers = answers;
    this.item = document.refs().at(found.item());
    this.operation = document.refs().at(found.pointer());
    this.schemas = new SchemaReader(document.refs(), document.isNewest());
  }

  private static Set<String> ignored() {
    var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.addAll(Set.of("Accept", "Content-Type", "Authorization"));
    return names;
  }

  Operation read(String id) throws Setback {
    var parameters = new LinkedHashMap<String, Parameter>();
    var fields = new ArrayList<Parameter>();
    boolean files = false;
    var bodies = new BodyReader(document, operation, schemas);
    var body = document.isTwo() ? Optional.<Operation.Body>empty() : bodies.ofThree();
    for (var at : declared()) {
      switch (at.text("in")) {
        case "body" -> body = Optional.of(bodies.ofTwo(at));
        case "formData" -> {
          fields.add(parameter(at));
          files |= at.text("type").equals("file");
        }
        case "header" -> {
          if (!IGNORED.contains(at.text("name"))) {
            add(parameters, parameter(at));
          }
        }
        default -> add(parameters, parameter(at));
      }
    }
    PLACE
        .matcher(found.path())
        .results()
        .map(it -> Parameter.plain(it.group(1), "path").needed())
        .forEach(it -> parameters.putIfAbsent("path " + it.name(), it));
    new Security(document)
        .keys(operation.node())
        .forEach(it -> parameters.putIfAbsent(key(it), it));
    if (!fields.isEmpty()) {
      body = Optional.of(bodies.form(fields, files));
    }
    return new Operation(
        id,
        found.method(),
        new Servers(document).of(item.node(), operation.node()),
        found.path(),
        List.copyOf(parameters.values()),
        body,
        document.isTwo() ? document.list(operation.node(), "produces") : answers,
        schemas.schemas());
  }

  private static void add(Map<String, Parameter> parameters, Parameter parameter) {
    parameters.put(key(parameter), parameter);
  }

  private static String key(Parameter parameter) {
    return parameter.place() + " " + parameter.name();
  }

  /** The operation's parameters override those of its path item. */
  private List<At> declared() throws Setback {
    var all = new LinkedHashMap<String, At>();
    for (var owner : List.of(item, operation)) {
      var list = owner.at("parameters");
      for (int i = 0; i < list.node().size(); i++) {
        var at = document.refs().resolve(list.at(i));
        all.put(at.text("in") + " " + at.text("name"), at);
      }
    }
    return List.copyOf(all.values());
  }

  private Parameter parameter(At at) throws Setback {
    var place = at.text("in").equals("formData") ? "form" : at.text("in");
    var usual = Parameter.plain(at.text("name"), place);
    var node = at.node();
    var types = at.at("content");
    var type = types.node().isEmpty() ? "" : types.node().fieldNames().next();
    var schema =
        document.isTwo() ? at : type.isEmpty() ? at.at("schema") : types.at(type).at("schema");
    var style = node.path("style").asText(usual.style());
    boolean explode = Words.isYes(node.path("explode"), style.equals("form"));
    if (document.isTwo()) {
      var format = node.path("collectionFormat").asText("csv");
      explode = format.equals("multi");
      style =
          switch (format) {
            case "ssv" -> "spaceDelimited";
            case "tsv" -> "tabDelimited";
            case "pipes" -> "pipeDelimited";
            default -> usual.style();
          };
    }
    return new Parameter(
        at.text("name"),
        place,
        Words.isYes(node.path("required"), place.equals("path")),
        schema.node().isMissingNode() ? "" : schemas.add(schema),
        style,
        explode,
        Words.says(node, "allowReserved"),
        type);
  }
}
