package io.signalbox.knowledge.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** The parts of a zipped document. The process's limits bound what they may expand to. */
record ZipPackage(ZipFile zip) {
  /** A relationship of Office Open XML. {@code type} is the last word of its URI. */
  record PartLink(String id, String type, String target) {}

  boolean has(String part) {
    return zip.getEntry(part) != null;
  }

  InputStream open(String part) throws IOException {
    ZipArchiveEntry entry = zip.getEntry(part);
    if (entry == null) {
      // Part names ignore case, and some programs write them with backslashes.
      entry =
          Collections.list(zip.getEntries()).stream()
              .filter(it -> it.getName().replace('\\', '/').equalsIgnoreCase(part))
              .findFirst()
              .orElseThrow(() -> new NoSuchFileException(part));
    }
    return zip.getInputStream(entry);
  }

  byte[] bytes(String part) throws IOException {
    try (InputStream content = open(part)) {
      return content.readAllBytes();
    }
  }

  XmlNode xml(String part) throws IOException {
    return XmlNode.parse(open(part));
  }

  /** Returns a part that a document need not have. */
  XmlNode optionalXml(String part) {
    try {
      return xml(part);
    } catch (NoSuchFileException _) {
      return XmlNode.MISSING;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<PartLink> links(String part) {
    return relationships(part).stream()
        .map(
            it ->
                new PartLink(
                    it.attribute("Id"),
                    it.attribute("Type").substring(it.attribute("Type").lastIndexOf('/') + 1),
                    resolve(part, it.attribute("Target"))))
        .toList();
  }

  /** Returns the parts of one type that a part links to. */
  List<String> targets(String part, String type) {
    return links(part).stream().filter(it -> it.type().equals(type)).map(PartLink::target).toList();
  }

  /** Returns the addresses of a part's hyperlinks by their ids. */
  Map<String, String> addresses(String part) {
    return relationships(part).stream()
        .filter(it -> it.attribute("Type").endsWith("/hyperlink"))
        .collect(
            Collectors.toMap(it -> it.attribute("Id"), it -> it.attribute("Target"), (a, _) -> a));
  }

  private List<XmlNode> relationships(String part) {
    int name = part.lastIndexOf('/') + 1;
    return optionalXml(part.substring(0, name) + "_rels/" + part.substring(name) + ".rels")
        .all("Relationship");
  }

  XmlNode linkedXml(String part, String type) {
    return targets(part, type).stream().findFirst().map(this::optionalXml).orElse(XmlNode.MISSING);
  }

  String target(String part, String id) {
    return links(part).stream()
        .filter(it -> it.id().equals(id))
        .map(PartLink::target)
        .findFirst()
        .orElse("");
  }

  static String fileName(String part) {
    return part.substring(part.lastIndexOf('/') + 1);
  }

  /** Resolves a reference within the archive. */
  static String resolve(String base, String reference) {
    String decoded =
        URLDecoder.decode(
            reference.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"),
            StandardCharsets.UTF_8);
    String path =
        decoded.startsWith("/") ? decoded : base.substring(0, base.lastIndexOf('/') + 1) + decoded;
    Deque<String> steps = new ArrayDeque<>();
    for (String step : path.split("/", -1)) {
      if (step.equals("..")) {
        steps.pollLast();
      } else if (!step.isEmpty() && !step.equals(".")) {
        steps.add(step);
      }
    }
    return String.join("/", steps);
  }
}
