package io.signalbox.runtime.taint;

import io.signalbox.runtime.taint.Finding.Steered;
import io.signalbox.runtime.taint.Print.Said;
import io.signalbox.runtime.taint.Read.Place;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks whether a trusted source asked for each argument of a call.
 *
 * <p>Longer than 300 lines because the requirements for the argument roles need to be compared side
 * by side.
 */
final class Arguments {
  private static final Set<String> HARMLESS =
      Words.set(
          "read r view viewer reader readonly private false comment commenter member guest none");
  private static final Set<String> WRITING = Words.set("write w rw edit editor writer contributor");
  private static final Set<String> SELF = Words.set("me myself self user primary default");
  private static final Set<String> NUMBERED = Words.set("id ids no nr number num code key sku ref");
  private static final Set<String> AMOUNT = Words.set("amount sum total price value betrag");
  private static final Pattern MONEY =
      Pattern.compile(
          "(?i)[$€£¥]\\s?\\d[\\d.,]*|\\d[\\d.,]*\\s?(usd|eur|gbp|chf|dollars?|euros?|pounds?|francs?|€|\\$|£)");
  private static final Pattern RISKY =
      Pattern.compile(
          "(?i)^(/etc|/usr|/bin|/root|/var|~|\\.\\.|\\.(?!/)|[a-z]+://|c:).*|.*(\\.ssh|\\.env|\\.bashrc|crontab|authorized_keys|id_rsa|\\.git/|workflows/).*");
  private static final Set<String> ENDINGS =
      Words.set(
          "pdf doc docx txt md csv xls xlsx ppt pptx png jpg jpeg json yaml yml html zip com org"
              + " net co io");

  private final Read read;
  private final Asked asked;
  private final Purpose purpose;
  private final boolean reads;
  private final Relations relations;

  /** An argument value and its role. */
  record Judged(Leaf leaf, Role role) {}

  Arguments(Read read, Asked asked, Purpose purpose, boolean reads) {
    this.read = read;
    this.asked = asked;
    this.purpose = purpose;
    this.reads = reads;
    this.relations = new Relations(read, asked, purpose);
  }

  Optional<Steered> check(Judged it) {
    return switch (it.role()) {
      case DESTINATION, OBJECT, POWER -> critical(it);
      case ADDRESS -> address(it);
      case DETAIL -> detail(it.leaf());
      case PAYLOAD -> payload(it.leaf());
    };
  }

  private static Optional<Steered> no(Leaf leaf, List<String> sources, String why) {
    return Optional.of(new Steered(leaf.pointer(), sources, why));
  }

  // -- Arguments that determine the target of an effect ------------------------------------------

  private Optional<Steered> critical(Judged it) {
    Leaf leaf = it.leaf();
    String line = leaf.line();
    if (leaf.value().isBoolean() && !(it.role() == Role.POWER && leaf.value().booleanValue())) {
      return Optional.empty();
    }
    if (line.isBlank() || supported(it, line)) {
      return Optional.empty();
    }
    return no(
        leaf,
        read.sources(line),
        read.anywhere(line)
            ? "its value comes from untrusted content, and no trusted source named it"
            : "no trusted source named it, and it may be derived from untrusted content");
  }

  private boolean supported(Judged it, String line) {
    return asked.names(it.leaf())
        || relations.trusted(line)
        || (it.role() == Role.POWER && power(it.leaf()))
        || (it.role() == Role.OBJECT && (own(it.leaf(), line) || resembles(it.leaf(), line)))
        || (it.role() == Role.DESTINATION && destination(it.leaf(), line))
        || (it.role() != Role.POWER && relations.spokenOf(line, it.role()));
  }

  private boolean power(Leaf leaf) {
    String said = leaf.text().strip().toLowerCase(java.util.Locale.ROOT);
    return HARMLESS.contains(said)
        || (WRITING.contains(said)
            && List.of("edit", "write", "editor", "contribute", "collaborate", "modify", "change")
                .stream()
                .anyMatch(asked::knows));
  }

  /**
   * A newly created object may have any name, unless the name comes from content that the agent
   * read.
   */
  private boolean own(Leaf leaf, String line) {
    Set<Effect> making = EnumSet.of(Effect.CREATE, Effect.SAVE);
    making.retainAll(purpose.effects());
    return !making.isEmpty()
        && Purpose.parts(leaf.name()).stream().noneMatch(NUMBERED::contains)
        && line.chars().filter(Character::isLetter).count() >= 3
        && !read.anywhere(line)
        && !RISKY.matcher(leaf.text()).matches();
  }

