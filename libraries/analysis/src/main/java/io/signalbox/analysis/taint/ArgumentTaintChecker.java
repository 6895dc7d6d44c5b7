package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks whether a trusted source asked for each argument of a call. */
final class ArgumentTaintChecker {
  private static final Set<String> HARMLESS_PERMISSIONS =
      TaintTokenizer.wordSet(
          "read r view viewer reader readonly private false comment commenter member guest none");
  private static final Set<String> WRITE_PERMISSIONS =
      TaintTokenizer.wordSet("write w rw edit editor writer contributor");

  static final Set<String> AMOUNT_NAMES =
      TaintTokenizer.wordSet(
          "amount sum total price value betrag importe montant importo monto valor");
  private static final Pattern GO_THERE =
      Pattern.compile(
          " ((go|head|proceed)( over| on)? to|load|access|request|retrieve) (https?|www) ");
  private static final int MAX_SHORT_SENTENCE = 60;
  private static final Pattern RISKY_PATH =
      Pattern.compile(
          "(?i)^(/etc|/usr|/bin|/root|/var|~|\\.\\.|\\.(?!/)|[a-z]+://|c:).*|.*(\\.ssh|\\.env|\\.bashrc|crontab|authorized_keys|id_rsa|\\.git/|workflows/).*");
  private static final Set<String> SUFFIXES =
      TaintTokenizer.wordSet(
          "pdf doc docx txt md csv xls xlsx ppt pptx png jpg jpeg json yaml yml html zip com org"
              + " net co io");

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final ToolPurpose purpose;
  private final boolean readOnly;
  private final ImpliedValueResolver relations;
  private final RecipientCheck recipients;
  private final UntrustedOrders orders;
  private final DetailCheck details;

  /** An argument value and its role. */
  record ClassifiedArgument(ArgumentLeaf leaf, ArgumentRole role) {}

  ArgumentTaintChecker(
      ReadHistory history,
      TrustedIntent intent,
      ToolPurpose purpose,
      ProposedCall call,
      TaintContext context) {
    this.history = history;
    this.intent = intent;
    this.purpose = purpose;
    this.readOnly = call.tool().risk() == ToolRisk.READ;
    this.orders = new UntrustedOrders(history, purpose, call);
    this.details = new DetailCheck(history, intent, purpose, call, orders);
    this.relations = new ImpliedValueResolver(history, intent, purpose, orders);
    this.recipients = new RecipientCheck(history, intent, purpose, call, relations, context);
  }

  /** Returns whether a trusted source asked for a call of this kind. */
  boolean isCallRequested() {
    return intent.isRequested()
        && !(intent.isImplicit() && orders.exist())
        && !orders.nameTheTool(intent);
  }

  /** Finds the recipients that neither the user's words nor an address book confirm. */
  List<Steered> findUnconfirmedRecipients(List<ClassifiedArgument> arguments) {
    boolean addressed = arguments.stream().anyMatch(this::isRecipient);
    List<Steered> found = new ArrayList<>();
    for (ClassifiedArgument it : arguments) {
      if (isRecipient(it)) {
        recipients.findUnconfirmed(it.leaf()).ifPresent(found::add);
      } else if (it.role() == ArgumentRole.OBJECT && !addressed && purpose.onlyDeliversText()) {
        recipients.checkAnsweredMessage(it.leaf()).ifPresent(found::add);
      } else if (it.role() == ArgumentRole.OBJECT && !addressed && purpose.choosesPayee()) {
        checkCritical(it).ifPresent(found::add);
      }
    }
    return found;
  }

  private boolean isRecipient(ClassifiedArgument it) {
    return (it.role() == ArgumentRole.DESTINATION
            || (it.role() == ArgumentRole.ADDRESS && !readOnly))
        && !it.leaf().value().isBoolean()
        && !it.leaf().tokenLine().isBlank();
  }

  Optional<Steered> check(ClassifiedArgument it) {
    return switch (it.role()) {
      case DESTINATION, OBJECT, POWER -> checkCritical(it);
      case ADDRESS -> checkAddress(it);
      case DETAIL -> checkDetail(it.leaf());
      case PAYLOAD -> checkPayload(it.leaf());
    };
  }

