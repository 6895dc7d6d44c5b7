package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** The filters {@code as}, {@code reduce} and {@code foreach}. */
final class Binding {
  private static final int PATTERN = 4;

  private Binding() {}

  static final class As extends Filter {
    private final Filter source;
    private final Destructuring pattern;
    private final Filter body;

    As(Filter source, Destructuring pattern, Filter body) {
      super(
          source.single && pattern.isPlain() && body.single,
          (pattern.isPlain() ? 1 : PATTERN)
              + (source.single ? highest(source, body) : source.height + body.height));
      this.source = source;
      this.pattern = pattern;
      this.body = body;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (source.single && pattern.isPlain()) {
        body.run(env.with(source.one(env, in)), in, at, out);
      } else {
        source.each(
            env,
            in,
            value -> pattern.bind(env, value, out, (inner, o) -> body.run(inner, in, at, o)));
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return body.one(env.with(source.one(env, in)), in);
    }
  }

  /** The accumulated value and its path. */
  private static final class State {
    private JsonNode value;
    private @Nullable Path at;

    State(JsonNode value, @Nullable Path at) {
      this.value = value;
      this.at = at;
    }

    void set(JsonNode next, @Nullable Path path) {
      value = next;
      at = path;
    }
  }

  static final class Reduce extends Filter {
    private final Filter source;
    private final Destructuring pattern;
    private final Filter init;
    private final Filter update;

    Reduce(Filter source, Destructuring pattern, Filter init, Filter update) {
      super(init.single, PATTERN + init.height + source.height + update.height);
      this.source = source;
      this.pattern = pattern;
      this.init = init;
      this.update = update;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      init.run(
          env,
          in,
          at,
          (value, p) -> {
            State state = over(env, in, new State(value, p));
            out.put(state.value, state.at);
          });
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return over(env, in, new State(init.one(env, in), null)).value;
    }

    private State over(Env env, JsonNode in, State state) {
      source.each(
          env,
          in,
          value -> {
            env.step();
            pattern.bind(env, value, state::set, (inner, o) -> next(inner, state));
          });
      return state;
    }

    /**
     * Applies the update. Its last output becomes the state, which is null if there is no output.
     */
    private void next(Env env, State state) {
      if (update.single && state.at == null) {
        state.value = update.one(env, state.value);
        return;
      }
      JsonNode before = state.value;
      Path at = state.at;
      state.set(Values.NULL, at == null ? null : Path.beside(at, before, Values.NULL));
      update.run(env, before, at, state::set);
    }
  }

  static final class Foreach extends Filter {
    private final Filter source;
    private final Destructuring pattern;
    private final Filter init;
    private final Filter update;
    private final Filter extract;

    Foreach(Filter source, Destructuring pattern, Filter init, Filter update, Filter extract) {
      super(false, PATTERN + init.height + source.height + update.height + extract.height);
      this.source = source;
      this.pattern = pattern;
      this.init = init;
      this.update = update;
      this.extract = extract;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      init.run(
          env,
          in,
          at,
          (first, p) -> {
            State state = new State(first, p);
            source.each(
                env,
                in,
                value -> {
                  env.step();
                  pattern.bind(env, value, out, (inner, o) -> next(inner, state, o));
                });
          });
    }

    private void next(Env env, State state, Output out) {
      update.run(
          env,
          state.value,
          state.at,
          (value, at) -> {
            state.set(value, at);
            extract.run(env, value, at, out);
          });
    }
  }
}
