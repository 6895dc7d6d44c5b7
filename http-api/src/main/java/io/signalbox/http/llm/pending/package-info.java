/**
 * Holds a job's model request while a tool call in its transcript has not settled, and puts the
 * call's result in place of the "not done yet" text.
 */
@NullMarked
package io.signalbox.http.llm.pending;

import org.jspecify.annotations.NullMarked;