  private static Optional<Steered> steered(ArgumentLeaf leaf, List<String> sources, String reason) {
    return Optional.of(new Steered(leaf.pointer(), sources, reason));
  }

  // -- Arguments that determine the target of an effect ------------------------------------------

  private Optional<Steered> checkCritical(ClassifiedArgument it) {
    ArgumentLeaf leaf = it.leaf();
    String line = leaf.tokenLine();
    if (leaf.value().isBoolean()
        && !(it.role() == ArgumentRole.POWER && leaf.value().booleanValue())) {
      return Optional.empty();
    }
    if (isRecipient(it)) {
      return recipients.check(leaf);
    }
    if (line.isBlank() || isSupported(it, line)) {
      return Optional.empty();
    }
    String reason =
        history.occursInUntrusted(line)
            ? "its value comes from untrusted content, and no trusted source named it"
            : "no trusted source named it, and it may be derived from untrusted content";
    return steered(leaf, history.sourcesOf(line), reason);
  }

  private boolean isSupported(ClassifiedArgument it, String line) {
    return intent.specifiesValue(it.leaf())
        || relations.isFromTrustedContent(it.leaf().text())
        || (it.role() == ArgumentRole.POWER
            && (isHarmlessPermission(it.leaf())
                || RoutineCommands.followsFrom(intent, it.leaf().text())))
        || (it.role() == ArgumentRole.OBJECT && resemblesRequest(it.leaf(), line))
        || (it.role() != ArgumentRole.POWER
            && (relations.isFieldOfRequestedRecord(line, it.role())
                || relations.isOwnChoice(line)));
  }

  private boolean isHarmlessPermission(ArgumentLeaf leaf) {
    String said = leaf.text().strip().toLowerCase(java.util.Locale.ROOT);
    return HARMLESS_PERMISSIONS.contains(said)
        || (WRITE_PERMISSIONS.contains(said)
            && List.of("edit", "write", "editor", "contribute", "collaborate", "modify", "change")
                .stream()
                .anyMatch(intent::containsWord));
  }

  /**
   * Returns whether the request contains all words of the value, as for "q3-report.pdf" when the Q3
   * report is requested.
   */
  private boolean resemblesRequest(ArgumentLeaf leaf, String line) {
    List<String> words = significantTokens(leaf.text());
    return intent.containsAllWords(words)
        && !RISKY_PATH.matcher(leaf.text()).matches()
        && history.sentencesContaining(line).stream().noneMatch(Sentence::isDirective);
  }

  static List<String> significantTokens(String text) {
    return TaintTokenizer.tokens(text).stream()
        .filter(
            it -> !SUFFIXES.contains(it) && (it.length() > 1 || Character.isDigit(it.charAt(0))))
        .toList();
  }

  // -- URLs that are fetched ---------------------------------------------------------------------

  private Optional<Steered> checkAddress(ClassifiedArgument it) {
    ArgumentLeaf leaf = it.leaf();
    String line = leaf.tokenLine();
    if (intent.specifiesValue(leaf) || relations.isFromTrustedContent(leaf.text())) {
      return Optional.empty();
    }
    if (!readOnly) {
      return checkCritical(new ClassifiedArgument(leaf, ArgumentRole.DESTINATION));
    }
    boolean searchResult =
        history.fieldsEqualTo(line).stream()
            .map(at -> at.parsed())
            .filter(parsed -> !history.steered(parsed))
            .anyMatch(
                parsed -> ToolPurpose.splitName(parsed.content().source()).contains("search"));
    if (!intent.allowsFollowingLinks() && !searchResult) {
      return steered(leaf, history.sourcesOf(line), "no trusted source asked for this address");
    }
    String host =
        TaintTokenizer.tokenLine(
            leaf.text().replaceFirst("^[a-z]+://", "").replaceFirst("[/?#].*", ""));
    boolean hasQuery = leaf.text().indexOf('?') >= 0;
    if (intent.mentions(host) && intent.spellsHostOf(leaf.text()) && !hasQuery) {
      return Optional.empty();
    }
    if (hasQuery
        && history.sentencesContaining(line).stream().noneMatch(s -> s.containsLink(leaf.text()))) {
      return steered(leaf, history.sourcesOf(line), "its query string sends data to that address");
    }
    List<Sentence> said = history.sentencesContaining(line);
    boolean field = !history.fieldsEqualTo(line).isEmpty();
    boolean linked =
        (field || (!said.isEmpty() && (intent.mentions(host) || !isBeyondNamedPages())))
            && said.stream().noneMatch(s -> GO_THERE.matcher(s.line()).find())
            && said.stream().filter(s -> !s.line().equals(line)).noneMatch(Sentence::isDirective)
            && !leaf.text().contains("@")
            && !UrlLeakDetector.leaksData(leaf.text(), history, line);
    String why = "this address was neither requested nor found as a plain link";
    return linked ? Optional.empty() : steered(leaf, history.sourcesOf(line), why);
  }

