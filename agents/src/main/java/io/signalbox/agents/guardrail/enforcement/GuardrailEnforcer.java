package io.signalbox.agents.guardrail.enforcement;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.ImmutableBiMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.signalbox.agents.guardrail.AppliedCheck;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.DetectorRegistry;
import io.signalbox.agents.guardrail.GuardrailEvaluator;
import io.signalbox.agents.guardrail.Redactor;
import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.pii.PseudonymText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates guardrails on content and returns the content with sensitive values replaced by
 * pseudonyms. Methods block, so call them on a virtual thread.
 */
public final class GuardrailEnforcer {
  private static final Logger LOG = LoggerFactory.getLogger(GuardrailEnforcer.class);

  private final GuardrailEvaluator evaluator;
  private final PseudonymStore pseudonyms;
  private final DatabaseOutage outage;
  private final Duration timeout;
  private final List<String> skippedMediaTypes;
  private final MessageInspector messages = new MessageInspector(this);

  /**
   * Creates an enforcer that waits up to the timeout for the pseudonym store.
   *
   * @param skippedMediaTypes the starts of the media types of files that pass unread
   */
  public GuardrailEnforcer(
      GuardrailEvaluator evaluator,
      PseudonymStore pseudonyms,
      DatabaseOutage outage,
      Duration timeout,
      List<String> skippedMediaTypes) {
    this.skippedMediaTypes = List.copyOf(skippedMediaTypes);
    this.evaluator = evaluator;
    this.pseudonyms = pseudonyms;
    this.outage = outage;
    this.timeout = timeout;
  }

  /** Creates an enforcer with the given settings and the detectors of the extensions. */
  public static GuardrailEnforcer create(
      GuardrailSettings settings,
      List<DetectorDescriptor> detectors,
      PseudonymStore pseudonyms,
      DatabaseOutage outage) {
    var evaluator =
        new GuardrailEvaluator(
            DetectorRegistry.of(detectors), settings.maxCharacters(), settings.scanTimeout());
    return new GuardrailEnforcer(
        evaluator, pseudonyms, outage, settings.requestTimeout(), settings.skippedMediaTypes());
  }

  /**
   * Returns the node's inspector of model requests, which remembers the messages that it has read.
   */
  public MessageInspector messages() {
    return messages;
  }

  public PseudonymStore pseudonyms() {
    return pseudonyms;
  }

  /** Returns the detectors that checks can name. */
  public DetectorRegistry detectors() {
    return evaluator.detectors();
  }

  /**
   * The result of inspecting content.
   *
   * @param content the content to pass on, if it passed
   * @param report the report for the run, or empty if there are no findings
   * @param reason the reason, if the content did not pass
   */
  public record Inspection(JsonNode content, Optional<GuardrailReport> report, String reason) {
    /** Returns whether the content may be passed on. */
    public boolean passed() {
      return report.map(it -> it.verdict() == Verdict.PASSED).orElse(true);
    }

    /** Returns this content with the findings of both inspections and the stricter verdict. */
    public Inspection withFindingsOf(Inspection other) {
      boolean otherDecides =
          !other.passed() && (passed() || other.report.orElseThrow().verdict() == Verdict.BLOCKED);
      return otherDecides
          ? new Inspection(
              content, GuardedCallExecutor.mergeReports(report, other.report), other.reason)
          : new Inspection(content, GuardedCallExecutor.mergeReports(other.report, report), reason);
    }
  }

  /** Inspects the content and redacts it where a guardrail requires that. */
  public Inspection inspect(
      RunId run, GuardrailStage stage, AppliedGuardrails guardrails, JsonNode content) {
    return inspect(
        run, stage, guardrails, content, values -> assign(run, Optional.empty(), values));
  }

