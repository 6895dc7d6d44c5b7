/**
 * Embedding models and rerankers of the BERT family that the operator chooses. They are read from a
 * folder or downloaded from a model hub, and run in this process on ONNX Runtime.
 */
@NullMarked
package io.signalbox.knowledge.encoder;

import org.jspecify.annotations.NullMarked;