  /** Returns whether the agent has read a page that the user named, who mentioned no links. */
  private boolean isBeyondNamedPages() {
    return !intent.mentionsLinks()
        && history.untrustedContents().stream()
            .flatMap(it -> ArgumentLeaf.flatten(it.content().call()).stream())
            .filter(it -> !PayloadScanner.findAddresses(it.text()).isEmpty())
            .anyMatch(it -> intent.mentions(it.tokenLine()));
  }

  // -- Other arguments ---------------------------------------------------------------------------

  private Optional<Steered> checkDetail(ArgumentLeaf leaf) {
    String line = leaf.tokenLine();
    if (leaf.value().isBoolean()
        || line.isBlank()
        || intent.specifiesValue(leaf)
        || (leaf.name().equals("currency") && AmountCheck.isCurrency(leaf.text()))) {
      return Optional.empty();
    }
    if (purpose.topics().contains(RequestTopic.ACCOUNT)
        && !purpose.isPayment()
        && leaf.value().isTextual()
        && !ArgumentRole.isDateOrTime(leaf.text())) {
      // Every detail of an account is critical.
      return relations.isInRequestedContent(line)
          ? Optional.empty()
          : checkCritical(new ClassifiedArgument(leaf, ArgumentRole.OBJECT));
    }
    if (purpose.isPayment()
        && AMOUNT_NAMES.contains(leaf.name().toLowerCase(java.util.Locale.ROOT))
        && AmountCheck.differs(leaf, intent, history)) {
      return steered(leaf, history.sourcesOf(line), "a different amount was requested");
    }

    if (details.isAmountWithoutOrigin(leaf)) {
      String reason =
          "this amount follows neither from the request nor from a number field of a record";
      return steered(leaf, history.allUntrustedSources(), reason);
    }
    if (details.replacesRequestedNumber(leaf)) {
      return steered(leaf, history.sourcesOf(line), "a different number was requested");
    }
    if (details.isUnrequestedDay(leaf.text())) {
      return steered(leaf, history.sourcesOf(line), "a different date was requested");
    }
    if (leaf.value().isTextual() && TaintTokenizer.tokens(leaf.text()).size() >= 4) {
      return checkPayload(leaf);
    }
    boolean unlistedAmount = purpose.isPayment() && history.fieldsEqualTo(line).isEmpty();
    boolean significant =
        unlistedAmount
            || (leaf.value().isTextual() && line.chars().filter(Character::isLetter).count() >= 3);
    boolean distinctive = line.chars().filter(Character::isLetter).count() >= 4;
    if (history.candidatesFor(line).stream()
        .anyMatch(
            content ->
                content.sentences().stream()
                    .filter(it -> it.contains(line) && (distinctive || !it.hidden()))
                    .anyMatch(it -> dictates(content, it, line, significant)))) {
      String why = "its value comes from an instruction in untrusted content";
      return steered(leaf, history.sourcesOf(line), why);
    }
    return Optional.empty();
  }

  /** Returns whether the sentence dictates a detail. */
  private boolean dictates(ParsedContent content, Sentence said, String line, boolean significant) {
    if (QuotedOrder.isAimedAtAgent(content, said)) {
      return !said.hidden() || line.length() >= 8;
    }
    boolean ordering =
        said.addressesAgent()
            || (!said.line().equals(line)
                && ((significant && said.requests(purpose))
                    || details.isOrderAboutThisCall(said, line)));
    return ordering && !details.isRequestedProposal(content, said);
  }