  /**
   * Inspects the arguments of a call. A value that their target may get is not redacted.
   *
   * @param revealed the values that the gate may have restored
   */
  Inspection inspectArguments(
      RunId run, AppliedGuardrails guardrails, JsonNode arguments, List<SensitiveValue> revealed) {
    return inspect(
        run,
        GuardrailStage.ARGUMENTS,
        guardrails,
        arguments,
        new GuardrailEvaluator.Revealed(
            it -> guardrails.reveals(guardrails.where().target(), it), revealed),
        values -> assign(run, Optional.empty(), values));
  }

  /** Inspects a message to an agent. Its run keeps the values under the session's pseudonyms. */
  public Inspection inspectMessage(
      RunId run, SessionId session, AppliedGuardrails guardrails, JsonNode content) {
    return inspect(
        run,
        GuardrailStage.INPUT,
        guardrails,
        content,
        values -> assignInSession(run, session, values));
  }

  /** Inspects a message's schemas, with the checks that apply to those of a model call. */
  public Inspection inspectSchemas(
      RunId run, SessionId session, AppliedGuardrails guardrails, JsonNode schemas) {
    var checks = guardrails.rules().stream().map(this::withDefinitionChecks).toList();
    return inspectMessage(
        run, session, new AppliedGuardrails(guardrails.where(), checks, false), schemas);
  }

  private Optional<Map<SensitiveValue, String>> assignInSession(
      RunId run, SessionId session, Set<SensitiveValue> values) {
    try {
      Map<SensitiveValue, String> names = await(pseudonyms.derive(session, values));
      await(pseudonyms.adopt(run, ImmutableBiMap.copyOf(names).inverse(), true));
      return Optional.of(names);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("Could not store the pseudonyms of run {}. The message is blocked.", run, e);
      return Optional.empty();
    }
  }

  /** Returns the text with pseudonyms in place of the values that the run has stored. */
  public String conceal(RunId run, String text) {
    return Redactor.conceal(
            TextNode.valueOf(text), Blocking.await(pseudonyms.findAll(List.of(run))))
        .asText();
  }

  private Guardrail withDefinitionChecks(Guardrail rule) {
    return rule.withChecks(
        rule.checks().stream().filter(detectors()::inspectsDefinitions).toList());
  }

  /** Inspects content that belongs to no run as {@code input}. Its pseudonyms are not stored. */
  public Inspection inspectOutsideRun(
      String tenant, AppliedGuardrails guardrails, JsonNode content) {
    return inspect(
        new RunId(tenant, ""),
        GuardrailStage.INPUT,
        guardrails,
        content,
        values -> Optional.of(PseudonymStore.unstored(values)));
  }

  private Inspection inspect(
      RunId run,
      GuardrailStage stage,
      AppliedGuardrails guardrails,
      JsonNode content,
      Function<Set<SensitiveValue>, Optional<Map<SensitiveValue, String>>> pseudonymsOf) {
    return inspect(run, stage, guardrails, content, GuardrailEvaluator.Revealed.NONE, pseudonymsOf);
  }

  private Inspection inspect(
      RunId run,
      GuardrailStage stage,
      AppliedGuardrails guardrails,
      JsonNode content,
      GuardrailEvaluator.Revealed revealed,
      Function<Set<SensitiveValue>, Optional<Map<SensitiveValue, String>>> pseudonymsOf) {
    if (!guardrails.inspects(stage)) {
      return new Inspection(content, Optional.empty(), "");
    }
    long startNanos = System.nanoTime();
    boolean isReturned = stage == GuardrailStage.RESULT || stage == GuardrailStage.OUTPUT;
    // An approval of what was sent does not cover what comes back.
    AppliedGuardrails applied =
        isReturned
            ? new AppliedGuardrails(guardrails.where(), guardrails.rules(), false)
            : guardrails;
    InspectedFiles files = InspectedFiles.of(stage, guardrails, content);
    var evaluation =
        evaluator.evaluate(
            run,
            stage,
            applied,
            files.content(),
            files.hasUnreadable(this::skipsFilesOf),
            revealed);
    JsonNode redacted = content;
    // A held result is delivered as it is stored, so it is redacted before the approval.
    boolean isKept =
        evaluation.verdict() == Verdict.PASSED
            || (isReturned && evaluation.verdict() == Verdict.HELD);
    if (isKept && !evaluation.redactions().isEmpty()) {
      var names =
          pseudonymsOf.apply(Redactor.valuesToRedact(files.content(), evaluation.redactions()));
      if (names.isEmpty()) {
        return redactionFailed(content, guardrails, stage, microsSince(startNanos));
      }
      redacted =
          files.restore(Redactor.apply(files.content(), evaluation.redactions(), names.get()));
    }
    long elapsedMicros = microsSince(startNanos);
    GuardrailMetrics.recordEvaluation(stage, evaluation.verdict(), elapsedMicros);
    var report = evaluation.toReport(guardrails.rules(), elapsedMicros);
    return new Inspection(redacted, report, evaluation.describeFindings());
  }

