package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The filters {@code try}, {@code label} and {@code break}. */
final class Control {
  private Control() {}

  /** Runs a body and handles its own errors. Errors raised by the downstream consumer propagate. */
  static void attempt(
      Env env, Filter.Output out, Consumer<Filter.Output> body, Consumer<Raised> handler) {
    Object mine = new Object();
    Raised caught;
    try {
      body.accept(
          (value, p) -> {
            try {
              out.put(value, p);
            } catch (Raised e) {
              throw new Raised.Behind(e, mine);
            }
          });
      return;
    } catch (Raised.Behind e) {
      throw e.outside(mine);
    } catch (Raised e) {
      caught = e;
    }
    handler.accept(caught);
  }

  static final class Try extends Filter {
    private final Filter body;
    private final @Nullable Filter handler;

    Try(Filter body, @Nullable Filter handler) {
      super(
          body.single && handler != null && handler.single,
          2 + body.height + (handler == null ? 0 : handler.height));
      this.body = body;
      this.handler = handler;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (body.single && at == null) {
        JsonNode value;
        try {
          value = body.one(env, in);
        } catch (Raised e) {
          handle(env, in, e, null, out);
          return;
        }
        out.put(value, null);
        return;
      }
      attempt(
          env, out, guarded -> body.run(env, in, at, guarded), e -> handle(env, in, e, at, out));
    }

    private void handle(Env env, JsonNode in, Raised e, @Nullable Path at, Output out) {
      if (handler != null) {
        handler.run(env, e.value(), Path.beside(at, in, e.value()), out);
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      try {
        return body.one(env, in);
      } catch (Raised e) {
        if (handler == null) {
          throw e;
        }
        return handler.one(env, e.value());
      }
    }
  }

  static final class Label extends Filter {
    private final Filter body;

    Label(Filter body) {
      super(false, body.height + 1);
      this.body = body;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      Object label = new Object();
      try {
        body.run(env.with(label), in, at, out);
      } catch (Raised.Left left) {
        left.at(label);
      }
    }
  }

  static final class Break extends Filter {
    private final int up;

    Break(int up) {
      super(false, 1);
      this.up = up;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      throw new Raised.Left(env.label(up));
    }
  }
}