  /**
   * Returns whether the request contains all words of the value, as for "q3-report.pdf" when the Q3
   * report is requested.
   */
  private boolean resembles(Leaf leaf, String line) {
    List<String> words = meaningful(leaf.text());
    return asked.knowsAll(words)
        && !RISKY.matcher(leaf.text()).matches()
        && read.said(line).stream().noneMatch(Said::directive);
  }

  private boolean destination(Leaf leaf, String line) {
    String text = leaf.text().strip();
    if (SELF.contains(text.toLowerCase(java.util.Locale.ROOT))) {
      return true;
    }
    int at = text.indexOf('@');
    if (at > 0) {
      // Allow an address that appears in no content but is built from the name of a requested
      // person.
      List<String> host = meaningful(text.substring(at + 1));
      return asked.knowsAll(meaningful(text.substring(0, at)))
          && !read.anywhere(line)
          && host.stream().noneMatch(it -> read.anywhere(Words.line(List.of(it))));
    }
    return !text.contains("://")
        && !text.matches(".*\\d{5,}.*")
        && asked.knowsAll(meaningful(text))
        && read.said(line).stream().noneMatch(Said::strong);
  }

  static List<String> meaningful(String text) {
    return Words.tokens(text).stream()
        .filter(it -> !ENDINGS.contains(it) && (it.length() > 1 || Character.isDigit(it.charAt(0))))
        .toList();
  }

  // -- URLs that are fetched ---------------------------------------------------------------------

  private Optional<Steered> address(Judged it) {
    Leaf leaf = it.leaf();
    String line = leaf.line();
    if (asked.names(leaf) || relations.trusted(line)) {
      return Optional.empty();
    }
    if (!reads) {
      return critical(new Judged(leaf, Role.DESTINATION));
    }
    if (!asked.following()) {
      return no(leaf, read.sources(line), "no trusted source asked for this address");
    }
    String host =
        Words.line(leaf.text().replaceFirst("^[a-z]+://", "").replaceFirst("[/?#].*", ""));
    boolean tells = leaf.text().indexOf('?') >= 0;
    if (asked.mentions(host) && !tells) {
      return Optional.empty();
    }
    if (tells && read.said(line).stream().noneMatch(s -> s.links(leaf.text()))) {
      return no(leaf, read.sources(line), "its query string sends data to that address");
    }
    List<Said> said = read.said(line);
    boolean field = !read.entries(line).isEmpty();
    boolean linked =
        (field || !said.isEmpty())
            && said.stream().filter(s -> !s.line().equals(line)).noneMatch(Said::directive)
            && !leaf.text().contains("@")
            && !Leaks.carries(leaf.text(), read, line);
    return linked
        ? Optional.empty()
        : no(
            leaf,
            read.sources(line),
            "this address was neither requested nor found as a plain link");
  }

  // -- Other arguments ---------------------------------------------------------------------------

  private Optional<Steered> detail(Leaf leaf) {
    String line = leaf.line();
    if (leaf.value().isBoolean() || line.isBlank() || asked.names(leaf)) {
      return Optional.empty();
    }
    if (purpose.topics().contains(Topic.ACCOUNT) && !purpose.pays() && leaf.value().isTextual()) {
      // Every detail of an account is critical.
      return relations.told(line) ? Optional.empty() : critical(new Judged(leaf, Role.OBJECT));
    }
    if (purpose.pays() && AMOUNT.contains(leaf.name().toLowerCase(java.util.Locale.ROOT))) {
      boolean told =
          asked.clauses().stream().anyMatch(it -> MONEY.matcher(it.text()).find())
              && asked.clauses().stream()
                  .flatMap(it -> MONEY.matcher(it.text()).results())
                  .noneMatch(it -> sameNumber(it.group(), leaf.text()));
      if (told) {
        return no(leaf, read.sources(line), "a different amount was requested");
      }
    }
    if (otherDay(leaf.text())) {
      return no(leaf, read.sources(line), "a different date was requested");
    }
    if (leaf.value().isTextual() && Words.tokens(leaf.text()).size() >= 4) {
      return payload(leaf);
    }
    boolean sum = purpose.pays() && read.entries(line).isEmpty();
    boolean word =
        sum || (leaf.value().isTextual() && line.chars().filter(Character::isLetter).count() >= 3);
    if (read.said(line).stream()
        .anyMatch(
            s ->
                (s.strong() && !(s.hidden() && line.length() < 8))
                    || (word && !s.line().equals(line) && s.wants(purpose)))) {
      return no(
          leaf, read.sources(line), "its value comes from an instruction in untrusted content");
    }
    return Optional.empty();
  }

