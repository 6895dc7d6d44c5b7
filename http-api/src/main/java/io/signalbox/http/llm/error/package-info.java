/** The error formats of the model APIs. */
@NullMarked
package io.signalbox.http.llm.error;

import org.jspecify.annotations.NullMarked;
