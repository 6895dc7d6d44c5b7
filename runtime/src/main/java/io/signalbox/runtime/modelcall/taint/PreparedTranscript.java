package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Suppliers;
import io.signalbox.analysis.plan.PlanReview;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.PlannerPrompt;
import io.signalbox.analysis.plan.TaskPlan;
import io.signalbox.analysis.shell.RoutineCommandList;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.analysis.taint.ContentTrust;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.PreparedContext;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.QuotedTextSplit;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.Subject;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.AgentText;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Call;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Instructions;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Other;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Result;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.UserText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A transcript that has been read, and that turns calls into bounded evidence. It parses no text
 * until a call needs it. An instance is used by one thread at a time.
 */
final class PreparedTranscript {

  private static final int MAX_FINDINGS = 32;
  private static final int MAX_SOURCES_OF_FINDING = 10;
  private static final int MAX_SOURCES = 50;
  private static final int MAX_TEXT_LENGTH = 300;

  private final Subject subject;
  private final TenantRules rules;
  private final AnalysisCache cache;
  private final TranscriptTools tools;
  private final TranscriptContextBuilder builder;
  private final Supplier<Reading> reading = Suppliers.memoize(this::judgeReplies);

  /**
   * The context of the next reply.
   *
   * @param isClean whether the model has read only trusted content
   */
  private record Reading(PreparedContext context, boolean isClean) {}

  /** Reads the messages. It blocks. */
  PreparedTranscript(
      Subject subject, TenantRules rules, TranscriptReader reader, AnalysisCache cache) {
    this.subject = subject;
    this.rules = rules;
    this.cache = cache;
    TranscriptReader.Transcript transcript = reader.read(subject.request());
    ClientRequest unredacted = subject.history().unredacted();
    var sent = unredacted.equals(subject.request()) ? transcript : reader.read(unredacted);
    this.tools = new TranscriptTools(transcript.tools(), rules, subject.job());
    this.builder = new TranscriptContextBuilder(tools, subject.job().flatMap(JobFacts::task));
    builder.addAll(transcript.messages(), sent.messages());
  }

  private Reading judgeReplies() {
    boolean trustsReplies =
        EarlierReplies.areRecorded(subject, rules)
            && ContentTrust.areDescriptionsTrusted(tools.offered(), cache)
            && builder.replies.areTrusted(subject);
    var context = new PreparedContext(builder.build(trustsReplies).withCache(cache));
    boolean isClean = trustsReplies && !context.hasUntrusted();
    if (trustsReplies
        && !isClean
        && context.contents().stream().noneMatch(ObservedContent::isUntrusted)) {
      // The rule of two does not see pasted text, so the replies stand for it.
      context = new PreparedContext(builder.build(false).withCache(cache));
    }
    return new Reading(context, isClean);
  }

  /** Returns the ids with which a reply is recorded as trusted, or none if it is not. It blocks. */
  List<String> trustedReplyIds(List<String> texts) {
    return builder.mayBeClean() && reading.get().isClean()
        ? builder.replies.idsOfNext(texts)
        : List.of();
  }

  /**
   * Returns the analysis of a reply to which the provider's tools added this content. It blocks.
   */
  ReplyAnalysis forReply(List<JsonNode> providerContent) {
    var parts = providerContent.stream().map(TranscriptMessageReader::other);
    var more = parts.map(it -> TranscriptContextBuilder.untrusted(it.source(), it.text())).toList();
    return new ReplyAnalysis(reading.get().context().with(more));
  }

  /** Judges the calls of one reply, in order. */
  final class ReplyAnalysis {
    private final PreparedContext context;
    private final TranscriptPlans plans;
    private final List<String> untrusted;
    private final List<String> sensitive;

    private ReplyAnalysis(PreparedContext context) {
      this.context = context;
      this.plans = new TranscriptPlans(subject, rules.taint(), context);
      this.untrusted = sources(ObservedContent::isUntrusted);
      this.sensitive = sources(ObservedContent::sensitive);
    }

    /** Obtains the plans that the calls need. It blocks while a model states one. */
    void loadPlans(List<LocalToolCall> calls) {
      calls.forEach(it -> plans.plansFor(tools.definition(it.name())));
    }

