package io.signalbox.knowledge.format;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** An XML element, or a text if its name is empty. Names have no namespace prefix. */
record XmlNode(String name, Map<String, String> attributes, List<XmlNode> children, String value) {
  static final XmlNode MISSING = new XmlNode("", Map.of(), List.of(), "");

  /** Parses a document. DTDs and external entities are never read. */
  static XmlNode parse(InputStream xml) throws IOException {
    return parse(xml, "", _ -> {});
  }

  /** Parses a document, and hands the elements with one name over instead of keeping them. */
  static XmlNode parse(InputStream xml, String streamed, Consumer<XmlNode> consumer)
      throws IOException {
    XMLInputFactory parsers = XMLInputFactory.newDefaultFactory();
    parsers.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    parsers.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    parsers.setProperty(XMLInputFactory.IS_COALESCING, true);
    parsers.setProperty("jdk.xml.maxElementDepth", 500);
    // Without a DTD, these limits would count only escapes such as &amp;.
    parsers.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    parsers.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    try (xml) {
      XMLStreamReader reader = parsers.createXMLStreamReader(xml);
      while (!reader.isStartElement()) {
        reader.next();
      }
      return read(reader, streamed, consumer);
    } catch (XMLStreamException e) {
      throw new IOException(e);
    }
  }

  private static XmlNode read(XMLStreamReader reader, String streamed, Consumer<XmlNode> consumer)
      throws XMLStreamException {
    String name = reader.getLocalName();
    Map<String, String> attributes = new HashMap<>();
    for (int i = 0; i < reader.getAttributeCount(); i++) {
      // An element can have both its own id and that of a relationship.
      boolean relation = String.valueOf(reader.getAttributeNamespace(i)).endsWith("/relationships");
      attributes.putIfAbsent(
          (relation ? "r:" : "") + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
    }
    List<XmlNode> children = new ArrayList<>();
    while (reader.next() != XMLStreamConstants.END_ELEMENT) {
      if (reader.isStartElement() && reader.getLocalName().equals(streamed)) {
        consumer.accept(read(reader, streamed, consumer));
      } else if (reader.isStartElement()) {
        children.add(read(reader, streamed, consumer));
      } else if (reader.isCharacters()) {
        children.add(new XmlNode("", Map.of(), List.of(), reader.getText()));
      }
    }
    return new XmlNode(name, Map.copyOf(attributes), List.copyOf(children), "");
  }

  boolean is(String other) {
    return name.equals(other);
  }

  boolean exists() {
    return !name.isEmpty();
  }

  String attribute(String key) {
    return attributes.getOrDefault(key, "");
  }

  int number(String key, int otherwise) {
    Integer number = Ints.tryParse(attribute(key));
    return number == null ? otherwise : number;
  }

  /** Follows a path of names, and returns {@link #MISSING} if it ends early. */
  XmlNode child(String... path) {
    XmlNode node = this;
    for (String step : path) {
      node = node.children.stream().filter(it -> it.is(step)).findFirst().orElse(MISSING);
    }
    return node;
  }

  List<XmlNode> all(String childName) {
    return children.stream().filter(it -> it.is(childName)).toList();
  }

  List<XmlNode> elements() {
    return children.stream().filter(XmlNode::exists).toList();
  }

  /** Returns the outermost descendants with a name. */
  List<XmlNode> find(String descendant) {
    List<XmlNode> found = new ArrayList<>();
    for (XmlNode it : children) {
      found.addAll(it.is(descendant) ? List.of(it) : it.find(descendant));
    }
    return found;
  }

  XmlNode first(String descendant) {
    return find(descendant).stream().findFirst().orElse(MISSING);
  }

  String text() {
    return value + children.stream().map(XmlNode::text).collect(Collectors.joining());
  }
}
