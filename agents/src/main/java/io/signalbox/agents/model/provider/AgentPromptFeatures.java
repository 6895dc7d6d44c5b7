package io.signalbox.agents.model.provider;

import io.signalbox.formats.AttachmentMedia;
import io.signalbox.protocol.agent.Attachment;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The optional parts of an agent's prompt. Few providers state what a model accepts, so a request
 * begins with all of them, and loses one whenever the provider rejects it for that part. A rejected
 * request costs nothing.
 *
 * @param schema whether the provider is asked to enforce the output schema
 * @param refused the files that are left out because of their size, their number or an earlier call
 */
record AgentPromptFeatures(boolean schema, FileKinds files, Set<Attachment> refused) {
  static final AgentPromptFeatures ALL = without(Set.of());

  /** OpenRouter answers 404 and llama.cpp 500 if a model takes no images. */
  private static final Set<Integer> REJECTIONS = Set.of(400, 404, 415, 422, 500);

  private static final Pattern ABOUT_SCHEMA =
      Pattern.compile(
          "(?i)schema|response.?format|text.?format|output.?(format|config)|json.?(mode|object)"
              + "|grammar|structured|response.?mime|\\bformat\\b");
  private static final Pattern ABOUT_FILES =
      Pattern.compile(
          "(?i)image|media|\\bfile|document|pdf|audio|video|vision|modal|mime|base64|download"
              + "|content.{0,30}(type|string)");
  private static final Pattern ABOUT_SIZE =
      Pattern.compile(
          "(?i)\\d ?(mi?b|bytes|pixels)\\b|too (large|big)|dimensions|(file|image) size");

  /** The Base64 length below which no provider refuses a file for its size. */
  private static final int SMALL_FILE_LENGTH = 250_000;

  /**
   * The attachments that are sent, in the order in which they are tried. The others are only named.
   * The newest files are tried alone, because a damaged file of an earlier message, or the number
   * of files, must not keep every later one from the model.
   */
  enum FileKinds {
    ALL,
    /** Some providers take no links, and others cannot download one. */
    INLINE,
    IMAGES_AND_PDF,
    IMAGES,
    NEWEST,
    NEWEST_IMAGES,
    NONE;

    /** Selects from the files of each message. */
    Set<Attachment> select(List<List<Attachment>> byMessage) {
      Stream<Attachment> all = byMessage.stream().flatMap(List::stream);
      Stream<Attachment> files =
          switch (this) {
            case ALL -> all;
            case INLINE -> all.filter(it -> it.data().isPresent());
            case IMAGES_AND_PDF ->
                all.filter(
                    it -> isImage(it) || AttachmentMedia.typeOf(it).equals("application/pdf"));
            case IMAGES -> all.filter(FileKinds::isImage);
            case NEWEST -> newest(byMessage);
            case NEWEST_IMAGES -> newest(byMessage).filter(FileKinds::isImage);
            case NONE -> Stream.empty();
          };
      return files.collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the next choice that sends other files than every choice so far. */
    Optional<FileKinds> next(List<List<Attachment>> byMessage) {
      var selections =
          Stream.of(values()).filter(it -> it.compareTo(this) <= 0).map(it -> it.select(byMessage));
      List<Set<Attachment>> tried =
          selections.filter(it -> !it.isEmpty() || it.equals(select(byMessage))).toList();
      return Stream.of(values())
          .filter(it -> it.compareTo(this) > 0 && !tried.contains(it.select(byMessage)))
          .filter(it -> it == NONE || !it.select(byMessage).isEmpty())
          .findFirst();
    }

    private static Stream<Attachment> newest(List<List<Attachment>> byMessage) {
      var withFiles = byMessage.reversed().stream().filter(it -> !it.isEmpty());
      return withFiles.limit(1).flatMap(List::stream);
    }

    private static boolean isImage(Attachment file) {
      return AttachmentMedia.typeOf(file).matches("image/(png|jpe?g|gif|webp)");
    }
  }

  /** Returns all features except these files. */
  static AgentPromptFeatures without(Set<Attachment> refused) {
    return new AgentPromptFeatures(true, FileKinds.ALL, refused);
  }

  Set<Attachment> sentFiles(ModelRequest request) {
    return files.select(candidates(request));
  }

  Set<Attachment> leftOut(ModelRequest request) {
    Set<Attachment> sent = sentFiles(request);
    var omitted = request.attachments().filter(it -> !sent.contains(it));
    return omitted.collect(Collectors.toUnmodifiableSet());
  }

  private List<List<Attachment>> candidates(ModelRequest request) {
    return request.messages().stream()
        .filter(it -> !it.attachments().isEmpty())
        .map(it -> it.attachments().stream().filter(file -> !refused.contains(file)).toList())
        .toList();
  }

  /** Returns the features without the one that the provider has rejected, if there is one. */
  Optional<AgentPromptFeatures> after(ProviderCallException error, ModelRequest request) {
    if (error.tokens().isPresent() || !REJECTIONS.contains(error.failure().status())) {
      return Optional.empty();
    }
    String text = error.errorText();
    if (schema && request.agent().outputSchema().isPresent() && ABOUT_SCHEMA.matcher(text).find()) {
      return Optional.of(new AgentPromptFeatures(false, files, refused));
    }
    if (!ABOUT_FILES.matcher(text).find()) {
      return Optional.empty();
    }
    Set<Attachment> sent = sentFiles(request);
    List<Attachment> excess =
        ABOUT_SIZE.matcher(text).find()
            ? largest(sent)
            : FileCountLimit.excess(text, request.attachments().filter(sent::contains).toList());
    if (!excess.isEmpty()) {
      Set<Attachment> more =
          Stream.concat(refused.stream(), excess.stream()).collect(Collectors.toUnmodifiableSet());
      return Optional.of(new AgentPromptFeatures(schema, files, more));
    }
    return files.next(candidates(request)).map(it -> new AgentPromptFeatures(schema, it, refused));
  }

  /** Files of about the same size are left out together, so that few attempts are needed. */
  private static List<Attachment> largest(Set<Attachment> files) {
    int max = files.stream().mapToInt(it -> it.data().orElse("").length()).max().orElse(0);
    return files.stream()
        .filter(it -> it.data().orElse("").length() > Math.max(SMALL_FILE_LENGTH, max / 4 * 3))
        .toList();
  }

  /** Reads from a provider's error how many files a request may have. This class is pure. */
  static final class FileCountLimit {
    private static final Pattern STATED =
        Pattern.compile(
            "(?i)(?:more than|at most|up to|maximum of) (\\d{1,4}) (?:image|document|file)"
                + "|(?:too m(?:any|uch)|number of) (?:image|document|file|media).{0,60}?"
                + "(?:>|max(?:imum)?(?: allowed)?(?: is| of)?:?) ?\\(?(\\d{1,4})\\b");

    /**
     * Returns the oldest files that exceed the limit, or none if the error states no limit.
     *
     * @param sent the files of the request, with the oldest first
     */
    static List<Attachment> excess(String errorText, List<Attachment> sent) {
      Matcher stated = STATED.matcher(errorText);
      if (!stated.find()) {
        return List.of();
      }
      int limit = Integer.parseInt(stated.group(stated.group(1) == null ? 2 : 1));
      String words = stated.group().toLowerCase(Locale.ROOT);
      boolean images = words.contains("image");
      boolean countsAll = images == words.contains("document");
      List<Attachment> counted =
          sent.stream()
              .filter(it -> countsAll || images == AttachmentMedia.typeOf(it).startsWith("image/"))
              .toList();
      return counted.subList(0, Math.max(0, counted.size() - limit));
    }
  }
}