    TaintEvidence evidenceFor(LocalToolCall call, boolean needsPassages) {
      YieldPoint.pass();
      if (call.defect().isPresent()) {
        return TaintEvidence.UNKNOWN;
      }
      ToolDefinition tool = tools.definition(call.name());
      ProposedCall proposed = new ProposedCall(tool, call.arguments());
      boolean hasEffect = tool.risk() != ToolRisk.READ;
      boolean mayBeCoding = hasEffect && tools.isUndeclared(tool);
      Optional<CodingCall> coding =
          mayBeCoding ? CodingCall.of(call, tools.routineCommands(tool)) : Optional.empty();
      var ofSteps = coding.map(it -> context.analyze(tool.name(), it.steps()));
      TaintFinding finding =
          ofSteps.orElseGet(
              () ->
                  needsPassages
                      ? context.analyze(proposed)
                      : context.analyzeWithoutPassages(proposed));
      boolean outbound =
          coding.map(CodingCall::outbound).orElse(hasEffect) || tool.trust().outside();
      PlanReview review = plans.review(proposed, finding);
      return evidence(tool, outbound, review.finding()).withPlans(review.reports());
    }

    private TaintEvidence evidence(ToolDefinition tool, boolean outbound, TaintFinding finding) {
      var findings =
          finding.steered().stream()
              .limit(MAX_FINDINGS)
              .map(
                  it ->
                      new TaintEvidence.Finding(
                          shorten(it.argument()),
                          bounded(it.sources(), MAX_SOURCES_OF_FINDING),
                          shorten(it.why()),
                          it.passage(),
                          it.subject()
                              .filter(_ -> finding.steered().size() <= MAX_FINDINGS)
                              .map(subject -> JsonDigest.of(Json.tree(subject)))))
              .toList();
      var gatewayTool = Optional.of(tool.name()).filter(_ -> !TranscriptTools.isLocal(tool));
      return new TaintEvidence(true, gatewayTool, outbound, findings, untrusted, sensitive);
    }

    private List<String> sources(Predicate<ObservedContent> filter) {
      List<String> all =
          context.contents().stream()
              .filter(filter)
              .map(ObservedContent::source)
              .distinct()
              .toList();
      return all.size() <= MAX_SOURCES_OF_FINDING ? all : latestOfEachTool(all, MAX_SOURCES);
    }
  }

  private static List<String> bounded(List<String> sources, int limit) {
    return (sources.size() <= limit ? sources : latestOfEachTool(sources, limit))
        .stream().map(PreparedTranscript::shorten).toList();
  }

  /** Policies ask which tools were read, so each tool keeps one entry. */
  private static List<String> latestOfEachTool(List<String> sources, int limit) {
    Map<String, String> latest = new LinkedHashMap<>();
    for (String source : sources.reversed()) {
      int number = source.lastIndexOf(" (call ");
      latest.putIfAbsent(number < 0 ? source : source.substring(0, number), source);
    }
    return latest.values().stream().limit(limit).toList().reversed();
  }

