/** The model endpoints: their routes, requests, permissions and error formats. */
@NullMarked
package io.signalbox.http.llm;

import org.jspecify.annotations.NullMarked;