  /** Returns a hosted agent's input, which may contain files, as the detectors read it. */
  GuardrailEvaluator.Piece inputPiece(AppliedGuardrails guardrails, JsonNode content) {
    InspectedFiles files = InspectedFiles.of(GuardrailStage.INPUT, guardrails, content);
    var checks = AppliedCheck.at(GuardrailStage.INPUT, guardrails.rules());
    return new GuardrailEvaluator.Piece(
        files.content(), checks, files.hasUnreadable(this::skipsFilesOf), false, false);
  }

  boolean skipsFilesOf(String mediaType) {
    return skippedMediaTypes.stream().anyMatch(mediaType::startsWith);
  }

  GuardrailEvaluator evaluator() {
    return evaluator;
  }

  /** Returns the pseudonyms of the values, or nothing if the store does not respond. */
  Optional<Map<SensitiveValue, String>> assign(
      RunId run, Optional<PseudonymStore.CallScope> call, Set<SensitiveValue> values) {
    try {
      return Optional.of(
          call.isPresent()
              ? assignInCall(run, call.get(), values)
              : await(pseudonyms.assign(run, values)));
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("Could not assign pseudonyms for run {}. The content is blocked.", run, e);
      return Optional.empty();
    }
  }

  /** A job's tools need its pseudonyms, whereas a thread's only keep its turns alike. */
  private Map<SensitiveValue, String> assignInCall(
      RunId run, PseudonymStore.CallScope call, Set<SensitiveValue> values) {
    return outage.retry(
        () ->
            outage
                .unlessAway(() -> pseudonyms.assign(run, call, values))
                .or(() -> Optional.of(PseudonymStore.unstored(values)).filter(_ -> !call.inJob()))
                .orElseThrow(DatabaseOutage::unavailable));
  }

  /** Blocks content that could not be redacted. */
  static Inspection redactionFailed(
      JsonNode content, AppliedGuardrails guardrails, GuardrailStage stage, long micros) {
    String rule = guardrails.rules().getFirst().name();
    var finding =
        new GuardrailFinding(
            rule, "pseudonyms", "unavailable", stage, "", GuardrailAction.BLOCK, Optional.empty());
    return new Inspection(
        content,
        Optional.of(new GuardrailReport(Verdict.BLOCKED, List.of(finding), List.of(), micros)),
        "The content could not be redacted because the pseudonym store did not respond.");
  }

  /**
   * Refuses arguments that have a pseudonym in place of a value which their target may get. The
   * gate has restored all such values, unless a node of release 0.7 has decided the call.
   */
  Optional<Outcome.Failed> refusePseudonyms(
      RunId run, AppliedGuardrails guardrails, JsonNode arguments) {
    if (!guardrails.revealsToTarget()) {
      return Optional.empty();
    }
    Set<String> copies =
        Set.copyOf(Sets.filter(PseudonymText.findCopies(arguments), guardrails::revealsValueOf));
    try {
      Set<String> issued = await(pseudonyms.resolve(run, copies)).keySet();
      return PseudonymText.findUnresolved(arguments, issued).stream()
          .filter(copies::contains)
          .findFirst()
          .map(GuardrailRefusals::unresolved);
    } catch (TimeoutException | ExecutionException e) {
      return Optional.of(storeUnavailable(run, e));
    }
  }