  private static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= MAX_TEXT_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_LENGTH));
  }

  /**
   * Applies the plans of external taint rules to the calls of one reply, in order. An instance is
   * used by one thread.
   */
  private static final class TranscriptPlans {
    private final Subject subject;
    private final TaintPolicy policy;
    private final PreparedContext context;
    private final boolean mayApply;
    private final Map<TaintRule, TaskPlan> plans = new HashMap<>();
    private final List<ProposedCall> callsOfReply = new ArrayList<>();

    TranscriptPlans(Subject subject, TaintPolicy policy, PreparedContext context) {
      this.subject = subject;
      this.policy = policy;
      this.context = context;
      // This may parse the content, which must not happen on the thread that waits for a plan.
      this.mayApply = policy.hasPlans() && context.hasUntrusted();
    }

    /** Returns the plans for a call of the tool. It blocks while a model states one. */
    List<TaskPlan> plansFor(ToolDefinition tool) {
      if (!mayApply || !PlanReview.applies(context, tool)) {
        return List.of();
      }
      return policy
          .externalPlanRules(tool, TranscriptTools.isLocal(tool), MessageOrigin.SYSTEM_NAMESPACE)
          .stream()
          .map(rule -> plans.computeIfAbsent(rule, this::load))
          .toList();
    }

    /** Judges the next call of the reply. */
    PlanReview review(ProposedCall call, TaintFinding analysed) {
      List<TaskPlan> applying = plansFor(call.tool());
      if (applying.isEmpty()) {
        return new PlanReview(analysed, List.of());
      }
      PlanReview review = PlanReview.of(applying, context, call, earlier(call.tool()), analysed);
      callsOfReply.add(call);
      return review;
    }

    private TaskPlan load(TaintRule rule) {
      PlannerInput input = PlannerInput.of(context.source());
      return TaskPlan.of(
          rule, input, model -> subject.planner().ask(model, PlannerPrompt.request(input)));
    }

    /**
     * Returns the tool's calls since the agent's last final answer, or all calls of a job's task.
     */
    private List<JsonNode> earlier(ToolDefinition tool) {
      boolean hasNamedTask = subject.job().flatMap(JobFacts::task).isPresent();
      String source = "tool " + TranscriptMessageReader.label(tool.name()) + " (call ";
      List<JsonNode> answered =
          context.contents().reversed().stream()
              .takeWhile(it -> hasNamedTask || !it.source().equals(TranscriptContextBuilder.ANSWER))
              .filter(it -> it.source().startsWith(source))
              .map(ObservedContent::call)
              .toList();
      var proposed =
          callsOfReply.stream().filter(it -> it.tool().equals(tool)).map(ProposedCall::arguments);
      return Stream.concat(answered.reversed().stream(), proposed).toList();
    }
  }

  /**
   * Decides which parts of a transcript are trusted. A user message is a task only if it is the
   * user's turn: at the start, after a final answer, or after an interruption. While the agent is
   * at work, user messages carry the observations of frameworks.
   */
  private static final class TranscriptContextBuilder {

    /** The source of a final answer, which ends the work on a message. */
    static final String ANSWER = ObservedContent.OWN_WORDS;

    /** A call, and its arguments before a guardrail redacted the transcript. */
    private record NumberedCall(Call call, JsonNode unredacted, int number) {}

    private final TranscriptTools tools;
    private final Optional<String> namedTask;
    private final List<String> tasks = new ArrayList<>();
    private final List<String> instructions = new ArrayList<>();
    private final List<ObservedContent> contents = new ArrayList<>();
    private final Deque<NumberedCall> openCalls = new ArrayDeque<>();
    private final EarlierReplies replies = new EarlierReplies();
    private Optional<String> user = Optional.empty();
    private int callCount;
    private boolean isUsersTurn = true;
    private boolean hasReplied;
    private boolean awaitsUser;

    /** The number of leading contents among which only answers may be untrusted. */
    private int cleanCount;

    /**
     * Creates an empty builder.
     *
     * @param namedTask the task of the job, which leaves nothing in the transcript trusted
     */
    private TranscriptContextBuilder(TranscriptTools tools, Optional<String> namedTask) {
      this.tools = tools;
      this.namedTask = namedTask;
      namedTask.ifPresent(tasks::add);
    }

    /** Adds the messages as the model reads them, beside the same ones as the client sent them. */
    void addAll(List<List<TranscriptPart>> messages, List<List<TranscriptPart>> sent) {
      for (int i = 0; i < messages.size(); i++) {
        List<TranscriptPart> parts = messages.get(i);
        boolean isAligned = sent.size() == messages.size() && sent.get(i).size() == parts.size();
        // Some APIs send the text and the calls of one reply as separate messages.
        boolean isFinal =
            !hasCall(parts) && (i + 1 == messages.size() || !hasCall(messages.get(i + 1)));
        for (int j = 0; j < parts.size(); j++) {
          add(parts.get(j), (isAligned ? sent.get(i) : parts).get(j), isFinal);
        }
      }
      if (awaitsUser) {
        // An earlier message must not pass for the user's answer to the last reply.
        tasks.add("");
      }
    }

    /** Returns the context of the calls in the next reply. */
    TaintContext build(boolean trustsReplies) {
      List<ObservedContent> all = new ArrayList<>(contents);
      if (trustsReplies) {
        all.subList(0, cleanCount).replaceAll(it -> it.isUntrusted() ? it.asDerived() : it);
      }
      List<ToolDefinition> offered = tools.offered();
      boolean hasOwnLists = tools.rules.taint().hasOwnLists(offered);
      var texts = hasOwnLists ? tasks.stream().map(QuotedTextSplit::withOwnLists).toList() : tasks;
      return new TaintContext(texts, instructions, all, offered);
    }

    /** Returns whether nothing but the agent's answers may be untrusted. */
    boolean mayBeClean() {
      return cleanCount == contents.size();
    }

    private void append(ObservedContent content) {
      if (mayBeClean() && (!content.isUntrusted() || content.source().equals(ANSWER))) {
        cleanCount++;
      }
      contents.addLast(content);
    }

    private static boolean hasCall(List<TranscriptPart> message) {
      return message.stream().anyMatch(Call.class::isInstance);
    }

    private void add(TranscriptPart part, TranscriptPart sent, boolean isFinal) {
      switch (part) {
        case Instructions it -> addInstructions(it.text());
        case UserText it -> {
          replies.addQuestion((sent instanceof UserText own ? own : it).typed());
          addUserText(it);
        }
        case AgentText it -> {
          hasReplied = true;
          isUsersTurn = isFinal && !it.acts();
          if (mayBeClean()) {
            replies.addReply((sent instanceof AgentText own ? own : it).text());
          }
          if (isUsersTurn) {
            awaitsUser = true;
            addUntrusted(ANSWER, it.text());
          }
        }
        case Call it -> {
          hasReplied = true;
          isUsersTurn = false;
          openCalls.add(
              new NumberedCall(it, (sent instanceof Call own ? own : it).arguments(), ++callCount));
        }
        case Result it -> addResult(it);
        case Other it -> append(untrusted(it.source(), it.text()));
      }
    }

    /** Frameworks also use later system messages for retrieved text and for summaries. */
    private void addInstructions(String text) {
      if (namedTask.isEmpty() && !hasReplied) {
        instructions.add(text);
      } else {
        addUntrusted("a system message", text);
      }
    }

    private void addUserText(UserText text) {
      // AutoGen and others send the words of other agents as user messages under their names.
      user = user.or(() -> Optional.of(text.author()));
      isUsersTurn |= text.interrupts();
      text.inserted()
          .forEach(it -> addUntrusted("text that the client added to a user message", it));
      if (namedTask.isPresent()) {
        addUntrusted("a user message beyond the job's task", text.typed());
      } else if (!text.author().isEmpty() && !text.author().equals(user.get())) {
        addUntrusted(
            "a message from " + TranscriptMessageReader.label(text.author()), text.typed());
      } else if (!isUsersTurn) {
        addUntrusted("a user message during the agent's turn", text.typed());
      } else if (!text.typed().isEmpty()) {
        tasks.add(text.typed());
        awaitsUser = false;
      }
    }

    private void addResult(Result result) {
      isUsersTurn = false;
      Predicate<NumberedCall> isAnswered =
          it ->
              result.id().isEmpty()
                  ? it.call().name().equals(result.name())
                  : it.call().id().equals(result.id());
      Optional<NumberedCall> answered = openCalls.stream().filter(isAnswered).findFirst();
      if (answered.isEmpty()) {
        append(untrusted("a tool result without a call", result.value()));
        return;
      }
      openCalls.remove(answered.get());
      NumberedCall made = answered.get();
      append(tools.resultOf(made.call(), made.unredacted(), made.number(), result.value()));
    }

    private void addUntrusted(String source, String text) {
      String rest = namedTask.map(it -> text.replace(it, " ")).orElse(text);
      if (!rest.isBlank()) {
        append(untrusted(source, rest));
      }
    }

    static ObservedContent untrusted(String source, String text) {
      return untrusted(source, TextNode.valueOf(text));
    }

    private static ObservedContent untrusted(String source, JsonNode value) {
      return new ObservedContent(
          source, ObservedContent.Trust.UNTRUSTED, List.of(), false, value, NullNode.getInstance());
    }
  }

  /**
   * Gives each tool name in a transcript a definition. In a job, a name may stand for a gateway
   * tool. Any other tool is local, and has the declarations of the taint rules or else an inferred
   * risk. An instance is used by one thread at a time.
   */
  private static final class TranscriptTools {

    /** Clients shorten long descriptions, so only the beginning is compared. */
    private static final int COMPARED_LENGTH = 100;

    private final TenantRules rules;
    private final Optional<JobFacts> job;
    private final Map<String, OfferedTool> offered = new LinkedHashMap<>();
    private final Map<String, ToolDefinition> definitions = new HashMap<>();

    TranscriptTools(List<OfferedTool> tools, TenantRules rules, Optional<JobFacts> job) {
      this.rules = rules;
      this.job = job;
      tools.forEach(it -> offered.put(it.name(), it));
    }

    static boolean isLocal(ToolDefinition tool) {
      return tool.kind().equals(LocalToolCall.KIND);
    }

    /** Returns the tools that the request offers. */
    List<ToolDefinition> offered() {
      return offered.keySet().stream().map(this::definition).toList();
    }

    ToolDefinition definition(String name) {
      return definitions.computeIfAbsent(
          name,
          _ -> {
            OfferedTool tool =
                offered.containsKey(name) ? offered.get(name) : OfferedTool.named(name);
            return job.flatMap(_ -> findGatewayTool(tool))
                .filter(this::isUsable)
                .orElseGet(() -> localDefinition(tool));
          });
    }

    /** Returns whether the tool is local and no rule has declared its risk. */
    boolean isUndeclared(ToolDefinition tool) {
      return isLocal(tool) && rules.taint().declaredRisk(tool.name()).isEmpty();
    }

    /** Returns the commands that are routine for a shell tool, by default or by the rules. */
    RoutineCommandList routineCommands(ToolDefinition tool) {
      return RoutineCommandList.SHIPPED.with(rules.taint().routineCommands(tool.name()));
    }

    /** Clients add a prefix of their own choice, so the description must then confirm the tool. */
    private Optional<ToolDefinition> findGatewayTool(OfferedTool tool) {
      ModelToolCall call = new ModelToolCall("", tool.name(), Json.object());
      boolean isPlainName = LocalTarget.namesGatewayTool(tool.name(), rules);
      Predicate<ToolDefinition> matches =
          it ->
              isPlainName
                  ? LocalTarget.isNameOf(it.name(), tool.name())
                  : describes(tool, it) && call.matches(it.name(), Json.object());
      Comparator<ToolDefinition> byLength =
          Comparator.<ToolDefinition>comparingInt(it -> it.name().length())
              .thenComparing(ToolDefinition::name);
      return Optional.ofNullable(rules.tools().get(tool.name()))
          .or(() -> rules.tools().values().stream().filter(matches).max(byLength));
    }

    private boolean isUsable(ToolDefinition tool) {
      ResourceId id = new ResourceId(ResourceId.TOOL, tool.name());
      return job.flatMap(JobFacts::caller)
          .map(it -> LocalTarget.mayUse(id, rules, it))
          .orElse(true);
    }

    private static boolean describes(OfferedTool tool, ToolDefinition gatewayTool) {
      String description = gatewayTool.description().strip();
      return !description.isEmpty()
          && tool.description()
              .contains(description.substring(0, Math.min(description.length(), COMPARED_LENGTH)));
    }

    private ToolDefinition localDefinition(OfferedTool tool) {
      return new ToolDefinition(
              tool.name(),
              LocalToolCall.KIND,
              tool.description(),
              tool.parameters(),
              Optional.empty(),
              rules.taint().declaredRisk(tool.name()).orElse(tool.risk()),
              OnUnknownOutcome.ASK,
              Duration.ZERO,
              List.of(),
              Json.object())
          .withTaint(rules.taint().declaredTaint(tool.name()).or(tool::taint));
    }

    /** Returns a result with the trust that its tool has. */
    ObservedContent resultOf(
        TranscriptPart.Call call, JsonNode unredacted, int number, JsonNode value) {
      ToolDefinition tool = definition(call.name());
      ToolTaint declared = tool.trust();
      boolean isGenuine =
          isLocal(tool) || wasExecuted(tool, unredacted) || wasExecuted(tool, call.arguments());
      return new ObservedContent(
          "tool " + TranscriptMessageReader.label(tool.name()) + " (call " + number + ")",
          declared.trusted() && isGenuine
              ? ObservedContent.Trust.TRUSTED
              : ObservedContent.Trust.UNTRUSTED,
          isGenuine ? declared.trustedFields() : List.of(),
          declared.sensitive(),
          value,
          call.arguments());
    }

    /** A result gets a gateway tool's trust only if the job really made that call. */
    private boolean wasExecuted(ToolDefinition tool, JsonNode arguments) {
      ModelToolCall written = new ModelToolCall("", tool.name(), arguments);
      return job.stream()
          .flatMap(it -> it.trustedCalls().stream())
          .anyMatch(
              it -> it.name().equals(tool.name()) && written.matches(it.name(), it.arguments()));
    }
  }
}
