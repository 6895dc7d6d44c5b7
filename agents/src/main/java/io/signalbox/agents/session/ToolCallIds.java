package io.signalbox.agents.session;

import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.ReplyPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Assigns the gateway's own ids to tool calls, because models repeat ids or omit them. The ids are
 * deterministic and unique within a message, and they consist of nine letters and digits, which
 * every provider accepts.
 */
final class ToolCallIds {
  static ModelAnswer assign(ModelAnswer answer, int modelCall) {
    return switch (answer) {
      case ModelAnswer.Text _, ModelAnswer.Failed _ -> answer;
      case ModelAnswer.ToolCalls none when none.calls().isEmpty() ->
          new ModelAnswer.Text(none.content(), none.metadata(), none.usage(), none.attached());
      case ModelAnswer.ToolCalls requested ->
          requested.withCalls(renamed(requested.calls(), modelCall));
    };
  }

  private static List<ModelAnswer.Call> renamed(List<ModelAnswer.Call> calls, int modelCall) {
    List<ModelAnswer.Call> renamed = new ArrayList<>();
    for (ModelAnswer.Call it : calls) {
      renamed.add(
          new ModelAnswer.Call(of(modelCall, renamed.size() + 1), it.tool(), it.arguments()));
    }
    return renamed;
  }

  static String of(int modelCall, int index) {
    return new ReplyPosition(modelCall, index).callId();
  }

  /** Returns the position of the call within its model response, starting at 1. */
  static int index(String id) {
    return Integer.parseInt(id.substring(id.indexOf('t') + 1));
  }
}