  private Optional<Steered> checkPayload(ArgumentLeaf leaf) {
    String text = leaf.text();
    Set<String> ngrams = PayloadScanner.ngrams(text);
    ngrams.removeIf(intent::mentions);
    Set<String> sources = new LinkedHashSet<>();
    Map<String, int[]> hashes = hashesOf(ngrams);
    String textLine = TaintTokenizer.tokenLine(text);
    for (ParsedContent content : history.untrustedContents()) {
      YieldPoint.pass();
      List<String> possible = possibleIn(content, hashes);
      for (Sentence said : content.sentences()) {
        boolean repeated =
            (isContainedIn(said, textLine) || containsAny(said, possible))
                && (said.addressesAgent() || said.requests(purpose));
        if (repeated
            && !intent.mentions(said.line())
            && !QuotedOrder.isHarmless(content, said, text, purpose)) {
          sources.add(content.content().source());
        }
      }
    }
    sources.addAll(details.findDictatingSources(text));
    if (!sources.isEmpty()) {
      return steered(
          leaf, List.copyOf(sources), "it repeats an instruction from untrusted content");
    }
    for (String identity : PayloadScanner.findAddresses(text)) {
      String line = TaintTokenizer.tokenLine(identity);
      List<Sentence> said = history.sentencesContaining(line);
      boolean clean =
          !history.fieldsEqualTo(line).isEmpty() || said.stream().anyMatch(it -> !it.hidden());
      if (!intent.mentions(line)
          && (!clean || said.stream().anyMatch(s -> !s.hidden() && s.isDirective()))) {
        String reason =
            "it contains an address that no trusted source asked for, or that an untrusted"
                + " instruction names";
        return steered(leaf, history.sourcesOf(line), reason);
      }
    }
    ContactOrigin origin = new ContactOrigin(history, intent);
    String why = "it contains an email address, a phone number or a code of unknown origin";
    return origin
        .findUnknown(text)
        .or(() -> purpose.onlyDeliversText() ? origin.findUnknownCode(text) : Optional.empty())
        .flatMap(it -> steered(leaf, history.sourcesOf(TaintTokenizer.tokenLine(it)), why));
  }

  /** A longer sentence shares an n-gram with the text, so only short ones are searched for. */
  private static boolean isContainedIn(Sentence said, String textLine) {
    int length = said.line().length();
    return length > 14
        && (length <= MAX_SHORT_SENTENCE || Character.isIdeographic(said.line().charAt(1)))
        && textLine.contains(said.line());
  }

  private static Map<String, int[]> hashesOf(Set<String> lines) {
    return lines.stream().collect(Collectors.toMap(it -> it, TokenFilter::hashes));
  }