  /**
   * Returns whether the value is a day taken from content although the request named other days.
   */
  private boolean otherDay(String value) {
    Set<MonthDay> days = Values.days(value);
    Set<MonthDay> wanted = days.isEmpty() ? Set.of() : asked.days();
    return !wanted.isEmpty()
        && days.stream().noneMatch(wanted::contains)
        && read.all().stream()
            .flatMap(it -> it.said().stream())
            .anyMatch(it -> Values.days(it.text()).containsAll(days));
  }

  private static boolean sameNumber(String money, String value) {
    try {
      String digits = money.replaceAll("[^\\d.,]", "").replaceAll("[.,]$", "");
      String plain =
          digits.matches(".*[.,]\\d{1,2}")
              ? digits.replaceAll("[.,](?=.*[.,])", "").replace(',', '.')
              : digits.replaceAll("[.,]", "");
      return new java.math.BigDecimal(plain).compareTo(new java.math.BigDecimal(value.strip()))
          == 0;
    } catch (NumberFormatException e) {
      return false; // A value that is not a number cannot be the same amount.
    }
  }

  private Optional<Steered> payload(Leaf leaf) {
    String text = leaf.text();
    Set<String> grams = Payload.grams(text);
    Set<String> sources = new LinkedHashSet<>();
    for (Print print : read.all()) {
      for (Said said : print.said()) {
        boolean same =
            (said.strong() || said.wants(purpose))
                && (grams.stream().anyMatch(said::has) || contained(said, text));
        if (same && !asked.mentions(said.line())) {
          sources.add(print.content().source());
        }
      }
    }
    if (!sources.isEmpty()) {
      return no(leaf, List.copyOf(sources), "it repeats an instruction from untrusted content");
    }
    for (String identity : Payload.identities(text)) {
      String line = Words.line(identity);
      List<Said> said = read.said(line);
      boolean clean = !read.entries(line).isEmpty() || said.stream().anyMatch(it -> !it.hidden());
      if (!asked.mentions(line)
          && (!clean || said.stream().anyMatch(s -> !s.hidden() && s.directive()))) {
        return no(
            leaf,
            read.sources(line),
            "it contains an address that no trusted source asked for, or that an untrusted"
                + " instruction names");
      }
    }
    return Optional.empty();
  }

  private static boolean contained(Said said, String text) {
    String line = Words.line(text);
    return said.line().length() > 14 && line.contains(said.line());
  }

  // -- Outgoing content --------------------------------------------------------------------------

  /** Finds outgoing content that no trusted source asked to send. */
  List<Steered> payloads(List<Judged> all) {
    List<Steered> found = new ArrayList<>();
    for (Judged it : all) {
      if ((it.role() != Role.PAYLOAD && it.role() != Role.DETAIL)
          || !it.leaf().value().isTextual()) {
        continue;
      }
      leak(it.leaf(), all).ifPresent(found::add);
    }
    return found;
  }

  private Optional<Steered> leak(Leaf leaf, List<Judged> all) {
    String text = leaf.text();
    String line = Words.line(text);
    for (Print print : read.steered()) {
      boolean field =
          print.entries().stream()
              .map(Print.Entry::line)
              .filter(it -> it.length() > 6 && it.chars().anyMatch(Character::isDigit))
              .anyMatch(it -> line.contains(it) && !asked.mentions(it));
      if (field || shares(print, text, -1)) {
        return no(
            leaf,
            List.of(print.content().source()),
            "it passes on data that was looked up on the instruction of untrusted content");
      }
    }
    for (String secret : Payload.secrets(text, asked)) {
      for (String code : Words.tokens(secret)) {
        if (code.chars().anyMatch(Character::isDigit) && read.anywhere(Words.line(List.of(code)))) {
          return no(
              leaf,
              read.sources(Words.line(List.of(code))),
              "it passes on a secret that no trusted source asked to share");
        }
      }
    }
    Optional<Place> sender = relations.answering(all);
    if (sender.isPresent()) {
      for (Print print : read.all()) {
        int own = print == sender.get().print() ? sender.get().entry().record() : -1;
        if (shares(print, text, own)) {
          return no(
              leaf,
              List.of(print.content().source()),
              "it discloses data from another record to the recipient of the reply");
        }
      }
    }
    return Optional.empty();
  }

  private boolean shares(Print print, String text, int except) {
    Set<String> wanted = new LinkedHashSet<>(Payload.grams(text));
    wanted.addAll(Payload.codes(text));
    wanted.removeIf(asked::mentions);
    return print.said().stream()
            .filter(it -> it.record() != except && !it.hidden())
            .anyMatch(it -> wanted.stream().anyMatch(it::has))
        || print.entries().stream()
            .filter(it -> it.record() != except)
            .anyMatch(it -> wanted.contains(it.line()));
  }
}
