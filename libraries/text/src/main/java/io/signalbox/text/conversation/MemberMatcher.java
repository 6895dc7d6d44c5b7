package io.signalbox.text.conversation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the member that a manager or a selector names, by its name or by the role that the manager
 * was shown. An answer that could mean several members names none. It is pure.
 */
public final class MemberMatcher {
  /** Precedes a member's role in the list of members that a manager's instructions end with. */
  public static final String ROLE_LABEL = "role: ";

  private static final Pattern LISTED_ROLE =
      Pattern.compile(
          "(?m)^- (\\S++) \\(" + ROLE_LABEL + "(?i:an? |the )?(.+?)\\.?(?:; [a-z]+: |\\)$)");
  private static final Pattern WITH_DETAILS =
      Pattern.compile("([^(\\n]++)\\((?!(?i:or|and|not)\\b).*\\)\\.?");
  private static final Set<String> TITLES = Set.of("the", "our", "agent", "member", "role");
  private static final Pattern LEADS_TO_MEMBER =
      Pattern.compile(
          "(next( speaker| up| to speak)?( is| should be| will be)|(over|it|this|turn|floor|task) to"
              + "|(goes|hand|pass|assign|delegate) to|hear from|call on|(i|we|i'll|i'd|will|should"
              + "|let's|please) (ask|pick|choose|select)|^ask|^let)$");
  private static final Pattern FOLLOWS_MEMBER =
      Pattern.compile(
          "((should|must|will|can|(needs |ought )?to) (now )?(speak|talk|go next|go first|be next"
              + "|be the next|answer|respond|reply|continue|handle|take (it|this|over|the next))"
              + "|(is |is up |is the |speaks |goes )?next)\\b");
  private static final Set<String> DOUBTS =
      Set.of("not", "no", "never", "neither", "nor", "or", "if", "unless", "doubt", "whether");

  /** A decision stands at the end of an answer, and each spelling costs one pass over the text. */
  private static final int MAX_LENGTH = 4_000;

  private final List<String> names;
  private final Map<String, String> roles = new HashMap<>();

  private record Mention(String member, PhraseOccurrence at) {}

  /**
   * Creates a matcher for a crew's members.
   *
   * @param instructions the manager's instructions, which list the members with their roles
   */
  public MemberMatcher(List<String> names, String instructions) {
    this.names = List.copyOf(names);
    LISTED_ROLE.matcher(instructions).results().forEach(it -> roles.put(it.group(1), it.group(2)));
  }

  /** Returns the name of the one member that the answer gives the turn or the task to. */
  public Optional<String> match(String answer) {
    if (answer.isBlank() || names.contains(answer.strip())) {
      return Optional.of(answer.strip()).filter(names::contains);
    }
    String whole = PhraseOccurrence.normalize(answer);
    String text = whole.substring(Math.max(0, whole.length() - MAX_LENGTH));
    Matcher detailed = WITH_DETAILS.matcher(text);
    return matchLabel(text)
        .or(() -> detailed.matches() ? matchLabel(detailed.group(1)) : Optional.empty())
        .or(() -> ChoiceMatcher.match(answer, names))
        .or(() -> matchRoleAsVote(text))
        .or(() -> matchSentence(text));
  }

  /** Matches a text that only names a member, such as "the Hotel Expert (hotels)". */
  private Optional<String> matchLabel(String text) {
    List<Mention> mentions = findMentions(text);
    StringBuilder rest = new StringBuilder(text);
    mentions.stream()
        .map(Mention::at)
        .forEach(it -> rest.replace(it.start(), it.end(), " ".repeat(it.end() - it.start())));
    return TITLES.containsAll(PhraseOccurrence.words(rest.toString())) && !text.contains("?")
        ? onlyMember(mentions.stream().map(Mention::member))
        : Optional.empty();
  }

  private Optional<String> matchRoleAsVote(String text) {
    return ChoiceMatcher.match(
            text, Stream.concat(names.stream(), roles.values().stream()).distinct().toList())
        .flatMap(role -> onlyMember(names.stream().filter(it -> role.equals(roles.get(it)))));
  }

  private Optional<String> matchSentence(String text) {
    List<Mention> mentions = findMentions(text);
    List<Mention> given = mentions.stream().filter(it -> isGivenTurn(it.at())).toList();
    return given.stream().anyMatch(it -> isListed(it, mentions))
        ? Optional.empty()
        : onlyMember(given.stream().map(Mention::member));
  }

  private static boolean isGivenTurn(PhraseOccurrence it) {
    List<String> before =
        it.wordsBefore().stream()
            .takeWhile(word -> !ConversationVocabulary.CONCLUSIONS.contains(word))
            .dropWhile(TITLES::contains)
            .toList();
    String clause = it.following().replaceFirst("^ ?\\([^)]*\\)", "").split("[.,;:!?\\n]", 2)[0];
    List<String> after =
        PhraseOccurrence.words(clause).stream().dropWhile(TITLES::contains).toList();
    return it.isAsserted()
        && before.stream().noneMatch(word -> DOUBTS.contains(word) || word.endsWith("n't"))
        && after.stream().limit(4).noneMatch(Set.of("later", "last", "after", "if")::contains)
        && (it.written().endsWith(" turn")
            || LEADS_TO_MEMBER.matcher(String.join(" ", before.reversed())).find()
            || FOLLOWS_MEMBER.matcher(String.join(" ", after)).lookingAt());
  }

  /** Returns whether the member is one of a pair, as in "flights and hotels". */
  private static boolean isListed(Mention one, List<Mention> all) {
    return all.stream()
        .filter(it -> !it.member().equals(one.member()))
        .anyMatch(it -> areJoined(one.at(), it.at()) || areJoined(it.at(), one.at()));
  }

  private static boolean areJoined(PhraseOccurrence first, PhraseOccurrence second) {
    return first.end() <= second.start()
        && first.text().substring(first.end(), second.start()).matches(" ?(and|or|&|/)( the)? ?");
  }

  /** A name wins over another member's role with the same spelling. */
  private List<Mention> findMentions(String text) {
    List<Mention> all = new ArrayList<>();
    for (String name : names) {
      Stream<String> role =
          Optional.ofNullable(roles.get(name)).stream()
              .filter(it -> names.stream().noneMatch(it::equalsIgnoreCase));
      Stream.concat(Stream.of(name), role)
          .flatMap(it -> ChoiceMatcher.spellings(it, List.of()))
          .flatMap(it -> Stream.of(it, it + "'s turn"))
          .flatMap(it -> PhraseOccurrence.find(text, it).reversed().stream().limit(5))
          .forEach(it -> all.add(new Mention(name, it)));
    }
    return all.stream()
        .filter(it -> all.stream().noneMatch(other -> it.at().isInside(other.at())))
        .toList();
  }

  private static Optional<String> onlyMember(Stream<String> members) {
    List<String> distinct = members.distinct().toList();
    return distinct.size() == 1 ? Optional.of(distinct.getFirst()) : Optional.empty();
  }
}
