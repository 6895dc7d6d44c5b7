package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.session.PromptTokens.TokenShares;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An earlier turn as plain text, for a model that has none of its tools: after a handoff, for a
 * summary, or if the agent has no tools any more.
 *
 * @param input the data, the memories and the text files that came with the message
 */
record PlainTurn(String message, String input, String calls, String reply, List<Attachment> media) {

  /** Converts a turn. Its blobs must have been loaded. */
  static PlainTurn of(RememberedTurn turn) {
    Optional<TurnInput> input = turn.work().map(TurnRecord::input);
    Optional<ShownValue> files = input.map(it -> ShownValue.ofFiles(it.files(), it.maxTokens()));
    return new PlainTurn(
        turn.fullMessage(),
        input.map(it -> inputText(it) + files.orElseThrow().fileText()).orElse("").strip(),
        turn.rounds().isEmpty()
            ? turn.calls().map(RememberedTurn.CallsText::text).orElse("")
            : (describe(turn.rounds())
                    + omissionNote(resultMedia(turn.rounds()))
                    + turn.handoffResult()
                        .map(it -> "\n" + InternalTools.HANDOFF + ": " + it)
                        .orElse(""))
                .strip(),
        turn.replyWithHandoffText(),
        files.map(ShownValue::media).orElse(List.of()));
  }

  private static List<Attachment> resultMedia(List<ModelRound> rounds) {
    return rounds.stream()
        .flatMap(
            round ->
                round.calls().stream()
                    .filter(it -> !it.endsTurn())
                    .flatMap(it -> ShownValue.ofResult(it, round.maxTokens()).media().stream()))
        .toList();
  }

  private static String omissionNote(List<Attachment> files) {
    return files.isEmpty()
        ? ""
        : "\n[These files are left out, so you cannot see them: " + Attachment.labels(files) + "]";
  }

  /** Returns the data and the recalled memories. */
  static String inputText(TurnInput input) {
    String data =
        input.hasData() ? PromptTokens.shorten(input.data().toString(), input.maxTokens()) : "";
    var memories = input.recalled().map(it -> MemoryRecall.render(it, input.maxMemoryTokens()));
    return data + memories.map(it -> "\nMemories that may be relevant: " + it).orElse("");
  }

  /** Returns one line for each call. */
  static String describe(List<ModelRound> rounds) {
    List<String> lines = new ArrayList<>();
    for (ModelRound round : rounds) {
      for (RecordedCall it : round.calls()) {
        if (!it.endsTurn()) {
          JsonNode sent = it.edited().orElse(it.arguments());
          String result = ShownValue.ofResult(it, round.maxTokens()).text();
          lines.add(EarlierCallsText.line(it.tool(), sent, it.edited().isPresent(), result));
        }
      }
    }
    return String.join("\n", lines);
  }

  List<String> texts() {
    return List.of(message, input, calls, reply);
  }

  int tokens() {
    return 2 * PromptTokens.OVERHEAD
        + texts().stream().mapToInt(PromptTokens::of).sum()
        + media.stream().mapToInt(PromptTokens::of).sum();
  }

  PlainTurn withCalls(String others) {
    return new PlainTurn(message, input, others, reply, media);
  }

  /** Returns the turn, or excerpts of its texts if it is larger than this. */
  PlainTurn limitedTo(int maxTokens) {
    if (tokens() <= maxTokens) {
      return this;
    }
    List<String> texts =
        TokenShares.shorten(List.of(message, input + omissionNote(media), calls, reply), maxTokens);
    return new PlainTurn(texts.get(0), texts.get(1), texts.get(2), texts.get(3), List.of());
  }
}
