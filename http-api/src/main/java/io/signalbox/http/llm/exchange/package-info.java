/** Starts a model call and delivers its response to the HTTP client. */
@NullMarked
package io.signalbox.http.llm.exchange;

import org.jspecify.annotations.NullMarked;
