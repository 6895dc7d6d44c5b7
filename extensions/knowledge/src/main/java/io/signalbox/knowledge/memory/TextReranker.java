package io.signalbox.knowledge.memory;

import java.util.List;
import java.util.Optional;

/** A model that reads a query together with each of a search's best hits. Calls block. */
public interface TextReranker {
  /** Returns the number of hits that one search has scored. */
  int candidates();

  /** Returns whether the model's scores of texts in other languages are meaningless. */
  boolean isEnglishOnly();

  /**
   * Returns a logit for each text, which is higher the better the text answers the query. The
   * result is empty if the model failed or ran out of time.
   */
  Optional<float[]> score(String query, List<String> texts);
}