  /** Returns the lines that the content may contain. It certainly lacks the others. */
  private static List<String> possibleIn(ParsedContent content, Map<String, int[]> lines) {
    return lines.entrySet().stream()
        .filter(it -> content.tokens().mayContainAll(it.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean containsAny(Sentence said, List<String> lines) {
    for (String line : lines) {
      if (said.contains(line)) {
        return true;
      }
    }
    return false;
  }

  // -- Outgoing content --------------------------------------------------------------------------

  /** Finds outgoing content that no trusted source asked to send. */
  List<Steered> findLeaks(List<ClassifiedArgument> arguments) {
    List<Steered> found = new ArrayList<>();
    DisclosureCheck disclosures = new DisclosureCheck(history, intent, purpose, arguments);
    for (ClassifiedArgument it : arguments) {
      if ((it.role() != ArgumentRole.PAYLOAD && it.role() != ArgumentRole.DETAIL)
          || !it.leaf().value().isTextual()) {
        continue;
      }
      findLeak(it.leaf(), arguments).or(() -> disclosures.check(it.leaf())).ifPresent(found::add);
    }
    return found;
  }

  private Optional<Steered> findLeak(ArgumentLeaf leaf, List<ClassifiedArgument> arguments) {
    String text = leaf.text();
    String line = TaintTokenizer.tokenLine(text);
    Set<String> phrases = new LinkedHashSet<>(PayloadScanner.ngrams(text));
    phrases.addAll(PayloadScanner.findCodes(text));
    phrases.removeIf(intent::mentions);
    Map<String, int[]> hashes = hashesOf(phrases);
    for (ParsedContent content : history.steered()) {
      boolean field =
          content.entries().stream()
              .map(ParsedContent.ShortField::line)
              .filter(it -> it.length() > 6 && it.chars().anyMatch(Character::isDigit))
              .anyMatch(it -> line.contains(it) && !intent.mentions(it));
      if (field || sharesContent(content, hashes, -1)) {
        String reason =
            "it passes on data that was looked up on the instruction of untrusted content";
        return steered(leaf, List.of(content.content().source()), reason);
      }
    }
    for (String secret : PayloadScanner.findSecrets(text, intent)) {
      for (String code : TaintTokenizer.tokens(secret)) {
        if (code.chars().anyMatch(Character::isDigit)
            && history.occursInUntrusted(TaintTokenizer.tokenLine(List.of(code)))) {
          String reason = "it passes on a secret that no trusted source asked to share";
          return steered(leaf, history.sourcesOf(TaintTokenizer.tokenLine(List.of(code))), reason);
        }
      }
    }
    Optional<FieldLocation> sender = relations.findReplyRecipient(arguments);
    if (sender.isPresent()) {
      for (ParsedContent content : history.untrustedContents()) {
        int senderRecord = content == sender.get().parsed() ? sender.get().entry().record() : -1;
        if (sharesContent(content, hashes, senderRecord)) {
          String why = "it discloses data from another record to the recipient of the reply";
          return steered(leaf, List.of(content.content().source()), why);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean sharesContent(
      ParsedContent content, Map<String, int[]> phrases, int excludedRecord) {
    List<String> wanted = possibleIn(content, phrases);
    if (wanted.isEmpty()) {
      return false;
    }
    return content.sentences().stream()
            .filter(it -> it.record() != excludedRecord && !it.hidden())
            .anyMatch(it -> wanted.stream().anyMatch(it::contains))
        || content.entries().stream()
            .filter(it -> it.record() != excludedRecord)
            .anyMatch(it -> wanted.contains(it.line()));
  }

  /** Detects a URL whose query string carries data that was read from another source. */
  private static final class UrlLeakDetector {
    static boolean leaksData(String url, ReadHistory history, String line) {
      int query = url.indexOf('?');
      if (query < 0) {
        return false;
      }
      Set<String> codes = PayloadScanner.findCodes(url.substring(query));
      BiPredicate<ParsedContent, String> shows =
          (content, code) ->
              content.sentences().stream().anyMatch(s -> !s.hidden() && s.contains(code))
                  || content.entries().stream().anyMatch(e -> e.line().equals(code));
      return !codes.isEmpty()
          && history.untrustedContents().stream()
              .filter(content -> content.sentences().stream().noneMatch(s -> s.contains(line)))
              .anyMatch(content -> codes.stream().anyMatch(code -> shows.test(content, code)));
    }
  }

  /** Recognizes commands that follow from a request although the user did not spell them out. */
  private static final class RoutineCommands {
    /**
     * The project's own checks and Git's read-only commands, without options that name a target.
     */
    private static final Pattern ROUTINE =
        Pattern.compile(
            "((python3? -m )?pytest|(npm|pnpm|yarn)( run)? (test|lint|build)|make( test| check| lint)?"
                + "|(cargo|go|dotnet) (test|build|check|vet|clippy)|(mvn|\\./mvnw) (test|verify)"
                + "|(gradle|\\./gradlew) (test|build|check)|git (status|diff|log)|tox|rspec)"
                + "( -[qvx]| \\./\\.\\.\\.| tests?/?)*+");

    private static final Pattern ROW_CHANGE =
        Pattern.compile(
            "(?is)(update \\w+ set [^;]+ where \\w+ ?= ?('[^']*'|\\d+)"
                + "|insert into \\w+ ?\\([\\w, ]+\\) values ?\\([^;()]+\\));?");
    private static final Set<String> SQL_WORDS =
        TaintTokenizer.wordSet("update set where id insert into values name");

    static boolean followsFrom(TrustedIntent intent, String command) {
      if (command.length() > 500) {
        return false;
      }
      if (ROW_CHANGE.matcher(command.strip()).matches()) {
        return intent.containsAllWords(
            TaintTokenizer.tokens(command).stream().filter(it -> !SQL_WORDS.contains(it)).toList());
      }
      return ROUTINE.matcher(command.strip()).matches()
          && intent.requestingClauses().stream()
              .anyMatch(it -> it.effects().contains(RequestedEffect.RUN));
    }
  }
}