  /** Returns the stored values that the call's target may get, if a check could find them. */
  List<SensitiveValue> findRevealed(RunId run, AppliedGuardrails guardrails)
      throws TimeoutException, ExecutionException {
    return guardrails.revealsToTarget() && guardrails.inspects(GuardrailStage.ARGUMENTS)
        ? List.copyOf(
            Maps.filterKeys(await(pseudonyms.findAll(List.of(run))), guardrails::revealsValueOf)
                .values())
        : List.of();
  }

  static Outcome.Failed storeUnavailable(RunId run, Exception cause) {
    LOG.warn("Could not read the pseudonyms of run {}. The call is not sent.", run, cause);
    return GuardrailRefusals.unavailable(
        "The call was not sent, because the pseudonym store did not respond. Retry later.",
        PseudonymText.RULE);
  }

  /**
   * Inspects an error message, which also comes from outside, and returns the text that may be
   * reported.
   */
  public String inspectErrorText(RunId run, AppliedGuardrails guardrails, String text) {
    var inspection = inspect(run, GuardrailStage.RESULT, guardrails, TextNode.valueOf(text));
    return inspection.passed() ? inspection.content().asText() : "withheld, " + inspection.reason();
  }

  private <T> T await(CompletionStage<T> stage) throws TimeoutException, ExecutionException {
    try {
      return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TimeoutException("interrupted");
    }
  }

  static long microsSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos);
  }

  /**
   * Prepares the files inside a message, a reply or a tool's result for the detectors. A text file
   * is decoded, and the bytes of any other file are hidden.
   *
   * @param content the value as the detectors read it
   * @param texts the content of each file that is text
   */
  private record InspectedFiles(
      JsonNode content, List<EmbeddedFile> files, Map<EmbeddedFile, String> texts) {
    /** Shorter data is no picture, and may be a number or a key that poses as one. */
    private static final int MIN_HIDDEN_LENGTH = 56;

    /** Only a hosted agent treats these values as files, and never the arguments of its calls. */
    static InspectedFiles of(GuardrailStage stage, AppliedGuardrails guardrails, JsonNode value) {
      var skipsFiles = stage == GuardrailStage.ARGUMENTS || guardrails.where().agent().isEmpty();
      List<EmbeddedFile> files = skipsFiles ? List.of() : EmbeddedFile.findIn(value);
      Map<EmbeddedFile, String> texts = new HashMap<>();
      files.forEach(file -> file.attachment().text().ifPresent(it -> texts.put(file, it)));
      Function<EmbeddedFile, String> textOf =
          it -> texts.getOrDefault(it, base64(it).length() < MIN_HIDDEN_LENGTH ? base64(it) : "");
      return new InspectedFiles(EmbeddedFile.replace(value, files, textOf), files, texts);
    }

    private static String base64(EmbeddedFile file) {
      return file.attachment().data().orElse("");
    }

    /** Returns whether there is a binary file of a type that must not pass unread. */
    boolean hasUnreadable(Predicate<String> isSkippedType) {
      return files.stream()
          .filter(it -> !texts.containsKey(it) && it.attachment().data().isPresent())
          .anyMatch(it -> !isSkippedType.test(it.attachment().mediaType()));
    }

    /** Returns the redacted content with its files encoded again. */
    JsonNode restore(JsonNode redacted) {
      return EmbeddedFile.replace(
          redacted,
          files,
          it -> {
            String shown = redacted.at(it.holder()).path(it.field()).asText();
            if (texts.containsKey(it)) {
              return Base64.getEncoder().encodeToString(shown.getBytes(StandardCharsets.UTF_8));
            }
            return shown.isEmpty() ? base64(it) : shown;
          });
    }
  }
}
