/**
 * The policy engine, which decides whether a call is allowed, denied or needs approval. All
 * decisions are pure.
 */
@NullMarked
package io.signalbox.engine.policy;

import org.jspecify.annotations.NullMarked;
