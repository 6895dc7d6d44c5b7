package io.signalbox.http.chat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;

/**
 * Masks the credentials in a session's events. The cursor has already masked words and thoughts,
 * because a credential can span several of them. It is pure.
 *
 * @param isOwn whether the reader owns the session, and so gets replies as they are
 */
record FeedCredentialMask(boolean isOwn) {
  FeedEvent apply(FeedEvent event) {
    String at = event.cursor();
    String key = event.key();
    return switch (event) {
      case FeedEvent.Message it ->
          new FeedEvent.Message(
              at, key, it.run(), it.messageId(), CredentialMasker.mask(it.text()), it.files());
      case FeedEvent.ToolCalls it ->
          new FeedEvent.ToolCalls(
              at,
              key,
              it.calls().stream()
                  .map(
                      call ->
                          new FeedEvent.Call(
                              call.id(),
                              call.tool(),
                              CredentialMasker.mask(call.arguments()),
                              call.builtIn(),
                              call.client()))
                  .toList());
      // The owner's client runs or confirms the call with these arguments.
      case FeedEvent.Waiting it when !isOwn ->
          new FeedEvent.Waiting(
              at,
              key,
              it.callId(),
              it.waitId(),
              it.tool(),
              it.kind(),
              it.approvalId(),
              it.arguments().map(CredentialMasker::mask));
      case FeedEvent.ToolResult it ->
          new FeedEvent.ToolResult(
              at, key, it.callId(), it.tool(), it.builtIn(), it.client(), mask(it.outcome()));
      case FeedEvent.Reply it -> isOwn ? it : new FeedEvent.Reply(at, key, mask(it.outcome()));
      case FeedEvent.Undelivered it ->
          new FeedEvent.Undelivered(at, key, CredentialMasker.mask(it.why()));
      case FeedEvent.Continued it ->
          new FeedEvent.Continued(
              at, key, isOwn ? it.copied().stream().map(this::apply).toList() : List.of());
      case FeedEvent.Asking _, FeedEvent.Words _, FeedEvent.Thoughts _, FeedEvent.Discard _ ->
          event;
      case FeedEvent.Progress _ -> event;
      case FeedEvent.Waiting _, FeedEvent.WaitEnded _, FeedEvent.Abandoned _, FeedEvent.Erased _ ->
          event;
    };
  }

  private static Outcome mask(Outcome outcome) {
    var plain = Json.tree(outcome);
    var masked = CredentialMasker.mask(plain);
    return masked.equals(plain) ? outcome : Json.fromTree(masked, Outcome.class);
  }
}
